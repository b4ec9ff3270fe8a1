// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>

#include "actors/group/job_desk.hpp"

namespace eventd::actors {

/// The deliveries of a group: each attempt of a SUBSCRIPTION or SOURCE is a
/// job.
class delivery_desk {
public:
  delivery_desk(group_world& world, job_desk& jobs)
    : world_(world), jobs_(jobs) {}

  void deliver(delivery_request x, answer_to_group<delivery_outcome> reply);
  void tick();

private:
  using event_key = std::pair<std::string, log_offset>; ///< Of a subscription.

  struct kept_rank {
    job_id rank = 0;
    int64_t until_ms = 0;
  };

  /// The newest leader of a shard, and what its subscriptions have sent.
  struct sender {
    raft_term term{1}; ///< One that knows that it was deposed sends 0.
    std::set<job_id> jobs;
  };

  group_world& world_;
  job_desk& jobs_;
  std::map<shard_id, sender> senders_;
  /// Events that went back. If they come again soon, they keep their turn.
  std::map<event_key, kept_rank> ranks_;
};

} // namespace eventd::actors
