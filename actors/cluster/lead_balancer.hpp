// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "actors/cluster/fitness.hpp"

namespace eventd::actors {

/// Decides when this node offers its leads to their `wanted_leader`. A handover
/// pauses the shard, so only an unfit node hurries.
class lead_balancer {
public:
  struct offer {
    shard_id shard;
    leader_choice heir;
  };
  struct plan {
    std::vector<offer> offers; ///< To be made now.
    bool has_work = false;     ///< A lead should move, now or later.
  };

  /// @param led the shards that this node leads and serves
  /// @param may_spread whether a lead may move only to even out the load
  plan next(const std::vector<shard_status>& led,
            const cluster_fitness& fitness, bool may_spread, int64_t now_ms);

private:
  struct lead {
    raft_term term;
    int64_t since_ms = 0;
    uint64_t offered_to = 0; ///< A node.
    int64_t offered_ms = 0;
    int64_t pause_ms = 0;
  };

  std::map<shard_id, lead> leads_;
  int64_t last_offer_ms_ = 0;
};

} // namespace eventd::actors
