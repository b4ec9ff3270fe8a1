// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

/// When a REPLICA wakes up. An idle node spends its time on wakes and on writes
/// to sockets. So all its replicas wake at the multiples of the heartbeat
/// interval, and their heartbeats to one node share a write.
namespace eventd::actors {

/// Returns when a leader sends the heartbeat that libraft wants at `due_ms`.
/// Each is at most a quarter of the interval early, so that a leader that keeps
/// sending entries needs none.
constexpr int64_t heartbeat_time_ms(int64_t due_ms, int64_t interval_ms) {
  return due_ms - std::min(due_ms % interval_ms, interval_ms / 4);
}

/// Returns when a follower checks its election timeout, which a heartbeat has
/// usually reset by then. Otherwise the election begins at its random time.
constexpr int64_t election_check_ms(int64_t due_ms, int64_t interval_ms,
                                    int64_t now_ms) {
  auto shared_ms = due_ms - due_ms % interval_ms;
  return shared_ms > now_ms ? shared_ms : due_ms;
}

} // namespace eventd::actors
