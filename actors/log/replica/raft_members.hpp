// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <tuple>
#include <vector>

#include "actors/cluster/fitness.hpp"
#include "actors/log/replica/read_lease.hpp"
#include "actors/log/replica/replica.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// What a replica knows of the servers of its group: how much of the log each
/// has, and whether it can be reached. It changes nothing.
class raft_members {
public:
  raft_members(const replica_wiring& wiring, const storage::raft_driver& driver)
    : wiring_(wiring), driver_(driver) {}

  const std::vector<storage::raft_server>& servers() const {
    auto at = driver_.configuration_index();
    if (servers_at_ != at) {
      auto xs = storage::decode_configuration(driver_.configuration());
      servers_ = xs ? std::move(*xs) : std::vector<storage::raft_server>{};
      servers_at_ = at;
    }
    return servers_;
  }

  bool is_alone() const { return servers().size() <= 1; }

  /// Keeps the Raft start below what a live voter still needs, within a bound.
  raft_index held_back(raft_index target, bool is_disk_full) const {
    if (is_alone() || driver_.role() != storage::raft_role::leader)
      return target;
    // On a full disk, a voter that lags too far gets a snapshot instead.
    auto distance
      = is_disk_full ? limits::shard_newest_entries : wiring_.start_distance;
    for (const auto& server : servers()) {
      if (server.id == wiring_.server)
        continue;
      auto match = driver_.match_of(server.id);
      if (match < target && target - match <= distance)
        target = match;
    }
    return target;
  }

  /// Whether the server lags so little that it can vote without causing delays.
  /// It must know that it belongs to the group, or else it votes for nobody.
  bool is_up_to_date(uint64_t server) const {
    auto match = driver_.match_of(server);
    return match.value != 0 && match >= driver_.configuration_index()
           && driver_.last() - match <= caught_up_lag_max;
  }

  /// Whether the server may take over in a handover. If not, it still votes,
  /// and stands for election when nobody leads, because it may be the only one
  /// that has all entries.
  bool may_lead(uint64_t server, bool is_stalled_here) const {
    if (wiring_.outlet == nullptr)
      return true;
    auto node = storage::node_of(server);
    if (wiring_.outlet->is_leaving(node))
      return false;
    if (server == wiring_.server)
      return !is_stalled_here;
    return wiring_.outlet->connected(node)
           && wiring_.outlet->disk_delay_ms(node) < disk_health::stall_ms;
  }

  /// Returns the healthiest voter that may lead, or 0. Among equals, it picks
  /// the one with most of the log.
  /// @param unasked if set, skips voters that were asked and have not answered
  uint64_t best_heir(const read_lease* unasked = nullptr) const {
    auto fitness = wiring_.map ? wiring_.map->fitness() : nullptr;
    auto cost = [&](uint64_t server) {
      auto lag = driver_.last() - driver_.match_of(server);
      auto node = storage::node_of(server);
      return std::tuple{lag > caught_up_lag_max,
                        fitness ? fitness->penalty(node, wiring_.shard) : 0,
                        lag};
    };
    uint64_t best = 0;
    for (const auto& server : servers())
      if (server.id != wiring_.server && is_voter(server)
          && may_lead(server.id, /*is_stalled_here=*/false)
          && !(unasked && unasked->waits_for(server.id))
          && (best == 0 || cost(server.id) < cost(best)))
        best = server.id;
    return best;
  }

  /// Returns the delay of the slowest disk in the fastest majority that this
  /// node can reach, or 0 if it reaches none.
  int64_t majority_delay_ms() const {
    std::vector<int64_t> delays;
    for (const auto& x : servers())
      if (is_voter(x) && (x.id == wiring_.server || is_connected(x.id)))
        delays.push_back(wiring_.outlet->disk_delay_ms(storage::node_of(x.id)));
    std::ranges::sort(delays);
    return voters() / 2 < delays.size() ? delays[voters() / 2] : 0;
  }

  /// Returns the newest entry that a majority of the voters has without this
  /// one. If fewer are connected, those decide. The rest may be healthy: a node
  /// that has restarted cannot connect until this one has stored its hello.
  raft_index stored_by_others() const {
    std::vector<raft_index> stored;
    for (const auto& x : servers())
      if (is_voter(x) && x.id != wiring_.server && is_connected(x.id))
        stored.push_back(driver_.match_of(x.id));
    if (stored.empty())
      return {};
    std::sort(stored.begin(), stored.end(), std::greater<>{});
    return stored[std::min(voters() / 2, stored.size() - 1)];
  }

private:
  static bool is_voter(const storage::raft_server& x) {
    return x.role == storage::raft_server_role::voter;
  }
  size_t voters() const { return std::ranges::count_if(servers(), is_voter); }
  bool is_connected(uint64_t server) const {
    return wiring_.outlet->connected(storage::node_of(server));
  }

  const replica_wiring& wiring_;
  const storage::raft_driver& driver_;
  mutable std::vector<storage::raft_server> servers_;
  mutable std::optional<raft_index> servers_at_; ///< Entry they are from.
};

} // namespace eventd::actors
