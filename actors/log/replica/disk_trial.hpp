// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

#include "storage/model/units.hpp"

namespace eventd::actors {

/// Tells a leader with a stalled disk whether the other nodes would do better.
/// The leader proposes an empty entry, and times how long a majority without it
/// needs to store it. If all disks are slow, a new leader would not help. The
/// trial needs no message of its own, so it works with older nodes, too.
class disk_trial {
public:
  /// The other disks must be this many times as fast.
  static constexpr int64_t advantage_min = 4;

  enum class step : uint8_t { wait, propose, hand_over };

  /// @param last the end of the leader's log
  /// @param own what the leader has stored of the committed entries
  /// @param stored what a majority has stored without the leader
  /// @param delay_ms how long the leader waits for its own disk
  step next(raft_index last, raft_index own, raft_index stored,
            int64_t delay_ms, int64_t now_ms) {
    if (stored < entry_)
      return step::wait;
    if (own < entry_ && (now_ms - began_ms_) * advantage_min <= delay_ms)
      are_others_faster_ = true;
    if (are_others_faster_)
      return step::hand_over;
    entry_ = last + 1;
    began_ms_ = now_ms;
    return step::propose;
  }

private:
  raft_index entry_;
  int64_t began_ms_ = 0;
  bool are_others_faster_ = false;
};

} // namespace eventd::actors
