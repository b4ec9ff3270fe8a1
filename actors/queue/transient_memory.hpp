// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <mutex>

#include "storage/model/event.hpp"

namespace eventd::actors {

/// About what a queue needs for a message in memory, beside its record.
inline constexpr uint64_t message_overhead_bytes = 256;

/// Returns how much of a process's memory its queues without a log may fill.
constexpr uint64_t transient_bytes_for(uint64_t memory_bytes) {
  return std::min(memory_bytes / 3, uint64_t{1} << 30);
}

/// Counts the messages of a node's queues without a log, and divides the memory
/// among the namespaces. Threads: any. Blocking: a short lock.
class transient_memory {
public:
  /// The part of one namespace. It must not outlive the `transient_memory`.
  class account {
  public:
    explicit account(transient_memory& node) : node_(node) {}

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

    transient_memory& node_;
    std::atomic<uint64_t> bytes_{0};
    std::mutex mutex_;
    std::map<buffer, size_t, by_content> holders_;
  };

  explicit transient_memory(uint64_t bytes_max) : bytes_max_(bytes_max) {}

  std::shared_ptr<account> account_of(const std::string& namespace_name);

private:
  const uint64_t bytes_max_;
  std::atomic<uint64_t> bytes_{0};
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<account>> accounts_;
};

} // namespace eventd::actors
