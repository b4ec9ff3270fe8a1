// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace eventd::actors {

/// Limits the bytes that work in progress holds, for each key on its own. It
/// grants permits while less than the capacity is in use, so any size gets
/// through. Threads: any. Blocking: a short lock.
class byte_semaphore {
public:
  class permit;

  struct demand {
    uint64_t bytes = 0;
    std::string key = {};
    /// The bytes that the same caller already waits for. Other callers may
    /// overtake with as many, so a long job does not hold up a short one.
    uint64_t backlog = 0;
  };

  explicit byte_semaphore(uint64_t capacity);

  /// Returns a permit, which may not be granted yet.
  /// @param wake is called when a permit that had to wait is granted. It runs
  ///   on any thread and under the lock, so it may only send a message.
  std::shared_ptr<permit> acquire(demand what, std::function<void()> wake);

private:
  struct state;
  using waiters = std::multimap<uint64_t, permit*>;

  std::shared_ptr<state> state_;
};

/// Gives its bytes or its place in the line back when it is destroyed. It may
/// outlive the semaphore.
class byte_semaphore::permit {
public:
  permit(std::shared_ptr<state> from, demand what)
    : from_(std::move(from)), demand_(std::move(what)) {}
  ~permit();

  permit(const permit&) = delete;
  permit& operator=(const permit&) = delete;

  bool is_granted() const { return is_granted_; }

  /// Whether permits with the same key wait.
  bool is_contended() const;

  /// Corrects an estimate, even beyond the capacity. @pre `is_granted()`
  void resize(uint64_t bytes);

private:
  friend byte_semaphore;

  std::shared_ptr<state> from_;
  demand demand_;
  std::function<void()> wake_;
  waiters::iterator place_;
  std::atomic<bool> is_granted_ = false;
};

using permit_ptr = std::shared_ptr<byte_semaphore::permit>;

} // namespace eventd::actors
