// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/budgets/byte_semaphore.hpp"
#include "actors/base/budgets/fair_shares.hpp"
#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/budgets/storage_meter.hpp"
#include "actors/base/stats/copy_traffic.hpp"
#include "actors/base/stats/disk_health.hpp"
#include "actors/base/stats/subscription_table.hpp"
#include "storage/log/log_clock.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// Counts durations. Threads: any. Blocking: never.
class histogram {
public:
  /// Upper bounds of the buckets, in microseconds; the last is open.
  static constexpr std::array<uint64_t, 17> bounds_us{
    100,       250,       500,       1'000,      2'500,     5'000,
    10'000,    25'000,    50'000,    100'000,    250'000,   500'000,
    1'000'000, 2'500'000, 5'000'000, 10'000'000, 30'000'000};

  void record(uint64_t us) {
    size_t i = 0;
    while (i < bounds_us.size() && us > bounds_us[i])
      ++i;
    buckets_[i].fetch_add(1, std::memory_order_relaxed);
    sum_us_.fetch_add(us, std::memory_order_relaxed);
  }

  /// Durations in bucket `i` alone; `i` up to `bounds_us.size()`.
  uint64_t bucket(size_t i) const {
    return buckets_[i].load(std::memory_order_relaxed);
  }
  uint64_t sum_us() const { return sum_us_.load(std::memory_order_relaxed); }

private:
  std::array<std::atomic<uint64_t>, bounds_us.size() + 1> buckets_{};
  std::atomic<uint64_t> sum_us_{0};
};

/// Counts one thing. Threads: any.
using counter = std::atomic<uint64_t>;

/// How many objects of one kind there are.
struct kind_count {
  std::string_view group;
  std::string_view kind;
  uint64_t all = 0;
  uint64_t not_ready = 0; ///< Their condition `Ready` is False or Unknown.
};

/// One limit of a ResourceQuota, and how much of it is used.
struct quota_use {
  std::string quota;    ///< "namespace/name"
  std::string resource; ///< "requests.storage"
  uint64_t hard = 0;
  uint64_t used = 0;
};

/// The condition `EngineReady` of a channel, a Broker or a sink.
struct engine_health {
  std::string_view engine; ///< "kafka"
  std::string_view kind;
  std::string name;   ///< "namespace/name"
  std::string reason; ///< Empty while it works.
  std::string message = {};
};

/// What CONTROLLER counts once a second. Threads: any.
class object_stats {
public:
  struct counts {
    std::vector<kind_count> kinds;
    std::vector<quota_use> quotas;
    std::vector<engine_health> engines = {};
  };

  void set(counts x) {
    std::lock_guard guard{mutex_};
    counts_ = std::move(x);
  }
  counts get() const {
    std::lock_guard guard{mutex_};
    return counts_;
  }

private:
  mutable std::mutex mutex_;
  counts counts_;
};

/// What the actors and the gateway of one node count, for `/metrics` and for
/// quotas. Each figure is written where the thing happens.
struct node_stats {
  node_stats() = default;
  explicit node_stats(uint64_t memory_bytes)
    : memory(std::make_shared<node_memory>(memory_bytes)) {}

  byte_budget& pool(memory_pool which) const { return (*memory)[which]; }

  const memory_ptr memory = std::make_shared<node_memory>();
  counter fsyncs{0};            ///< Synced writes of the LOG WRITER.
  histogram fsync_duration;     ///< One synced write.
  counter log_bytes{0};         ///< Bytes given to RocksDB by the LOG WRITER.
  counter entries_committed{0}; ///< Raft entries applied.
  counter events_committed{0};  ///< Events applied.
  histogram commit_duration;    ///< Proposal to applied, in the REPLICA.
  counter actor_restarts{0};    ///< After a crash.
  counter corrupt_records{0};   ///< Records that failed their check.
  counter mended_records{0};    ///< Damaged ones written anew from a peer.
  counter scrubbed_bytes{0};    ///< Looked at by the SCRUBBER.
  counter scrub_passes{0};      ///< All of the node's logs, once through.
  counter damaged_families{0};  ///< Not compacted, for damage.
  counter deliveries{0};        ///< Attempts made.
  counter deliveries_failed{0}; ///< Attempts that did not end in 2xx.
  histogram delivery_duration;  ///< One attempt.
  counter dead_letters{0};      ///< Events handed to a dead letter sink.
  counter undelivered{0};       ///< Events given up without a sink.
  counter events_trimmed{0};    ///< Events hidden by retention.
  counter follower_reads{0};    ///< Events read here, though another leads.
  counter erases{0};            ///< Confirmed here. Each outdates held events.
  counter dedup_loads{0};       ///< Windows that were read from the log.
  counter dedup_checks{0};      ///< Publishes that waited for a look at disk.
  counter index_bytes{0};       ///< Of the lookup index's files.
  counter index_backlog{0};     ///< Events that it has yet to read from logs.
  counter index_damages{0};     ///< Its files that were found damaged.
  counter flawed_messages{0};   ///< That channels have read from engines.
  counter erased_s{0};          ///< When the last complete erasure began.
  counter erasure_due_s{0};     ///< When the next is due; 0: never.
  copy_traffic copies;
  /// The time of each shard that this node leads. Its REPLICA sets it.
  std::array<eventd::storage::log_clock, limits::shards_max> clocks;
  disk_health disk;
  storage_meter storage;
  subscription_table subscriptions;
  /// Of the `spilled_events` of the channels that this node leads.
  std::atomic<uint64_t> spilled_bytes{0};
  /// As shard 0 had it at the start, or in its last snapshot.
  std::atomic<uint64_t> channel_ids_end{0};
  object_stats objects;
  fair_shares dedup_shares{pool(memory_pool::dedup_windows)};
  /// For the reads of events that are due, in each shard. Beyond it, they wait.
  byte_semaphore due_events{uint64_t{2} << 20};
};

} // namespace eventd::actors
