// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

namespace eventd::actors {

/// Clocks that differ by more disagree. A report arrives much sooner.
inline constexpr int64_t clock_skew_ms_max = 5'000;

inline constexpr std::string_view why_time_is_unknown
  = "timers and expiry wait until most nodes agree on the time; check their "
    "clocks";

/// The time on which most nodes agree. A node whose own clock is wrong goes by
/// this time instead. An offset is a wall clock minus this node's steady clock.
/// Threads: any for `now_ms` and `is_known`; MEMBERSHIP's for the rest.
class cluster_clock {
public:
  /// Returns `wall_ms` if that is right, and else the cluster's time. While
  /// that is unknown, it goes by the clock that is furthest ahead, so that
  /// nothing with this timestamp expires early.
  int64_t now_ms(int64_t wall_ms, int64_t steady_ms) const;

  /// Whether timers may fire and messages may expire. Ask before `now_ms`.
  bool is_known() const { return is_known_; }

  /// Takes another member's own clock, and the cluster's time if it knows that.
  void hear(uint64_t node, int64_t wall_ms, int64_t agreed_ms,
            int64_t steady_ms);

  /// Compares the clocks. Until the first call, the node trusts its own.
  /// @param members the number of nodes that report their clock, with this one
  void compare(int64_t wall_ms, int64_t steady_ms, size_t members);

private:
  static constexpr int64_t no_offset = INT64_MIN;

  struct reading {
    int64_t heard_ms = 0;
    int64_t offset_ms = 0;
    std::optional<int64_t> agreed_offset_ms;
    /// Since when its reports have had a lower offset than `offset_ms`.
    std::optional<int64_t> lower_since_ms = {};
  };

  std::optional<int64_t> majority_offset_ms(int64_t own_ms,
                                            size_t members) const;

  std::atomic<int64_t> offset_ms_{no_offset};
  std::atomic<bool> is_known_{true};
  std::map<uint64_t, reading> readings_; ///< By node.
  std::optional<int64_t> agreed_offset_ms_;
  /// Since when the other nodes have had another time than the agreed one.
  std::optional<int64_t> outvoted_ms_;
};

} // namespace eventd::actors
