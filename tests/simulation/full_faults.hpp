// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/simulation/full_cluster.hpp"

namespace eventd::tests {

enum class mishap : uint8_t {
  crash,
  cut,
  handover,
  hanging_disk,
  one_way_cut,
  pause,
  wrong_clock,
  election_timeout,
  full_disk,
  rollback,
  wipe,
  member_change,
};

/// The cluster and the kinds of fault of one run.
struct fault_plan {
  size_t founders = full_nodes;
  size_t spares = 0;
  int64_t bytes_per_ms = 0;
  /// A kind that is listed twice happens twice as often.
  std::vector<mishap> kinds;

  /// Three nodes with crashes, cuts, handovers and hanging disks.
  static fault_plan basic();
  /// Any combination. Each seed leaves some kinds out, because one fault often
  /// repairs or hides the harm of another.
  static fault_plan mixed(uint64_t seed);

  bool has(mishap kind) const;
};

/// Injects faults that a cluster can survive, and plays its careless operator.
/// Each fault ends by itself.
class full_faults {
public:
  full_faults(full_cluster& cluster, fault_plan plan);

  void inject();
  /// From now on, the operator adds each node that is not a member.
  void wind_down();
  /// Returns an empty string once all nodes vote in all shards.
  std::string debt() const;

private:
  using log_ends = std::array<raft_index, full_shards>;

  void inject(mishap kind, size_t i);
  size_t other_than(size_t i);
  void crash(size_t i, int64_t ms);
  void start(size_t i);
  void cut(size_t i, bool is_one_way);
  void skew_clock(size_t i);
  void fill_disk(size_t i);
  void hand_over_unseen(size_t i, uint32_t shard);
  void aim_at_snapshots();

  log_ends ends_of(size_t i) const;
  std::set<size_t> voters() const;
  bool may_lose_data(size_t i) const;
  void wipe(size_t i);
  void snapshot(size_t i);
  void await_witness(size_t i, const log_ends& old, int64_t synced_ms,
                     int tries);
  void start_together(size_t i, int64_t after_ms);
  void roll_back(size_t i, size_t witness);
  void await_recovery(size_t i, const log_ends& lost);

  bool is_outside(size_t i) const;
  void add(size_t i, int64_t start_ms);
  void remove(size_t i);

  full_cluster& cluster_;
  fault_plan plan_;
  std::set<size_t> spared_; ///< A rolled-back node and its witness.
  std::set<size_t> kept_down_;
  std::set<size_t> joining_; ///< They have got an empty disk for an add.
  size_t open_removals_ = 0; ///< They may still take effect.
  bool is_rolling_back_ = false;
  bool is_active_ = false;
};

} // namespace eventd::tests
