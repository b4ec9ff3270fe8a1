// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "storage/model/fingerprint_log.hpp"

namespace eventd::actors {

using storage::dedup_loss;

/// How far back the dedup window of a channel reaches.
struct dedup_report {
  int64_t window_ms = 0;     ///< 0: it is off, or an older node has reported.
  bool is_set = false;       ///< A user has chosen the length.
  int64_t lost_until_ms = 0; ///< It may lack the events up to this wall time.
  dedup_loss cause = dedup_loss::expiry;
  int64_t stream_window_ms = 0; ///< That of JetStream, if it is shorter.
  /// How far back it must reach for the retries of webhooks; 0: it has none.
  int64_t retry_window_ms = 0;

  int64_t since_ms(int64_t now_ms) const {
    auto reach_ms = stream_window_ms > 0 ? stream_window_ms : window_ms;
    return std::max(now_ms - reach_ms, std::min(lost_until_ms, now_ms));
  }

  /// The length that a user or a source has asked for, or 0.
  int64_t wanted_ms() const {
    return std::max(is_set ? window_ms : 0, retry_window_ms);
  }

  /// Returns by how much it is shorter than `wanted_ms`. Whoever keeps a
  /// channel in memory has accepted that a restart empties it.
  int64_t shortfall_ms(int64_t now_ms) const {
    constexpr int64_t clock_slack_ms = 1'000;
    auto reach_ms = now_ms - std::min(lost_until_ms, now_ms);
    if (stream_window_ms > 0)
      reach_ms = std::min(reach_ms, stream_window_ms);
    auto lacks_ms = wanted_ms() - reach_ms;
    return cause != dedup_loss::restart && lacks_ms > clock_slack_ms ? lacks_ms
                                                                     : 0;
  }

  bool falls_short(int64_t now_ms) const { return shortfall_ms(now_ms) > 0; }

  /// Says why it `falls_short`, and what to do about it.
  std::string_view explanation() const {
    if (stream_window_ms > 0)
      return "that is the duplicate_window of its stream, which NATS limits to "
             "the retention age; keep events for as long as the window";
    switch (cause) {
    case dedup_loss::memory:
      return "the node's memory cannot hold all its events; raise "
             "--memory-bytes-max, or shorten the window";
    case dedup_loss::retention:
      return "retention has removed its older events; keep events for as long "
             "as the window";
    case dedup_loss::quota:
      return "the namespace's storage quota had no room for the fingerprints "
             "of removed events; raise the quota, or shorten the window";
    case dedup_loss::disk:
      return "a disk had no room for the fingerprints of removed events; free "
             "some space, or shorten the window";
    case dedup_loss::damage:
      return "the fingerprints of some removed events are damaged on disk";
    case dedup_loss::upgrade:
      return "retention removed events while a node ran an eventd before "
             "0.14.0, and their fingerprints are gone; upgrade all nodes";
    case dedup_loss::engine:
      return "in Kafka, it holds a fixed number of events; use eventd's own "
             "log, or shorten the window";
    default:
      return "it was shorter before, and has forgotten the older events";
    }
  }

  void note_loss(int64_t until_ms, dedup_loss why) {
    if (until_ms <= lost_until_ms)
      return;
    lost_until_ms = until_ms;
    cause = why;
  }
};

} // namespace eventd::actors
