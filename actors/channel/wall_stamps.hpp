// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <utility>

#include "storage/log/clock_steps.hpp"

namespace eventd::actors {

/// Gives each entry its wall time, and notes where the clock was set back.
class wall_stamps {
public:
  wall_stamps() = default;
  wall_stamps(log_time last, storage::clock_steps steps, int64_t steady_ms)
    : last_(last), steady_ms_(steady_ms), steps_(std::move(steps)) {}

  log_time last() const { return last_; }
  const storage::clock_steps& steps() const { return steps_; }

  /// Sets `last()` to the time of the entry that begins at `first`.
  /// @returns whether `steps()` has changed
  bool advance(log_offset first, int64_t wall_ms, int64_t steady_ms) {
    log_time now{static_cast<uint64_t>(wall_ms)};
    uint64_t ran_ms = steady_ms - std::exchange(steady_ms_, steady_ms);
    auto before = std::exchange(last_, now);
    log_time since{now.value - std::min(now.value, ran_ms)};
    if (now.value + slack_ms < before.value) {
      steps_.went_back(first, since, before);
      return true;
    }
    if (now.value > before.value + ran_ms + slack_ms)
      return steps_.went_ahead(first, since, before);
    last_ = std::max(now, before);
    return false;
  }

private:
  /// If the clock goes back by no more than this, the last time is repeated.
  static constexpr uint64_t slack_ms = 1'000;

  log_time last_;
  int64_t steady_ms_ = 0; ///< When `last_` was set.
  storage::clock_steps steps_;
};

} // namespace eventd::actors
