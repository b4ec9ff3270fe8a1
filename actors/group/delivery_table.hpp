// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <set>

#include "actors/group/job_dispatcher.hpp"

namespace eventd::actors {

/// The deliveries to a group. Each attempt of a SUBSCRIPTION or SOURCE becomes
/// a job.
class delivery_table {
public:
  delivery_table(group_world& world, job_dispatcher& jobs)
    : world_(world), jobs_(jobs) {}

  void deliver(delivery_request x, answer_to_group<delivery_outcome> reply);

  void room(const group_verb::room& x, group_reply reply);

  /// Answers the `room` requests for which a member has room now.
  void flush();

  void tick();

  /// Fails all `room` requests.
  void close(const failure& why);

private:
  using event_key
    = std::pair<std::string, log_offset>; ///< With a subscription's name.

  struct kept_rank {
    job_id rank = 0;
    int64_t until_ms = 0;
    /// Since when no member has taken events with this name.
    std::optional<int64_t> unwanted_ms = {};
  };

  /// The events of one subscription.
  struct open_events {
    size_t all = 0;
    size_t waiting = 0;
  };

  struct room_request {
    bool has_own_window = false;
    bool is_throttled = false;
    int64_t until_ms = 0;
    group_reply reply;
  };

  /// The newest leader of a shard, and what its subscriptions have sent.
  struct sender {
    raft_term term{1}; ///< A deposed leader that knows it sends 0.
    std::set<job_id> jobs;
  };

  void add(job_order order, sender* from, kept_rank turn,
           answer_to_group<delivery_outcome> reply);

  group_world& world_;
  job_dispatcher& jobs_;
  std::map<shard_id, sender> senders_;
  /// Events that went back to their SUBSCRIPTION. If they come again soon, they
  /// keep their position in the queue.
  std::map<event_key, kept_rank> ranks_;
  // By the name of the subscription:
  std::map<std::string, open_events> open_;
  std::map<std::string, room_request> rooms_;
};

} // namespace eventd::actors
