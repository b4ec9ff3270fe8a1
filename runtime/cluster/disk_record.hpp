// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

#include "actors/base/stats/disk_health.hpp"

namespace eventd::runtime {

/// What one node has said of its disk. Times are steady milliseconds.
class disk_record {
public:
  void note(int64_t delay_ms, int64_t now_ms) {
    delay_ms_ = delay_ms;
    noted_ms_ = now_ms;
    if (delay_ms < actors::disk_health::stall_ms)
      return;
    if (now_ms - stalled_ms_ > 2 * probation_ms_max)
      probation_ms_ = 0;
    else if (now_ms - stalled_ms_ > life_ms)
      probation_ms_
        = std::clamp(2 * probation_ms_, probation_ms_min, probation_ms_max);
    stalled_ms_ = now_ms;
  }

  int64_t delay_ms(int64_t now_ms) const {
    return now_ms < noted_ms_ + life_ms ? delay_ms_ : 0;
  }

  /// A disk that has stalled again counts as slow for a while afterwards, so
  /// that it does not get its leads back only to hold them up once more.
  actors::disk_state state(int64_t now_ms, int64_t election_ms) const {
    auto said = actors::disk_health::state_of(delay_ms(now_ms), election_ms);
    return now_ms < stalled_ms_ + probation_ms_
             ? std::max(said, actors::disk_state::slow)
             : said;
  }

private:
  /// A notice is repeated every second, and two in a row may come late.
  static constexpr int64_t life_ms = 3'000;
  static constexpr int64_t probation_ms_min = 20'000;
  static constexpr int64_t probation_ms_max = 300'000;

  int64_t delay_ms_ = 0;
  int64_t noted_ms_ = 0;
  int64_t stalled_ms_ = INT32_MIN;
  int64_t probation_ms_ = 0;
};

} // namespace eventd::runtime
