// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/index/subject_sorter.hpp"

#include <algorithm>

#include "storage/model/try.hpp"

namespace eventd::actors {

using storage::subject_table;

/// Each table is at least twice as large as the next, until they reach their
/// limit. So they are few, and a key is rewritten about ten times.
result<bool> subject_sorter::step() {
  auto tables = files_.runs(shelf_);
  std::erase_if(tables, [this](auto table) { return table.end <= start_; });
  for (size_t i = 1; i < tables.size(); ++i) {
    auto [older, newer] = std::pair{tables[i - 1], tables[i]};
    if (older.end == newer.first && older.size() < 2 * newer.size()
        && older.size() + newer.size() <= subject_table::events_max)
      return merge({std::max(older.first, start_), newer.end},
                   /*is_synced=*/false);
  }
  auto next_table = tables.begin();
  for (auto from = start_; auto run = files_.run_from(shelf_.channel, from);) {
    from = std::max(from, run->first);
    if (next_table == tables.end())
      return sort({from, run->end});
    if (from < next_table->first)
      return sort({from, std::min(run->end, next_table->first)});
    from = std::max(from, next_table++->end);
  }
  return false;
}

void subject_sorter::forget_removed() {
  if (auto table = files_.run_from(shelf_, start_);
      table && table->first < start_)
    (void)merge({start_, table->end}, /*is_synced=*/true);
  // This also removes the table if the merge has failed.
  files_.remove(shelf_, {{}, start_});
}

result<bool> subject_sorter::sort(storage::offset_range part) {
  using enum storage::column;
  storage::index_run run;
  auto read = [&](const storage::run_file& file) -> result<void> {
    auto rows = EVENTD_TRY(
      file.read(std::array{time_low, time_high, lag, subject}, part));
    run = std::move(rows);
    return {};
  };
  if (!checked_.read(part.first, read))
    return false;
  auto make = [&run](uint32_t seed, const storage::byte_sink& out) {
    return subject_table::write(run, seed, out);
  };
  EVENTD_TRY(write(part, make, /*is_synced=*/false));
  return true;
}

result<bool> subject_sorter::merge(storage::offset_range whole,
                                   bool is_synced) {
  std::vector<const subject_table*> parts;
  result<bool> outcome = false;
  auto make = [&](uint32_t seed, const storage::byte_sink& out) {
    return subject_table::merge(parts, whole, seed, out);
  };
  std::function<result<void>(const subject_table&)> add
    = [&](const subject_table& table) -> result<void> {
    parts.push_back(&table);
    if (table.range().end < whole.end) {
      checked_.read_table(table.range().end, add);
    } else if (auto done = write(whole, make, is_synced)) {
      outcome = true;
    } else if (done.error() == ec::corrupt_record) {
      // Either part may be the damaged one. Both are sorted again.
      files_.remove(shelf_, whole);
      outcome = true;
    } else {
      outcome = done.error();
    }
    return {};
  };
  checked_.read_table(whole.first, add);
  return outcome;
}

result<void> subject_sorter::write(storage::offset_range range,
                                   const storage::index_files::file_maker& make,
                                   bool is_synced) {
  EVENTD_TRY(files_.write(shelf_, range, make, is_synced));
  files_.note_checked(shelf_, range, history_);
  return {};
}

} // namespace eventd::actors
