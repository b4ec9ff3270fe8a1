// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace eventd::actors {

/// A pool of bytes that refuses when it is full. To wait instead, use a
/// `byte_semaphore`. Threads: any. Blocking: a short lock, only for owners.
class byte_budget {
public:
  class charge;

  byte_budget() = default;
  explicit byte_budget(size_t bytes_max) : bytes_max_(bytes_max) {}

  /// Returns false, and takes nothing, if more than `upto` would be in use.
  /// Taking 0 bytes always succeeds.
  bool take(size_t bytes, size_t upto) {
    if (used_.fetch_add(bytes) + bytes <= upto || bytes == 0)
      return true;
    used_ -= bytes;
    note_shortage();
    return false;
  }
  bool take(size_t bytes) { return take(bytes, bytes_max_); }
  void force(size_t bytes) { used_ += bytes; }
  void give_back(size_t bytes) { used_ -= bytes; }

  size_t used() const { return used_; }
  size_t bytes_max() const { return bytes_max_; }
  void set_bytes_max(size_t bytes) { bytes_max_ = bytes; }
  size_t left() const {
    auto most = bytes_max();
    return most - std::min(most, used());
  }

  /// Notes that a user was refused, or got less than it asked for.
  void note_shortage() { short_until_ = clock::now() + shortage_memory; }
  bool was_short_lately() const { return clock::now() < short_until_.load(); }

private:
  using clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds shortage_memory{10};

  std::atomic<clock::time_point> short_until_{clock::time_point{}};
  std::atomic<size_t> bytes_max_{0};
  std::atomic<size_t> used_{0};
  std::mutex mutex_;
  std::map<std::string, size_t> by_owner_; ///< None is 0.
};

/// Holds bytes of a budget until it is destroyed. The budget must outlive it.
class byte_budget::charge {
public:
  /// @param owner the budget sums up the charges of each owner, if not empty
  explicit charge(byte_budget& from, std::string owner = {})
    : from_(from), owner_(std::move(owner)) {}
  ~charge() { set(0); }
  charge(const charge&) = delete;
  charge& operator=(const charge&) = delete;

  size_t bytes() const { return bytes_; }
  const byte_budget& budget() const { return from_; }

  /// Returns false, and changes nothing, if growing would bring the budget's
  /// use above `upto`. By default, it may overdraw the budget.
  bool set(size_t bytes, size_t upto = SIZE_MAX) {
    if (bytes == bytes_)
      return true;
    if (bytes < bytes_)
      from_.give_back(bytes_ - bytes);
    else if (!from_.take(bytes - bytes_, upto))
      return false;
    if (!owner_.empty()) {
      const std::lock_guard guard{from_.mutex_};
      if ((from_.by_owner_[owner_] += bytes - bytes_) == 0)
        from_.by_owner_.erase(owner_);
    }
    bytes_ = bytes;
    return true;
  }

  bool add(size_t bytes) { return set(bytes_ + bytes, from_.bytes_max()); }

  /// Grows only if as much stays free as the owner already holds. So one owner
  /// gets about half, the next a quarter, and so on. An empty budget admits any
  /// size.
  bool add_fairly(size_t bytes) {
    auto most = from_.bytes_max();
    return bytes == 0
           || set(bytes_ + bytes,
                  std::max(bytes, most - std::min(most, owner_bytes())));
  }

  /// Returns the sum of all charges of its owner.
  size_t owner_bytes() const {
    const std::lock_guard guard{from_.mutex_};
    auto found = from_.by_owner_.find(owner_);
    return found == from_.by_owner_.end() ? 0 : found->second;
  }

private:
  byte_budget& from_;
  const std::string owner_;
  size_t bytes_ = 0;
};

} // namespace eventd::actors
