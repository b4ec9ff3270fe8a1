// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/run.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "storage/model/assert.hpp"

namespace eventd::storage {

void index_row::set_times(log_time logged_at, log_time stored_at) {
  auto& row = *this;
  row[column::time_low] = static_cast<uint32_t>(logged_at.value);
  row[column::time_high] = static_cast<uint32_t>(logged_at.value >> 32U);
  // Whole seconds are the same in most rows, and so take no space.
  auto ahead_ms = static_cast<int64_t>(stored_at.value - logged_at.value);
  auto seconds = (ahead_ms + (ahead_ms < 0 ? -500 : 500)) / 1'000;
  row[column::lag]
    = static_cast<uint32_t>(std::clamp<int64_t>(seconds, INT32_MIN, INT32_MAX));
}

log_time index_row::logged_at() const {
  const auto& row = *this;
  return log_time{uint64_t{row[column::time_high]} << 32U
                  | row[column::time_low]};
}

log_time index_row::stored_at() const {
  auto seconds = int64_t{static_cast<int32_t>((*this)[column::lag])};
  return logged_at() + static_cast<uint64_t>(seconds * 1'000 + 500);
}

std::vector<uint32_t> positions_of(std::span<const uint32_t> values,
                                   std::span<const uint32_t> hashes) {
  constexpr size_t block_values = 256;
  std::vector<uint32_t> found;
  for (size_t at = 0; at < values.size(); at += block_values) {
    auto block = values.subspan(at, std::min(block_values, values.size() - at));
    // Most searches have one hash and no hit. A vectorised loop sees that fast.
    if (hashes.size() <= 4 && std::ranges::none_of(hashes, [&](uint32_t hash) {
          uint32_t hits = 0;
          for (auto value : block)
            hits += value == hash ? 1 : 0;
          return hits > 0;
        }))
      continue;
    for (size_t i = 0; i < block.size(); ++i)
      if (std::ranges::binary_search(hashes, block[i]))
        found.push_back(static_cast<uint32_t>(at + i));
  }
  return found;
}

void index_run::append(const index_run& next) {
  EVENTD_ASSERT(next.first == end());
  rows.insert(rows.end(), next.rows.begin(), next.rows.end());
  event_bytes += next.event_bytes;
}

bool index_run::forget(log_offset floor, log_offset start) {
  auto dropped = std::clamp(floor, first, end()) - first;
  if (dropped > 0) {
    event_bytes -= event_bytes / rows.size() * dropped;
    rows.erase(rows.begin(),
               rows.begin() + static_cast<std::ptrdiff_t>(dropped));
    first = first + dropped;
  }
  auto has_changed = dropped > 0;
  for (size_t i = 0; first + i < std::min(start, end()); ++i) {
    auto& row = rows[i];
    auto before = row;
    std::fill(&row[column::id], row.values.data() + column_count, 0);
    has_changed = has_changed || row != before;
  }
  return has_changed;
}

bool index_run::forget(const erased_set& erased) {
  auto has_changed = false;
  for (auto range : erased.ranges({first, end()}))
    for (auto at = range.first; at < range.end; ++at) {
      auto& row = rows[at - first];
      index_row blank;
      for (auto time : time_columns)
        blank[time] = row[time];
      has_changed = std::exchange(row, blank) != blank || has_changed;
    }
  return has_changed;
}

} // namespace eventd::storage
