// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/features.hpp"
#include "actors/cluster/member_plan.hpp"

/// How fit the nodes are, and what follows from that. Pure values.
namespace eventd::actors {

/// A copy that lacks more entries has not caught up.
inline constexpr uint64_t caught_up_lag_max = 1'000;

/// Each is worse than all of a lower `rank_of` together. The values are on the
/// wire.
enum class fault_kind : uint8_t {
  unproven, ///< It has just started, or a fault has come back recently.
  cordoned,
  clock,
  damage,
  link,
  behind,
  full_disk,
  stalled_disk,
  rolled_back,
  diverged,
  engine,
};
inline constexpr size_t fault_kinds = 11;

/// That is their order above, except that `engine` follows `clock`. A newer
/// version's kinds are the worst.
constexpr size_t rank_of(fault_kind kind) {
  auto place = static_cast<size_t>(
    kind == fault_kind::engine ? fault_kind::clock : kind);
  return std::min(kind > fault_kind::clock ? place + 1 : place, fault_kinds);
}

/// Whether this node reaches an engine that the operator has configured.
struct engine_reach {
  std::string name;         ///< The same on all nodes: "Kafka (flag)".
  uint64_t shards = 0;      ///< Their leaders need it.
  std::string problem = {}; ///< Empty if it has just answered.
};

/// Returns the word that the API and the metrics use.
std::string_view reason_of(fault_kind kind);

/// A set of shards has one bit for each.
inline constexpr uint64_t all_shards = UINT64_MAX;
constexpr uint64_t bit_of(shard_id shard) {
  return uint64_t{1} << shard.value;
}

/// A reason why a node should not lead. It keeps leads away from the node in
/// any case, but costs the node its leads only if it is lasting and not over.
struct node_fault {
  fault_kind kind = {};
  uint64_t shards = 0;
  std::string message = {};
  uint64_t count = 0; ///< Of missing links.
  bool is_lasting = false;
  bool is_over = false; ///< It ended a moment ago, and may come back.
};

/// The recent traffic of the shards that one node leads, in one namespace.
struct namespace_traffic {
  std::string name;
  // In 1 000 s, at the pace of the last interval:
  uint64_t published = 0;
  uint64_t delivered = 0;
  uint64_t failures = 0;
  uint64_t lag = 0; ///< Events and messages that wait.
};

/// A node's memory, uptime and traffic. Only monitoring uses them.
struct node_usage {
  uint64_t memory_bytes = 0;
  uint64_t memory_alarm_bytes = 0; ///< 0 if an older version does not tell.
  bool has_memory_alarm = false;
  uint64_t uptime_ms = 0;
  std::vector<namespace_traffic> traffic = {};
  std::vector<std::string> warnings = {}; ///< About certificates that expire.
};

/// A node sends this to all others every second.
struct node_report {
  int64_t wall_ms = 0;
  std::vector<uint64_t> links = {};   ///< The nodes that it hears and reaches.
  std::vector<uint64_t> commits = {}; ///< By shard: committed, and on its disk.
  uint64_t shards_with_leader = 0;
  std::vector<node_fault> faults = {};
  bool is_starting = false; ///< It does not serve clients yet.
  bool is_stopping = false; ///< It still serves them, for the balancer's sake.
  std::optional<uint64_t> free_bytes = {}; ///< Older versions do not tell.
  int64_t agreed_ms = 0; ///< The cluster's time; 0: it does not know that.
  int64_t election_ms = 0;
  node_usage usage = {};
  std::vector<std::string> engines = {}; ///< Those that have just answered it.
};

void each_field(auto& f, namespace_traffic& x) {
  f("name", x.name);
  f("in", x.published);
  f("out", x.delivered);
  f("failed", x.failures);
  f("lag", x.lag);
}

void each_field(auto& f, node_usage& x) {
  f("memory", x.memory_bytes);
  f("limit", x.memory_alarm_bytes);
  f("alarm", x.has_memory_alarm);
  f("uptime", x.uptime_ms);
  f("traffic", x.traffic);
  f("warning", x.warnings);
}

void each_field(auto& f, node_fault& x) {
  f("kind", x.kind);
  f("shards", x.shards);
  f("message", x.message);
  f("count", x.count);
  f("lasting", x.is_lasting);
  f("over", x.is_over);
}

void each_field(auto& f, node_report& x) {
  f("wall", x.wall_ms);
  f("link", x.links);
  f("commit", x.commits);
  f("led", x.shards_with_leader);
  f("fault", x.faults);
  f("starting", x.is_starting);
  f("stopping", x.is_stopping);
  f("free", x.free_bytes);
  f("agreed", x.agreed_ms);
  f("election", x.election_ms);
  f("usage", x.usage);
  f("engine", x.engines);
}

/// All that one node knows about the fitness of the cluster's nodes.
struct cluster_fitness {
  uint64_t self = 0;
  std::vector<node_view> nodes;
  /// The recent ones by node, including this one. Older versions send none.
  std::map<uint64_t, node_report> reports;

  /// Whether this node and the other one hear each other.
  bool reaches(uint64_t node) const;
  const std::vector<node_fault>& faults_of(uint64_t node) const;
  /// Whether the node has this fault now, in any of these shards.
  bool has(uint64_t node, fault_kind kind, uint64_t shards = all_shards) const;
  /// Tells how bad a new leader the node would be. 0 means that it is fit.
  uint64_t penalty(uint64_t node, shard_id shard) const;
};

struct leader_choice {
  uint64_t server = 0; ///< 0: the lead stays.
  std::string why;     ///< The leader's fault; empty if only to spread leads.
};

/// Chooses who should take over a shard that this node leads. A lead moves to a
/// node with a lower penalty, or to the shard's home if that is fit. All nodes
/// rank each other by the same reports, so a lead cannot go in circles.
/// @param tried a node that has failed to take over, so its equals go first
leader_choice wanted_leader(const shard_status& shard,
                            const cluster_fitness& fitness, uint64_t tried = 0);

/// Whether full disks keep the reachable voters from storing more events.
bool lacks_room(const shard_status& shard, const cluster_fitness& fitness);

/// The free bytes on the disks of the reachable voters.
struct voters_room {
  uint64_t least = UINT64_MAX;
  uint64_t majority = 0; ///< A majority of all voters has at least this much.
};

voters_room room_of_voters(const shard_status& shard,
                           const cluster_fitness& fitness);

/// Whether this node lacks a majority, or another node reaches all the
/// leaders that this one does, and more.
bool is_isolated(const shard_status& first, const cluster_fitness& fitness);

/// A node that stops stays a voter, so the majority is larger than without it.
enum class departure : uint8_t { stop, removal };

/// Returns an empty text if, without the node, each shard keeps a connected
/// majority that has caught up. `shards` is what their leaders say.
std::string why_needed(uint64_t node, const std::vector<shard_status>& shards,
                       const cluster_fitness& fitness,
                       departure how = departure::stop);

/// Returns the reason and the way out if a shard can never elect a leader
/// again, because too many of its voters have lost their data. Otherwise it is
/// empty.
std::string why_majority_is_lost(const std::vector<shard_status>& shards,
                                 const cluster_fitness& fitness);

} // namespace eventd::actors
