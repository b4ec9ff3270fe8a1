// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/lead_balancer.hpp"

#include <algorithm>
#include <utility>

#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

/// Between two shards that one node hands over.
constexpr int64_t balance_every_ms = 500;
/// A shard stays for a while where an election has put it.
constexpr int64_t settled_ms = 2'000;
/// The pause after an offer doubles between these.
constexpr int64_t offer_pause_ms_min = 2'000;
constexpr int64_t offer_pause_ms_max = 16'000;

} // namespace

lead_balancer::plan lead_balancer::next(const std::vector<shard_status>& led,
                                        const cluster_fitness& fitness,
                                        bool may_spread, int64_t now_ms) {
  std::erase_if(leads_, [&](const auto& x) {
    return std::ranges::count(led, x.first, &shard_status::shard) == 0;
  });
  plan todo;
  for (const auto& shard : led) {
    auto& own = leads_[shard.shard];
    if (own.term != shard.term)
      own = {shard.term, now_ms};
    auto heir = wanted_leader(shard, fitness, own.offered_to);
    if (heir.server == 0)
      continue;
    todo.has_work = true;
    auto is_time_to_spread = may_spread && now_ms - own.since_ms >= settled_ms
                             && now_ms - last_offer_ms_ >= balance_every_ms;
    auto node = storage::node_of(heir.server);
    auto pause_ms = node == own.offered_to
                      ? own.pause_ms
                      : std::min(own.pause_ms, offer_pause_ms_min);
    if (now_ms < own.offered_ms + pause_ms
        || (heir.why.empty() && !is_time_to_spread))
      continue;
    own.offered_to = node;
    own.offered_ms = last_offer_ms_ = now_ms;
    own.pause_ms
      = std::clamp(2 * own.pause_ms, offer_pause_ms_min, offer_pause_ms_max);
    todo.offers.push_back({shard.shard, std::move(heir)});
  }
  return todo;
}

} // namespace eventd::actors
