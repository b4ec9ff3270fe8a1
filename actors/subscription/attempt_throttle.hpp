// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

#include "actors/base/budgets/byte_budget.hpp"

namespace eventd::limits {

/// The most bytes that a subscription reads at once while memory is short.
inline constexpr uint64_t small_portion_bytes = uint64_t{32} << 10;

} // namespace eventd::limits

namespace eventd::actors {

/// Memory is short once the pool is full, until its use drops below half.
inline bool is_pool_short(const byte_budget& pool, bool was_short) {
  return pool.used() >= pool.bytes_max() / (was_short ? 2 : 1);
}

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
