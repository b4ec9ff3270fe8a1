// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/scrub_mark.hpp"

#include <array>
#include <fstream>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::storage {

namespace {

constexpr const char* scrub_file = "/SCRUBBED";

auto numbers_of(scrub_mark& mark) {
  return std::array{&mark.ended_ms,      &mark.bytes,       &mark.kind,
                    &mark.shard,         &mark.next.value,  &mark.applied.value,
                    &mark.channel.value, &mark.offset.value};
}

std::string encode_scrub_mark(scrub_mark mark, const std::string& database_id) {
  std::string out;
  for (const auto* number : numbers_of(mark))
    put_fixed(out, *number);
  put_fixed(out, crc32c(out + database_id));
  return out;
}

} // namespace

scrub_mark load_scrub_mark(const std::string& data_dir,
                           const std::string& database_id) {
  scrub_mark mark;
  auto bytes = encode_scrub_mark(mark, database_id);
  std::ifstream{data_dir + scrub_file}.read(bytes.data(), std::ssize(bytes));
  byte_reader in{bytes};
  for (auto* number : numbers_of(mark))
    *number = in.fixed<uint64_t>();
  return bytes == encode_scrub_mark(mark, database_id) ? mark : scrub_mark{};
}

void store_scrub_mark(const std::string& data_dir,
                      const std::string& database_id, const scrub_mark& mark) {
  if (!move_if_foreign(data_dir + scrub_file))
    return;
  std::ofstream file{data_dir + scrub_file, std::ios::in};
  if (!file)
    file.open(data_dir + scrub_file);
  file << encode_scrub_mark(mark, database_id);
}

} // namespace eventd::storage
