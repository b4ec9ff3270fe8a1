// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/cluster/fitness.hpp"

namespace eventd::actors {

/// Ends the message of a `link` fault if a connection has stalled.
inline constexpr std::string_view stall_advice
  = ": small packets pass but large ones are lost, so check the MTU";

/// A node's own state at the time of one check.
struct node_facts {
  int64_t wall_ms = 0;
  int64_t steady_ms = 0;
  std::vector<node_view> nodes;
  std::vector<uint64_t> commits; ///< By shard.
  std::vector<uint64_t> copied;  ///< By shard: how far a snapshot has come.
  uint64_t shards_with_leader = 0;
  uint64_t damaged_shards = 0;
  uint64_t free_bytes = UINT64_MAX;
  bool is_disk_full = false;
  bool is_cordoned = false;
  bool is_serving = true;
  bool is_stopping = false;
  uint64_t rolled_back_shards = 0;
  bool has_diverged = false;
  bool knows_time = true;
  int64_t election_ms = 0;
  node_usage usage = {};
  std::vector<engine_reach> engines = {};
};

/// Finds a node's own faults, by comparing it with the reports of the others.
/// It counts checks instead of time, so a node that has paused does not blame
/// others for the silence.
class self_check {
public:
  static constexpr int64_t interval_ms = 1'000;

  self_check() = default;
  explicit self_check(uint64_t self) { fitness_.self = self; }

  void hear(uint64_t node, node_report report, int64_t steady_ms);

  /// Returns this node's next report. Call it once in each interval.
  const node_report& check(const node_facts& facts);

  /// Returns the newest reports, with the nodes as they are now.
  cluster_fitness fitness(std::vector<node_view> nodes) const;

private:
  struct peer {
    int silent_checks = 0;
    int64_t epoch_ms = 0; ///< Its wall clock minus our steady one.
  };
  struct fault_history {
    node_fault last;
    int level = 0; ///< Rises while the fault is there, and falls more slowly.
  };

  void forget_silent_peers();
  std::vector<node_fault> find_faults(const node_facts& facts);
  node_fault find_clock_skew(const node_facts& facts);
  node_fault find_missing_links();
  node_fault find_missing_engines(const node_facts& facts) const;
  node_fault find_lag(const node_facts& facts);
  /// Returns the fault as it is reported; without shards if it is not.
  node_fault follow(node_fault seen);
  node_fault probation();

  cluster_fitness fitness_;
  std::map<uint64_t, peer> peers_;
  /// The highest commits of the others at the last few checks, oldest first.
  std::deque<std::vector<uint64_t>> commits_of_others_;
  /// By node: for how many checks only other nodes have reached it.
  std::map<uint64_t, int64_t> unlinked_checks_;
  std::array<fault_history, fault_kinds> histories_;
  /// The wall clock minus the steady one, when most nodes last agreed with it.
  std::optional<int64_t> confirmed_epoch_ms_;
  bool has_served_ = false;
  int64_t checks_ = 0;
  int64_t last_faulty_check_ = INT32_MIN;
  int64_t probation_checks_ = 0;
};

} // namespace eventd::actors
