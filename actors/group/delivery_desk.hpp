// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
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

  /// As `group_verb` describes it.
  void room(const group_request& x, group_reply reply);

  /// Answers those that wait for room, if there is any.
  void flush();

  void tick();

  /// Fails those that wait for room.
  void close(const failure& why);

private:
  using event_key = std::pair<std::string, log_offset>; ///< Of a subscription.

  struct kept_rank {
    job_id rank = 0;
    int64_t until_ms = 0;
    /// Since when there are members, but none that takes its name.
    std::optional<int64_t> unwanted_ms = {};
  };

  /// The events of one subscription.
  struct open_events {
    size_t all = 0;
    size_t waiting = 0;
  };

  struct room_request {
    bool has_own_window = false;
    int64_t until_ms = 0;
    group_reply reply;
  };

  /// The newest leader of a shard, and what its subscriptions have sent.
  struct sender {
    raft_term term{1}; ///< One that knows that it was deposed sends 0.
    std::set<job_id> jobs;
  };

  void add(job_order order, sender* from, kept_rank turn,
           answer_to_group<delivery_outcome> reply);

  group_world& world_;
  job_desk& jobs_;
  std::map<shard_id, sender> senders_;
  /// Events that went back. If they come again soon, they keep their turn.
  std::map<event_key, kept_rank> ranks_;
  // By the name of the subscription:
  std::map<std::string, open_events> open_;
  std::map<std::string, room_request> rooms_;
};

} // namespace eventd::actors
