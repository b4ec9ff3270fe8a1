// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace eventd::actors {

/// When a node erases by itself. Pure.
struct erasure_times {
  static constexpr int64_t day_ms = 86'400'000;

  /// Half a day leaves the other half for the work, and for retries. 0: never.
  int64_t interval_ms = day_ms / 2;
  std::optional<int64_t> time_of_day_ms = {}; ///< In UTC.
  uint64_t node = 1;

  /// Returns when the next erasure is due, if the last one began at this time.
  /// With a time of day, that is the last such time within the interval, which
  /// then counts as at least a day.
  constexpr std::optional<int64_t> due_ms(int64_t last_ms) const {
    if (interval_ms == 0)
      return {};
    // Nodes that have started together must not all erase at the same moment.
    auto percent_early = static_cast<int64_t>((node - 1) % 8);
    if (!time_of_day_ms)
      return last_ms + interval_ms - interval_ms / 100 * percent_early;
    auto latest_ms = last_ms + std::max(interval_ms, day_ms);
    return latest_ms - (latest_ms - *time_of_day_ms) % day_ms;
  }
};

} // namespace eventd::actors
