// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace eventd::runtime {

/// Bytes that several owners share. An owner gets more only if as much stays
/// free as it already holds. So one owner can take about half, the next one a
/// quarter, and so on. Threads: any. Blocking: a lock for a look-up.
class fair_budget {
public:
  explicit fair_budget(size_t bytes_max) : free_(bytes_max) {}

  /// Holds bytes for as long as it lives. It is false if there was no room.
  class share {
  public:
    share(fair_budget& from, std::string owner, size_t bytes)
      : from_(from), owner_(std::move(owner)), bytes_(bytes),
        is_taken_(bytes == 0 || from.take(owner_, bytes)) {}
    share(const share&) = delete;
    share& operator=(const share&) = delete;
    ~share() {
      if (is_taken_ && bytes_ > 0)
        from_.give_back(owner_, bytes_);
    }

    explicit operator bool() const { return is_taken_; }

  private:
    fair_budget& from_;
    const std::string owner_;
    const size_t bytes_;
    const bool is_taken_;
  };

private:
  bool take(const std::string& owner, size_t bytes) {
    std::lock_guard guard{mutex_};
    auto found = held_.find(owner);
    if (bytes + (found == held_.end() ? 0 : found->second) > free_)
      return false;
    held_[owner] += bytes;
    free_ -= bytes;
    return true;
  }

  void give_back(const std::string& owner, size_t bytes) {
    std::lock_guard guard{mutex_};
    free_ += bytes;
    if ((held_[owner] -= bytes) == 0)
      held_.erase(owner);
  }

  std::mutex mutex_;
  size_t free_;
  std::map<std::string, size_t, std::less<>> held_;
};

} // namespace eventd::runtime
