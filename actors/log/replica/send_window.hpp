// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

namespace eventd::actors {

/// How many bytes of one shard may be in flight to another node. Other shards
/// and calls wait behind them, so the window grows only while round trips take
/// little longer than the shortest one. A value.
class send_window {
public:
  static constexpr uint64_t bytes_min = uint64_t{64} << 10;
  static constexpr uint64_t bytes_max = uint64_t{8} << 20;

  explicit send_window(int64_t election_ms) : election_ms_(election_ms) {}

  uint64_t bytes() const { return bytes_; }

  /// The window grows by half if all of it arrives in time, and halves if late.
  /// A late heartbeat, with 0 bytes, counts against the next bytes.
  void on_arrival(uint64_t bytes, int64_t round_trip_ms) {
    // With the smallest window, the delay is the link's own. It may have grown.
    shortest_ms_ = std::min(round_trip_ms,
                            bytes_ == bytes_min ? election_ms_ : shortest_ms_);
    is_late_ = is_late_ || round_trip_ms > shortest_ms_ + election_ms_ / 4;
    if (bytes == 0)
      return;
    auto is_late = std::exchange(is_late_, false);
    bytes = std::min(bytes, bytes_);
    bytes_ = std::clamp(is_late ? bytes_ - bytes / 2 : bytes_ + bytes / 2,
                        bytes_min, bytes_max);
  }

private:
  int64_t election_ms_;
  int64_t shortest_ms_ = 0;
  uint64_t bytes_ = bytes_min;
  bool is_late_ = false;
};

} // namespace eventd::actors
