// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/budgets/node_memory.hpp"

#include <algorithm>

namespace eventd::actors {

/// At least a quarter of each column stays free for copies, connections and
/// objects. The memtables stop at 32 MiB, because `limits::disk_reserve_bytes`
/// must cover them, and a start after a kill replays them.
constexpr std::array<memory_share, memory_pool_count> memory_shares{{
  {memory_pool::requests, "requests", {24, 64, 256}, true},
  {memory_pool::responses, "responses", {32, 256, 1'024}, true},
  {memory_pool::sessions, "sessions", {48, 256, 1'024}},
  {memory_pool::subscriptions, "subscriptions", {16, 128, 1'024}, true},
  {memory_pool::deliveries, "deliveries", {16, 64, 512}, true},
  {memory_pool::channel_deliveries, "channel_deliveries", {4, 32, 64}, true},
  {memory_pool::delivery_answers, "delivery_answers", {8, 32, 256}},
  {memory_pool::dedup_windows, "dedup_windows", {16, 512, 4'096}},
  {memory_pool::memory_channels, "memory_channels", {32, 1'024, 8'192}},
  {memory_pool::transient_queues, "transient_queues", {40, 1'024, 8'192}, true},
  {memory_pool::taps, "taps", {4, 128, 512}, true},
  {memory_pool::queue_cache, "queue_cache", {4, 32, 256}, true},
  {memory_pool::group_jobs, "group_jobs", {8, 256, 1'024}, true},
  {memory_pool::call_results, "call_results", {8, 128, 1'024}},
  {memory_pool::service_requests, "service_requests", {8, 32, 128}, true},
  {memory_pool::service_calls, "service_calls", {26, 96, 384}},
  {memory_pool::service_answers, "service_answers", {8, 128, 512}, true},
  {memory_pool::sources, "sources", {16, 64, 256}},
  {memory_pool::engine_cache, "engine_cache", {4, 32, 256}, true},
  {memory_pool::filters, "filters", {8, 128, 512}},
  {memory_pool::log_reads, "log_reads", {16, 64, 256}},
  {memory_pool::memtables, "memtables", {16, 32, 32}},
  {memory_pool::block_cache, "block_cache", {4, 8, 256}},
  {memory_pool::tail_cache, "tail_cache", {4, 8, 32}},
  {memory_pool::read_cache, "read_cache", {8, 32, 128}},
  {memory_pool::indexer, "indexer", {2, 32, 256}},
  {memory_pool::parsed_data, "parsed_data", {4, 16, 128}},
}};

size_t share_of(memory_pool pool, uint64_t node_bytes) {
  const auto& sizes = node_sizes_mib;
  const auto& mib = memory_shares[static_cast<size_t>(pool)].mib;
  auto size = std::clamp(node_bytes >> 20, sizes.front(), sizes.back());
  size_t i = size <= sizes[1] ? 0 : 1;
  auto more
    = (mib[i + 1] - mib[i]) * (size - sizes[i]) / (sizes[i + 1] - sizes[i]);
  return (mib[i] + more) << 20;
}

} // namespace eventd::actors
