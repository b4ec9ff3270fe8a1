// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/run.hpp"

#include <algorithm>
#include <cstddef>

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

} // namespace eventd::storage
