// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "actors/base/budgets/byte_budget.hpp"

namespace eventd::actors {

/// The uses of a node's memory. docs/reference/limits.md describes them.
enum class memory_pool : uint8_t {
  requests,
  responses,
  sessions,
  subscriptions,
  deliveries,
  channel_deliveries,
  delivery_answers,
  dedup_windows,
  memory_channels,
  transient_queues,
  taps,
  queue_cache,
  group_jobs,
  call_results,
  service_requests,
  service_calls,
  service_answers,
  sources,
  engine_cache,
  // The rest only give a size to a part that does its own counting.
  filters,
  log_reads,
  memtables,
  block_cache,
  tail_cache,
  read_cache,
  indexer,
  parsed_data,
};

/// The node sizes for which `memory_shares` has a column. Between two of them,
/// a share grows linearly. Beyond the first and the last, it stays the same.
inline constexpr std::array<uint64_t, 3> node_sizes_mib{512, 6'144, 49'152};
inline constexpr uint64_t small_node_bytes = node_sizes_mib[0] << 20;
inline constexpr uint64_t medium_node_bytes = node_sizes_mib[1] << 20;

struct memory_share {
  memory_pool pool;
  std::string_view name;
  std::array<uint64_t, node_sizes_mib.size()> mib;
  bool shrinks = false; ///< To a quarter, under memory pressure.
};

inline constexpr size_t memory_pool_count
  = static_cast<size_t>(memory_pool::parsed_data) + 1;

/// In the order of `memory_pool`.
extern const std::array<memory_share, memory_pool_count> memory_shares;

/// Returns the bytes of a pool on a node with so much memory.
size_t share_of(memory_pool pool, uint64_t node_bytes = medium_node_bytes);

/// The memory of one node, divided into pools (decision 67). Threads: any.
class node_memory {
public:
  explicit node_memory(uint64_t bytes_max = medium_node_bytes)
    : bytes_max_(bytes_max) {
    size_pools();
  }

  uint64_t bytes_max() const { return bytes_max_; }
  bool is_under_pressure() const { return is_under_pressure_; }
  uint64_t heap_bytes() const { return heap_bytes_; }
  /// A larger heap starts the pressure.
  uint64_t pressure_bytes() const { return bytes_max_ / 10 * 7; }

  byte_budget& operator[](memory_pool pool) {
    return pools_[static_cast<size_t>(pool)];
  }

  /// Takes the measured size of the heap, which includes all that no pool
  /// counts. Pressure begins above 70 % of the node's memory, and ends at 60 %.
  /// Only one thread may call it.
  void observe(uint64_t heap_bytes) {
    heap_bytes_ = heap_bytes;
    auto is_high = heap_bytes > (is_under_pressure_ ? bytes_max_ / 10 * 6
                                                    : pressure_bytes());
    if (is_under_pressure_.exchange(is_high) != is_high)
      size_pools();
  }

private:
  void size_pools() {
    for (const auto& share : memory_shares)
      (*this)[share.pool].set_bytes_max(
        share_of(share.pool, bytes_max_)
        / (share.shrinks && is_under_pressure_ ? 4 : 1));
  }

  const uint64_t bytes_max_;
  std::atomic<uint64_t> heap_bytes_{0};
  std::atomic<bool> is_under_pressure_{false};
  std::array<byte_budget, memory_pool_count> pools_;
};

using memory_ptr = std::shared_ptr<node_memory>;

} // namespace eventd::actors
