// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>

#include "actors/extensions/workload/instance_pool.hpp"
#include "actors/kind/workloads/traffic.hpp"

namespace eventd::actors {

/// The pools of one workload, by the number of their revision.
using pool_map = std::map<uint64_t, instance_pool>;

/// Keeps a workload's capacity while it changes. A pool that gains traffic
/// grows to the size that the load needs. Until then, the pools that have lost
/// traffic help it. Pure. Threads: one.
class handover {
public:
  /// Call it after each change of the pools or the table.
  /// @returns whether the pools need another `next`
  bool follow(pool_map& pools, const traffic_table& table, moment now);

  /// Returns the pool that takes a request in the share of `owner`.
  instance_pool& taker(pool_map& pools, instance_pool& owner) const;

  bool is_helper(uint64_t number) const { return helpers_.contains(number); }

private:
  size_t peak_load(const pool_map& pools, moment now);
  bool find_helpers(const pool_map& pools, const traffic_table& table);
  instance_pool* donor_for(pool_map& pools, instance_pool& needy) const;
  bool make_room(pool_map& pools, moment now);

  std::set<uint64_t> helpers_; ///< Each has a ready instance.
  int64_t period_ = 0;
  size_t peak_ = 0;      ///< The most requests at a time in this period.
  size_t last_peak_ = 0; ///< The same in the period before.
  /// By revision: how many new instances must be ready before the next old one
  /// makes room.
  std::map<uint64_t, size_t> owed_;
};

} // namespace eventd::actors
