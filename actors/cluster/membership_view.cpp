// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <set>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "actors/cluster/membership.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

namespace json = boost::json;

const char* role_name(uint8_t role) {
  switch (static_cast<storage::raft_server_role>(role)) {
  case storage::raft_server_role::standby:
    return "standby";
  case storage::raft_server_role::voter:
    return "voter";
  case storage::raft_server_role::spare:
    return "spare";
  }
  return "unknown";
}

const char* disk_state_name(disk_state x) {
  if (x == disk_state::ok)
    return "ok";
  return x == disk_state::stalled ? "stalled" : "slow";
}

/// Whether its servers are not yet, or no longer, those that stay: a change is
/// not committed, a copy does not vote, or a node has two.
bool is_changing(const shard_status& x) {
  std::set<uint64_t> seen;
  for (const auto& server : x.servers)
    if (!is_voter(server)
        || !seen.insert(storage::node_of(server.server)).second)
      return true;
  return x.changing;
}

/// In any shard: a node that is being removed holds what it still has. Where
/// shard 0's servers are not known everybody passes for a member.
bool is_in(const std::vector<shard_status>& shards, uint64_t node) {
  return shards[0].servers.empty() || has_a_server(node, shards);
}

json::array replicas_of(const shard_status& x) {
  json::array made;
  for (const auto& server : x.servers) {
    auto lag = x.commit > server.match ? x.commit - server.match : 0;
    made.push_back(json::object{
      {"node", storage::node_of(server.server)},
      {"server", std::to_string(server.server)},
      {"role", role_name(server.role)},
      {"match", server.match.value},
      {"lag", lag},
    });
  }
  return made;
}

/// Whether a node's copy of the shard cannot be relied on.
bool is_impaired(uint64_t node, shard_id shard,
                 const cluster_fitness& fitness) {
  return std::ranges::any_of(fitness.faults_of(node), [&](const node_fault& x) {
    return rank_of(x.kind) >= rank_of(fault_kind::damage) && x.is_lasting
           && !x.is_over && (x.shards & bit_of(shard)) != 0;
  });
}

void add_fitness(json::object& row, const node_view& view,
                 const std::vector<shard_status>& shards,
                 const cluster_fitness& fitness) {
  auto node = view.node;
  row["cordoned"] = is_cordoned(node, servers_of(shards[0]));
  auto is_member = row["member"].as_bool();
  json::array faults;
  for (const auto& x : fitness.faults_of(node)) {
    if (!is_member || !x.is_lasting || x.kind == fault_kind::cordoned)
      continue;
    auto has_ended = x.is_over && x.kind != fault_kind::unproven;
    faults.push_back(json::object{
      {"reason", std::string{reason_of(x.kind)}},
      {"message", x.message + (has_ended ? " (this has just ended)" : "")}});
  }
  // Its reports do not arrive, so it cannot name this fault itself.
  if (is_member && view.has_stalled && !fitness.reports.contains(node)
      && !fitness.has(fitness.self, fault_kind::link))
    faults.push_back(json::object{
      {"reason", std::string{reason_of(fault_kind::link)}},
      {"message", "it has no link to node " + std::to_string(fitness.self)
                    + std::string{stall_advice}}});
  if (auto report = fitness.reports.find(node);
      report != fitness.reports.end() && report->second.election_ms != 0)
    row["electionTimeoutMs"] = report->second.election_ms;
  if (auto report = fitness.reports.find(node);
      report != fitness.reports.end())
    if (const auto& all = report->second.usage.warnings; !all.empty())
      row["warnings"] = json::array(all.begin(), all.end());
  row["unfit"] = std::move(faults);
  auto why = is_member ? why_needed(node, shards, fitness) : "";
  row["safeToStop"] = why.empty();
  if (!why.empty())
    row["neededBecause"] = why;
}

json::object shard_row(uint32_t shard, const shard_status& x,
                       const cluster_fitness& fitness) {
  // A node that came back with a new directory is not the server it was.
  auto all_work = std::ranges::all_of(x.servers, [&](const server_status& y) {
    return std::ranges::any_of(fitness.nodes, [&](const node_view& node) {
      return node.server == y.server && node.connected
             && node.disk != disk_state::stalled
             && !is_impaired(node.node, shard_id{shard}, fitness);
    });
  });
  auto leader = storage::node_of(x.leader);
  return {
    {"shard", shard},
    {"leader", leader},
    {"term", x.term.value},
    {"commit", x.commit.value},
    {"health", leader == 0      ? "no leader"
               : !all_work      ? "degraded"
               : is_changing(x) ? "changing"
                                : "ok"},
    {"replicas", replicas_of(x)},
  };
}

} // namespace

cluster_view membership_state::render(const std::vector<shard_status>& shards,
                                      std::optional<bool> changed) const {
  auto fitness = self_check_.fitness(wiring_.nodes());
  json::array nodes;
  for (const auto& x : fitness.nodes) {
    uint64_t leads = 0;
    for (uint32_t i = 0; i < wiring_.map->shards(); ++i)
      leads += wiring_.map->owner(shard_id{i}) == x.node ? 1 : 0;
    nodes.push_back(json::object{
      {"id", x.node},
      {"address", x.address},
      {"server", std::to_string(x.server)},
      {"self", x.node == wiring_.map->self()},
      {"member",
       is_in(shards, x.node)
         && !(place_ != belonging::member && x.node == wiring_.map->self())},
      {"connected", x.connected},
      {"version", x.version},
      {"protocol", x.protocol},
      {"leads", leads},
      {"disk", disk_state_name(x.disk)},
    });
    add_fitness(nodes.back().get_object(), x, shards, fitness);
    if (x.disk == disk_state::stalled)
      nodes.back().get_object()["waitsFor"] = "the disk is stalled";
    if (x.node == wiring_.map->self() && !lost_majority_.empty())
      nodes.back().get_object()["waitsFor"] = lost_majority_;
    else if (x.node == wiring_.map->self() && wiring_.waits_for)
      if (auto why = wiring_.waits_for(); !why.empty())
        nodes.back().get_object()["waitsFor"] = why;
  }
  json::array rows;
  for (uint32_t i = 0; i < shards.size(); ++i)
    rows.push_back(shard_row(i, shards[i], fitness));
  json::object made{
    {"clusterId", wiring_.cluster_id},
    {"self", wiring_.map->self()},
    {"nodes", std::move(nodes)},
    {"shards", std::move(rows)},
  };
  if (changed)
    made["changed"] = *changed;
  return {std::move(made)};
}

} // namespace eventd::actors
