// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <map>
#include <mutex>
#include <vector>

#include "actors/base/budgets/byte_budget.hpp"

namespace eventd::actors {

/// Divides a pool among its large users, max-min fair: whoever needs less than
/// an equal share keeps it all, and the others split the rest. A tenth of the
/// pool stays free for small users. Threads: any. Blocking: a short lock.
class fair_shares {
public:
  explicit fair_shares(const byte_budget& pool) : pool_(pool) {}

  /// Notes how much of the pool a user holds, and returns how much it may.
  size_t allowance(const void* user, size_t held) {
    const std::lock_guard guard{mutex_};
    held_[user] = held;
    std::vector<size_t> others;
    auto of_small_users = pool_.used();
    for (const auto& [other, bytes] : held_) {
      of_small_users -= std::min(of_small_users, bytes);
      if (other != user)
        others.push_back(bytes);
    }
    auto free = pool_.bytes_max() / 10 * 9;
    free -= std::min(free, of_small_users);
    std::ranges::sort(others);
    auto users = held_.size();
    for (auto bytes : others)
      if (bytes <= free / users) {
        free -= bytes;
        --users;
      }
    return free / users;
  }

  void leave(const void* user) {
    const std::lock_guard guard{mutex_};
    held_.erase(user);
  }

private:
  const byte_budget& pool_;
  std::mutex mutex_;
  std::map<const void*, size_t> held_;
};

} // namespace eventd::actors
