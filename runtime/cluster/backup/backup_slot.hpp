// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// A client that reads a backup more slowly than this falls behind.
inline constexpr uint64_t backup_bytes_per_s_min = uint64_t{256} << 10;

/// A node's only place for a backup. A client that has fallen behind keeps it
/// only until another asks. Time that the node itself takes does not count.
/// Threads: any.
class backup_slot {
public:
  struct client {
    std::string name;
    int64_t lag_ms_max = 0; ///< How far it may fall behind.
    /// Ends its backup soon. It is called with the lock held.
    std::function<void()> evict;
  };

  /// @errors `ec::conflict`, naming the client of the backup in progress
  result<void> claim(client x, int64_t now_ms) {
    std::lock_guard guard{mutex_};
    if (!holder_) {
      holder_ = std::move(x);
      lag_ms_ = 0;
      return {};
    }
    if (holder_->evict && lag_at(now_ms) > holder_->lag_ms_max)
      std::exchange(holder_->evict, nullptr)();
    return failure{ec::conflict, "this node is making a backup already, for "
                                   + holder_->name};
  }

  /// Whether it is free, or its client was evicted.
  bool is_free_soon() {
    std::lock_guard guard{mutex_};
    return !holder_ || !holder_->evict;
  }

  void begin_write(int64_t now_ms) {
    std::lock_guard guard{mutex_};
    writes_since_ms_ = now_ms;
  }

  void end_write(uint64_t bytes, int64_t now_ms) {
    std::lock_guard guard{mutex_};
    auto due_ms = static_cast<int64_t>(bytes * 1'000 / backup_bytes_per_s_min);
    lag_ms_ = std::max<int64_t>(lag_at(now_ms) - due_ms, 0);
    writes_since_ms_.reset();
  }

  void release() {
    std::lock_guard guard{mutex_};
    holder_.reset();
  }

private:
  int64_t lag_at(int64_t now_ms) const {
    return lag_ms_ + now_ms - writes_since_ms_.value_or(now_ms);
  }

  std::mutex mutex_;
  std::optional<client> holder_;
  int64_t lag_ms_ = 0;
  std::optional<int64_t> writes_since_ms_;
};

} // namespace eventd::runtime
