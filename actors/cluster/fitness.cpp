// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/fitness.hpp"

#include <algorithm>
#include <array>

#include "storage/model/limits.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

namespace {

static_assert(limits::shards_max <= 64, "a set of shards is one number");

/// Each kind has four bits of a penalty.
uint64_t weight_of(const node_fault& fault, shard_id shard) {
  if ((fault.shards & bit_of(shard)) == 0)
    return 0;
  return std::clamp<uint64_t>(fault.count, 1, 15) << (4 * rank_of(fault.kind));
}

std::vector<uint64_t> voting_nodes(const shard_status& shard) {
  std::vector<uint64_t> nodes;
  for (const auto& server : shard.servers)
    if (is_voter(server))
      nodes.push_back(storage::node_of(server.server));
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

/// Returns the voters in the order in which the shard prefers them. The shards
/// of one node have different second choices, so its leads spread out.
std::vector<uint64_t> turns_of(const shard_status& shard) {
  auto nodes = voting_nodes(shard);
  auto size = std::ssize(nodes);
  auto number = static_cast<ptrdiff_t>(shard.shard.value);
  if (size > 1) {
    std::rotate(nodes.begin(), nodes.begin() + number % size, nodes.end());
    auto others = nodes.begin() + 1;
    std::rotate(others, others + number / size % (size - 1), nodes.end());
  }
  return nodes;
}

bool reports_that(uint64_t node, bool node_report::* flag,
                  const cluster_fitness& fitness) {
  auto found = fitness.reports.find(node);
  return found != fitness.reports.end() && found->second.*flag;
}

/// Returns the node's voter if it is up to date and can go on, or else why not.
result<uint64_t> working_voter(uint64_t node, const shard_status& shard,
                               const cluster_fitness& fitness) {
  auto no = [](const char* why) { return failure{ec::not_ready, why}; };
  if (!fitness.reaches(node))
    return no("is away");
  const auto& view = *std::ranges::find(fitness.nodes, node, &node_view::node);
  if (view.leaving || reports_that(node, &node_report::is_stopping, fitness))
    return no("is stopping");
  if (view.disk == disk_state::stalled)
    return no("has a stalled disk");
  if (fitness.has(node, fault_kind::diverged))
    return no("has diverged");
  auto copy
    = std::ranges::find(shard.servers, view.server, &server_status::server);
  if (copy == shard.servers.end() || !is_voter(*copy) || copy->match.value == 0
      || copy->match + caught_up_lag_max < shard.last
      || fitness.has(node, fault_kind::rolled_back, bit_of(shard.shard))
      || fitness.has(node, fault_kind::behind, bit_of(shard.shard)))
    return no("has not caught up");
  return copy->server;
}

bool costs_the_lead(const node_fault& fault) {
  // For a stalled disk, the REPLICA first measures the others: see disk_trial.
  return fault.is_lasting && !fault.is_over
         && fault.kind != fault_kind::stalled_disk;
}

/// Returns why `node` could not stand in for `stopped`, or an empty text.
std::string why_no_substitute(uint64_t node, uint64_t stopped,
                              const shard_status& shard,
                              const cluster_fitness& fitness) {
  if (auto voter = working_voter(node, shard, fitness); !voter)
    return voter.error().detail;
  if (reports_that(node, &node_report::is_starting, fitness))
    return "is starting";
  // If all disks are full, the operator must be able to replace them.
  if (fitness.has(node, fault_kind::full_disk)
      && !fitness.has(stopped, fault_kind::full_disk))
    return "has a full disk";
  auto shards = bit_of(shard.shard);
  if (fitness.has(node, fault_kind::damage, shards)
      && !fitness.has(stopped, fault_kind::damage, shards))
    return "has a damaged replica";
  return {};
}

/// Returns how many of the nodes the best linked one reaches, with itself.
size_t most_linked(const std::vector<uint64_t>& nodes,
                   const cluster_fitness& fitness) {
  size_t most = 0;
  for (auto node : nodes) {
    auto report = fitness.reports.find(node);
    most = std::max<size_t>(
      most, std::ranges::count_if(nodes, [&](auto other) {
        return other == node || report == fitness.reports.end()
               || std::ranges::count(report->second.links, other) > 0;
      }));
  }
  return most;
}

} // namespace

std::string_view reason_of(fault_kind kind) {
  constexpr std::array<std::string_view, fault_kinds + 1> words{
    "unproven",    "cordoned", "clock",     "damaged",
    "link",        "behind",   "disk-full", "disk-stalled",
    "rolled-back", "diverged", "engine",    "unknown"};
  return words[std::min(static_cast<size_t>(kind), fault_kinds)];
}

bool cluster_fitness::reaches(uint64_t node) const {
  auto own = std::ranges::find(nodes, self, &node_view::node);
  auto other = std::ranges::find(nodes, node, &node_view::node);
  if (own == nodes.end() || other == nodes.end() || !other->connected)
    return false;
  return node == self || reports.contains(node)
         || std::min(own->protocol, other->protocol) < feature::health_reports;
}

const std::vector<node_fault>& cluster_fitness::faults_of(uint64_t node) const {
  static const std::vector<node_fault> none;
  auto found = reports.find(node);
  return found == reports.end() ? none : found->second.faults;
}

bool cluster_fitness::has(uint64_t node, fault_kind kind,
                          uint64_t shards) const {
  return std::ranges::any_of(faults_of(node), [&](const node_fault& x) {
    return x.kind == kind && !x.is_over && (x.shards & shards) != 0;
  });
}

uint64_t cluster_fitness::penalty(uint64_t node, shard_id shard) const {
  uint64_t sum = 0;
  for (const auto& fault : faults_of(node))
    sum += weight_of(fault, shard);
  return sum;
}

leader_choice wanted_leader(const shard_status& shard,
                            const cluster_fitness& fitness, uint64_t tried) {
  // If most disks are full, a node with room could commit no event either.
  auto ignores_room = fitness.has(fitness.self, fault_kind::full_disk)
                      && lacks_room(shard, fitness);
  auto weigh = [&](const node_fault& fault) {
    return ignores_room && fault.kind == fault_kind::full_disk
             ? 0
             : weight_of(fault, shard.shard);
  };
  leader_choice choice;
  uint64_t lowest = 0;
  for (const auto& fault : fitness.faults_of(fitness.self))
    if (auto weight = weigh(fault); weight > 0 && costs_the_lead(fault)) {
      lowest += weight;
      choice.why += (choice.why.empty() ? "" : "; ") + fault.message;
    }
  auto turns = turns_of(shard);
  auto candidates = turns;
  if (std::erase(candidates, tried) > 0)
    candidates.push_back(tried);
  for (auto node : candidates) {
    // A node that sends no reports would give the lead straight back.
    if (node == fitness.self || !fitness.reports.contains(node)
        || fitness.has(node, fault_kind::unproven))
      continue;
    uint64_t penalty = 0;
    for (const auto& fault : fitness.faults_of(node))
      penalty += weigh(fault);
    if (penalty >= lowest)
      continue;
    if (auto voter = working_voter(node, shard, fitness)) {
      lowest = penalty;
      choice.server = *voter;
    }
  }
  if (choice.server != 0)
    return choice;
  auto home = std::ranges::find_if(turns, [&](uint64_t node) {
    return !fitness.has(node, fault_kind::cordoned);
  });
  if (home == turns.end() || *home == fitness.self
      || fitness.penalty(*home, shard.shard) > 0
      || !is_quickly_elected(*home, fitness.nodes))
    return {};
  auto voter = working_voter(*home, shard, fitness);
  return {voter ? *voter : 0, {}};
}

bool lacks_room(const shard_status& shard, const cluster_fitness& fitness) {
  auto voters = voting_nodes(shard);
  size_t full = 0;
  size_t with_room = 0;
  for (auto node : voters)
    if (fitness.reaches(node))
      ++(fitness.has(node, fault_kind::full_disk) ? full : with_room);
  return full > 0 && 2 * with_room <= voters.size();
}

voters_room room_of_voters(const shard_status& shard,
                           const cluster_fitness& fitness) {
  auto voters = voting_nodes(shard);
  std::vector<uint64_t> free;
  for (auto node : voters) {
    if (!fitness.reaches(node))
      continue;
    auto guess = fitness.has(node, fault_kind::full_disk) ? 0 : UINT64_MAX;
    auto report = fitness.reports.find(node);
    free.push_back(report == fitness.reports.end()
                     ? guess
                     : report->second.free_bytes.value_or(guess));
  }
  if (free.empty())
    return {};
  std::ranges::sort(free, std::greater{});
  auto needed = voters.size() / 2;
  return {free.back(), needed < free.size() ? free[needed] : 0};
}

bool is_isolated(const shard_status& first, const cluster_fitness& fitness) {
  auto own = fitness.reports.at(fitness.self).shards_with_leader;
  auto voters = voting_nodes(first);
  auto reached = std::ranges::count_if(
    voters, [&](uint64_t node) { return fitness.reaches(node); });
  // A node can serve with few links, if they go to the leaders.
  return (own == 0 && 2 * reached <= std::ssize(voters))
         || std::ranges::any_of(fitness.reports, [own](const auto& x) {
              auto theirs = x.second.shards_with_leader;
              return theirs != own && (theirs & own) == own;
            });
}

std::string why_needed(uint64_t node, const std::vector<shard_status>& shards,
                       const cluster_fitness& fitness, departure how) {
  for (size_t i = 0; i < shards.size(); ++i) {
    const auto& shard = shards[i];
    auto label = "shard " + std::to_string(i);
    if (!shard.ready)
      return label + " has no leader that answers this node";
    auto voters = voting_nodes(shard);
    if (how == departure::removal && std::erase(voters, node) == 0)
      continue;
    if (shard.changing)
      return "the nodes of " + label + " are being changed";
    // A shard loses nothing with a dead voter, even if the others' disks are
    // full.
    auto is_dead = how == departure::removal && !fitness.reaches(node);
    std::vector<uint64_t> left;
    std::string reasons;
    for (auto other : voters) {
      if (other == node)
        continue;
      if (auto why = why_no_substitute(other, node, shard, fitness);
          why.empty() || (is_dead && working_voter(other, shard, fitness)))
        left.push_back(other);
      else
        reasons += "; node " + std::to_string(other) + ' ' + why;
    }
    if (reasons.empty())
      reasons = "; it has fewer than three voters";
    if (2 * left.size() <= voters.size())
      return label.append(" would lose its majority").append(reasons);
    if (2 * most_linked(left, fitness) <= voters.size())
      return "the other nodes lack links to each other";
  }
  return {};
}

std::string why_majority_is_lost(const std::vector<shard_status>& shards,
                                 const cluster_fitness& fitness) {
  for (const auto& shard : shards) {
    size_t lost = 0;
    std::string names;
    for (const auto& voter : shard.servers) {
      auto node = storage::node_of(voter.server);
      auto view = std::ranges::find(fitness.nodes, node, &node_view::node);
      if (is_voter(voter) && fitness.reaches(node)
          && (view->server != voter.server
              || (node != fitness.self
                  && fitness.has(node, fault_kind::diverged))))
        names += (lost++ > 0 ? " and node " : "node ") + std::to_string(node);
    }
    if (shard.leader == 0 && lost > 0 && 2 * lost >= voting_nodes(shard).size())
      return "shard " + std::to_string(shard.shard.value)
             + " has lost its majority with the data of " + names
             + ". Unless you still have that data, run 'eventctl backup "
               "--without-majority FILE' against node "
             + std::to_string(fitness.self)
             + ", and restore the cluster from that file";
  }
  return {};
}

} // namespace eventd::actors
