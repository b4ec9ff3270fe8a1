// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace eventd::actors {

enum class disk_state : uint8_t {
  ok,
  slow,    ///< Too slow for a quick election, so it is not given further leads.
  stalled, ///< The node is not ready, and leaves its leads to faster nodes.
};

/// Tells how long this node waits for its disk. The LOG WRITER reports its
/// writes, and a probe stands in for them on an idle node. Times are
/// milliseconds of the steady clock. Threads: any. Blocking: never.
class disk_health {
public:
  /// With the probe's interval and a change of leader, this stays below 10 s.
  static constexpr int64_t stall_ms = 5'000;
  static constexpr int64_t probe_interval_ms = 2'000;

  void begin_write(int64_t now_ms) { write_began_ms_.store(now_ms, relaxed); }
  void end_write() { write_began_ms_.store(never, relaxed); }
  void begin_probe(int64_t now_ms) { probe_began_ms_.store(now_ms, relaxed); }
  void end_probe() { probe_began_ms_.store(never, relaxed); }

  void note_sync(int64_t began_ms, int64_t now_ms) {
    sync_took_ms_.store(now_ms - began_ms, relaxed);
    synced_ms_.store(now_ms, relaxed);
  }

  bool needs_probe(int64_t now_ms) const {
    return write_began_ms_ == never && now_ms - synced_ms_ >= probe_interval_ms;
  }

  /// Returns how long the last sync took, or how long a call has been under
  /// way, if that is longer. A probe counts only while no sync succeeds.
  int64_t delay_ms(int64_t now_ms) const {
    auto probe_ms = std::max<int64_t>(probe_began_ms_, synced_ms_);
    auto began_ms = std::min<int64_t>({write_began_ms_, probe_ms, now_ms});
    return std::max<int64_t>(sync_took_ms_, now_ms - began_ms);
  }

  bool is_stalled(int64_t now_ms) const { return delay_ms(now_ms) >= stall_ms; }

  /// An election needs two syncs in a row: the candidate's, and a voter's.
  static disk_state state_of(int64_t delay_ms, int64_t election_ms) {
    if (delay_ms >= stall_ms)
      return disk_state::stalled;
    return 2 * delay_ms >= election_ms ? disk_state::slow : disk_state::ok;
  }

private:
  static constexpr auto relaxed = std::memory_order_relaxed;
  static constexpr int64_t never = INT64_MAX;

  std::atomic<int64_t> write_began_ms_{never};
  std::atomic<int64_t> probe_began_ms_{never};
  std::atomic<int64_t> synced_ms_{0};
  std::atomic<int64_t> sync_took_ms_{0};
};

} // namespace eventd::actors
