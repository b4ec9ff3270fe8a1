// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/fingerprint_block.hpp"

#include <algorithm>

#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/event.hpp"

namespace eventd::storage {

namespace {

constexpr uint8_t block_format = 1;

// A row begins with its step in log time, shifted past these flags.
constexpr uint64_t row_has_lag = 1;
constexpr uint64_t row_has_alias = 2;
constexpr unsigned row_flag_bits = 2;

constexpr std::array key_columns{column::key_low, column::key_middle,
                                 column::key_high};
constexpr std::array alias_columns{column::alias_low, column::alias_middle,
                                   column::alias_high};

std::string encode_block(const index_run& run, const index_secret& secret) {
  std::string out;
  put_fixed(out, block_format);
  for (auto word : secret)
    put_fixed(out, word);
  put_varint(out, run.first.value);
  put_varint(out, run.rows.size());
  log_time time;
  uint32_t lag = 0;
  for (const auto& row : run.rows) {
    auto step_ms = std::max(time, row.logged_at()) - time;
    time = time + step_ms;
    auto has_lag = std::exchange(lag, row[column::lag]) != row[column::lag];
    auto has_alias = std::ranges::any_of(
      alias_columns, [&row](column which) { return row[which] != 0; });
    put_varint(out, step_ms << row_flag_bits | (has_lag ? row_has_lag : 0)
                      | (has_alias ? row_has_alias : 0));
    if (has_lag)
      put_fixed(out, lag);
    for (auto which : key_columns)
      put_fixed(out, row[which]);
    if (has_alias)
      for (auto which : alias_columns)
        put_fixed(out, row[which]);
  }
  return out;
}

} // namespace

std::string fingerprint_block::record_of(const index_run& run) {
  EVENTD_ASSERT(!run.rows.empty());
  auto first = std::to_string(run.first.value);
  std::string record;
  event_writer writer{record, spec_version::v1_0, data_kind::binary, 3};
  writer.attribute({"id", first, attribute_type::string, {}});
  writer.attribute({"source", "/", attribute_type::string, {}});
  writer.attribute({"type", "f", attribute_type::string, {}});
  writer.data(encode_block(run, run.secret));
  return record;
}

result<fingerprint_block> fingerprint_block::open(std::string_view data) {
  byte_reader in{data};
  fingerprint_block block;
  auto format = in.fixed<uint8_t>();
  for (auto& word : block.secret_)
    word = in.fixed<uint64_t>();
  block.range_.first = log_offset{in.varint()};
  auto rows = in.varint();
  block.range_.end = block.range_.first + rows;
  block.rows_ = in.rest();
  if (!in.ok() || format != block_format || rows == 0 || rows > rows_max)
    return failure{ec::corrupt_record, "a block of fingerprints is damaged"};
  return block;
}

void fingerprint_block::read(index_run& run, log_offset end) const {
  EVENTD_ASSERT(range_.first <= run.end());
  byte_reader in{rows_};
  index_row row;
  uint64_t time_ms = 0;
  for (auto at = range_.first; at < std::min(end, range_.end); ++at) {
    auto head = in.varint();
    time_ms += head >> row_flag_bits;
    row[column::time_low] = static_cast<uint32_t>(time_ms);
    row[column::time_high] = static_cast<uint32_t>(time_ms >> 32U);
    if ((head & row_has_lag) != 0)
      row[column::lag] = in.fixed<uint32_t>();
    for (auto which : key_columns)
      row[which] = in.fixed<uint32_t>();
    for (auto which : alias_columns)
      row[which] = (head & row_has_alias) != 0 ? in.fixed<uint32_t>() : 0;
    if (at == run.end())
      run.rows.push_back(row);
  }
}

} // namespace eventd::storage
