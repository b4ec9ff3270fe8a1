// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "storage/log/log_clock.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

/// Since when a queue with `x-expires` is unused, as its cursor has it. Without
/// one, the queue counts as used until its next start. Pure.
struct unused_timer {
  storage::channel_time since;
  uint64_t expires_ms = 0;  ///< Another `x-expires` counts from the change.
  bool is_extended = false; ///< See `resume`.

  /// A queue stores the timer when it has been unused for this long. So one
  /// that is in steady use stores none, and a crash loses little time.
  static int64_t store_after_ms(uint64_t expires_ms) {
    return static_cast<int64_t>(std::min<uint64_t>(expires_ms / 4, 10'000));
  }

  /// Sets `since` so that the queue has been unused for `unused_ms`.
  void set(storage::channel_time now, uint64_t unused_ms) {
    since = {log_time{now.log.value - unused_ms},
             log_time{now.wall.value - unused_ms}};
  }

  /// Returns for how long the queue has been unused, after a start. The shard's
  /// clock counts up to a minute of downtime, in which no client could use the
  /// queue. So clients get time to come back, but only once, or a queue would
  /// never expire on a node that restarts often.
  int64_t resume(storage::channel_time now) {
    constexpr uint64_t return_ms = 45'000;
    auto unused_ms = std::min(storage::age_ms(since, now), expires_ms);
    auto most_ms = expires_ms - std::min(expires_ms, return_ms);
    if (unused_ms > most_ms && !std::exchange(is_extended, true))
      set(now, unused_ms = most_ms);
    return static_cast<int64_t>(unused_ms);
  }

  /// On disk, as varints: [log time][wall time][expires ms][1 if extended].
  std::string encode() const {
    auto out = storage::encode(since);
    storage::put_varint(out, expires_ms);
    storage::put_varint(out, is_extended ? 1 : 0);
    return out;
  }

  /// Returns none if the text is empty or malformed.
  static std::optional<unused_timer> decode(std::string_view text) {
    storage::byte_reader in{text};
    unused_timer timer{{log_time{in.varint()}, log_time{in.varint()}},
                       in.varint(),
                       in.varint() != 0};
    return in.ok() ? std::optional{timer} : std::nullopt;
  }
};

} // namespace eventd::actors
