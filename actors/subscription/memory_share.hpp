// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace eventd::limits {

/// The budget for events in all subscriptions of a node. Past it: they read
/// small portions and are throttled, until they use less than half of it.
inline constexpr uint64_t subscription_bytes_max = uint64_t{128} << 20;
inline constexpr uint64_t small_portion_bytes = uint64_t{32} << 10;

} // namespace eventd::limits

namespace eventd::actors {

/// Counts one subscription's events in the sum of its node.
class memory_share {
public:
  explicit memory_share(std::atomic<uint64_t>& sum) : sum_(sum) {}
  ~memory_share() { sum_ -= counted_; }

  memory_share(const memory_share&) = delete;
  memory_share& operator=(const memory_share&) = delete;

  /// Rounds down, so a subscription that keeps up rarely writes to the sum.
  void hold(uint64_t bytes) {
    bytes -= bytes % limits::small_portion_bytes;
    if (bytes != counted_)
      sum_ += bytes - counted_;
    counted_ = bytes;
  }

  /// Whether the node is short of memory for events.
  bool is_short() {
    return is_short_ = sum_.load(std::memory_order_relaxed)
                       >= limits::subscription_bytes_max / (is_short_ ? 2 : 1);
  }

private:
  std::atomic<uint64_t>& sum_;
  uint64_t counted_ = 0;
  bool is_short_ = false;
};

/// Limits the open attempts while memory is short. Like TCP's slow start, it
/// grows while the target takes them. Pure.
class attempt_throttle {
public:
  /// How long to wait for a refusal before sending more.
  static constexpr int64_t step_ms = 50;

  explicit attempt_throttle(uint32_t open) : limit_(open) {}

  uint32_t limit() const { return limit_; }
  int64_t next_step_ms() const { return next_step_ms_; }

  /// Each step is twice the last one, but at most doubles the open attempts.
  void grow(uint32_t open, int64_t now_ms) {
    step_ = std::clamp(open, 1U, step_);
    limit_ = std::max(limit_, open + step_);
    step_ *= 2;
    next_step_ms_ = now_ms + step_ms;
  }

  /// Gives up a quarter, so that other subscriptions get a turn.
  void on_refusal(uint32_t open, int64_t until_ms) {
    limit_ = open - open / 4;
    step_ = 1;
    next_step_ms_ = until_ms;
  }

private:
  uint32_t limit_;
  uint32_t step_ = 1;
  int64_t next_step_ms_ = 0;
};

} // namespace eventd::actors
