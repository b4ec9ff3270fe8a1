// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "storage/raft/configuration.hpp"
#include "storage/raft/message.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// Collects what the replicas of a shard say about their logs. A value.
class peer_survey {
public:
  /// Adds a survey or a survey answer, which may be this replica's own.
  void add(storage::raft_message said) {
    auto node = storage::node_of(said.peer);
    answers_[node] = std::move(said);
  }

  struct summary {
    storage::log_position newest;  ///< The end of the newest log.
    raft_term term;                ///< The highest.
    std::vector<uint64_t> voters;  ///< According to the newest log.
    std::vector<uint64_t> missing; ///< The voters that have not answered.
    size_t reliable = 0;           ///< The voters that have forgotten nothing.
    bool has_leader = false;
    /// The leader has not answered. It may still commit with forgotten acks.
    bool is_leader_missing = false;

    bool has_majority() const { return 2 * missing.size() < voters.size(); }

    /// Whether `newest` covers every committed entry that still exists. Each
    /// majority has a reliable voter that has answered, or no voter is left.
    bool is_conclusive() const {
      return missing.empty()
             || (2 * reliable >= voters.size() && !is_leader_missing);
    }
  };

  summary sum_up() const {
    summary sum{
      .newest = {}, .term = {}, .voters = newest_voters(), .missing = {}};
    for (auto voter : sum.voters) {
      auto found = answers_.find(storage::node_of(voter));
      if (found == answers_.end()) {
        sum.missing.push_back(voter);
        continue;
      }
      const auto& said = found->second;
      sum.term = std::max(sum.term, said.term);
      sum.has_leader = sum.has_leader || said.candidate != 0;
      if (said.candidate != 0
          && !answers_.contains(storage::node_of(said.candidate)))
        sum.is_leader_missing = true;
      // A node with a new directory is not that voter, and cannot be elected.
      if (said.peer != voter)
        continue;
      sum.newest = std::max(sum.newest, end_of(said));
      sum.reliable += said.flag ? 1 : 0;
    }
    return sum;
  }

  static storage::log_position end_of(const storage::raft_message& said) {
    return {said.index_term, said.index};
  }

private:
  std::vector<uint64_t> newest_voters() const {
    std::vector<uint64_t> voters;
    auto newest = std::ranges::max_element(
      answers_, {}, [](const auto& x) { return end_of(x.second); });
    if (newest == answers_.end() || newest->second.configuration.empty())
      return voters;
    if (auto servers
        = storage::decode_configuration(newest->second.configuration))
      for (const auto& server : *servers)
        if (server.role == storage::raft_server_role::voter)
          voters.push_back(server.id);
    return voters;
  }

  std::map<uint64_t, storage::raft_message> answers_; ///< By node.
};

} // namespace eventd::actors
