// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/model/units.hpp"

namespace eventd::storage {

/// A moment on both clocks of a shard (decision 6).
struct channel_time {
  log_time log;
  log_time wall;

  bool operator==(const channel_time&) const = default;
};

/// A wall time may be this far ahead although no clock is wrong: the index
/// rounds it up, and the clocks of nodes differ a little.
inline constexpr uint64_t wall_slack_ms = 2'000;

/// Returns the age on which both clocks agree, which is the smaller one. Older
/// versions wrote log times that lag, and the wall clock may jump. A wall time
/// further in the future came from a wrong clock, and must not keep an event
/// for ever. So it counts by its distance from now.
constexpr uint64_t age_ms(channel_time then, channel_time now) {
  auto since = [](log_time from, log_time to) {
    return std::max(from, to) - from;
  };
  return std::min(since(then.log, now.log),
                  std::max(since(then.wall, now.wall),
                           since(now.wall + wall_slack_ms, then.wall)));
}

/// The cursor row in which the leader of a shard stores its time.
inline constexpr std::string_view shard_time_row = "clock/shard";

std::string encode(channel_time time);

/// Returns zeros for an empty or damaged row.
channel_time decode_time(std::string_view row);

/// The time of a shard, on the node that leads it. Log time continues from the
/// last stored time with the steady clock. So it never goes back, and stands
/// still while the shard has no leader.
/// Threads: one may change it, and any may read it.
class log_clock {
public:
  /// Continues from `last`. Until `settle`, the wall clock is not trusted.
  void resume(channel_time last, int64_t steady_ms);

  /// Trusts the wall clock from now on, and adds the time that it shows since
  /// `last`. The shard may have run for that long without storing its time.
  /// @param unstored_ms_max limits this, because the rest was downtime, or the
  ///   clock is wrong
  void settle(int64_t wall_ms, int64_t steady_ms, int64_t unstored_ms_max);

  bool is_settled() const { return wall_offset_ms_ == no_offset; }

  /// Before the first `resume`, both times are the wall clock's.
  channel_time now(int64_t wall_ms, int64_t steady_ms) const;

private:
  static constexpr int64_t no_offset = INT64_MIN;

  // Each is a time minus the steady clock.
  std::atomic<int64_t> log_offset_ms_{no_offset};
  std::atomic<int64_t> wall_offset_ms_{no_offset};
};

} // namespace eventd::storage
