// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/channel_index.hpp"

#include <algorithm>

#include "storage/model/try.hpp"

namespace eventd::storage {

namespace {

constexpr const char* stale_detail
  = "the log now has other events at its offsets";

} // namespace

bool channel_index::read(
  log_offset at, const std::function<result<void>(const run_file&)>& use) {
  return index_ && index_->files.read(channel_, at, [&](const run_file& file) {
    auto ok = check(file);
    return ok ? use(file) : ok;
  });
}

bool channel_index::read_table(
  log_offset at, const std::function<result<void>(const subject_table&)>& use) {
  return index_
         && index_->files.read_table(channel_, at,
                                     [&](const subject_table& table) {
                                       auto ok = check(table);
                                       return ok ? use(table) : ok;
                                     });
}

result<void> channel_index::check(const subject_table& table) {
  auto range = table.range();
  if (index_->files.is_checked(tables_of(channel_), range))
    return {};
  auto matches = EVENTD_TRY(
    compare(table.summary().last_times, log_offset{range.end.value - 1}));
  if (!matches)
    return failure{ec::corrupt_record, stale_detail};
  index_->files.note_checked(tables_of(channel_), range, history_);
  return {};
}

result<void> channel_index::check(const run_file& file) {
  auto range = file.range();
  if (index_->files.is_checked(channel_, range))
    return {};
  auto start = log_.start();
  if (!start)
    return failure{ec::not_ready};
  // The log has nothing left to compare with removed events.
  if (*start >= range.end)
    return {};
  auto first = std::max(range.first, *start);
  for (auto at : {first, log_offset{range.end.value - 1}}) {
    auto stored = EVENTD_TRY(file.read(time_columns, {at, at + 1}));
    auto matches = EVENTD_TRY(compare(stored.rows.front(), at));
    if (matches)
      continue;
    // If the oldest row that can be compared is stale, so may be all before it.
    if (at == first && run_from(*start) == range)
      index_->files.remove(channel_, {{}, std::min(*start, range.first)});
    return failure{ec::corrupt_record, stale_detail};
  }
  index_->files.note_checked(channel_, range, history_);
  return {};
}

result<bool> channel_index::compare(const index_row& times, log_offset at) {
  auto place = log_.place_of(at);
  if (!place || !*place)
    return failure{ec::not_ready}; // The entry may not be applied yet.
  index_row expected;
  expected.set_times((*place)->row.logged_at, (*place)->row.stored_at);
  return times == expected;
}

} // namespace eventd::storage
