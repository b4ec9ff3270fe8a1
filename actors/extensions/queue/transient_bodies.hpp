// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>

#include "actors/base/budgets/byte_budget.hpp"
#include "storage/model/event.hpp"

namespace eventd::actors {

/// About what a queue needs for a message in memory, beside its record.
inline constexpr uint64_t message_overhead_bytes = 256;

/// Lets the transient queues of a namespace share equal bodies, and charges
/// them to a pool. Threads: any. Blocking: a short lock.
class transient_bodies {
public:
  /// The part of one namespace. It must not outlive the pool.
  class account {
  public:
    explicit account(byte_budget& pool) : pool_(pool) {}

    uint64_t bytes() const { return bytes_; }

    /// Whether a queue that holds so much may take more. A namespace gets 3/4
    /// of what the others leave, and 7/8 for its queues that keep up.
    bool admits(uint64_t queue_bytes) const;

    /// Counts one message. If another queue has an equal one, `event` shares
    /// its buffer from now on, and that counts once.
    void add(event_batch& event);
    void remove(const event_batch& event);

  private:
    using buffer = std::shared_ptr<const std::string>;

    /// Copies that come from another node are equal, but not the same.
    struct by_content {
      bool operator()(const buffer& x, const buffer& y) const {
        return x != y && *x < *y;
      }
    };

    byte_budget& pool_;
    std::atomic<uint64_t> bytes_{0};
    std::mutex mutex_;
    std::map<buffer, size_t, by_content> holders_;
  };

  explicit transient_bodies(byte_budget& pool) : pool_(pool) {}

  std::shared_ptr<account> account_of(const std::string& namespace_name);

private:
  byte_budget& pool_;
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<account>> accounts_;
};

} // namespace eventd::actors
