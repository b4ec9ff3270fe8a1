// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/workload/handover.hpp"

#include <algorithm>

namespace eventd::actors {

namespace {

/// The load is the peak of the last one or two such periods, so that a pause
/// between requests does not end a handover.
constexpr int64_t load_period_ms = 10'000;

/// Whether a pool has its percent of all ready instances.
bool has_fair_part(const pool_map& pools, const instance_pool& pool,
                   uint32_t percent) {
  size_t all = 0;
  for (const auto& [number, x] : pools)
    all += x.ready();
  return pool.ready() * 100 >= all * percent;
}

bool frees_room_soon(const pool_map& pools) {
  return std::ranges::any_of(pools, [](const auto& x) {
    return !std::ranges::all_of(x.second.instances(), &instance::is_active);
  });
}

} // namespace

bool handover::follow(pool_map& pools, const traffic_table& table, moment now) {
  auto load = peak_load(pools, now);
  auto is_moving = find_helpers(pools, table);
  auto needs_help = false;
  for (auto& [number, pool] : pools) {
    auto percent = percent_of(table, number);
    // A user who goes back wants to be rid of the newer revision.
    auto grows = percent > pool.percent() && !helpers_.empty()
                 && pool.grow_for((load * percent + 99) / 100,
                                  *helpers_.rbegin() > number, now);
    // On a full node, a pool grows only at the cost of its helpers.
    if (grows && pool.lacks_room() && pool.ready() > 0
        && !frees_room_soon(pools))
      grows = donor_for(pools, pool) && !has_fair_part(pools, pool, percent);
    if (grows)
      needs_help = true;
    else
      pool.carry(percent);
  }
  if (!needs_help)
    helpers_.clear();
  return make_room(pools, now) || is_moving;
}

instance_pool& handover::taker(pool_map& pools, instance_pool& owner) const {
  auto* best = &owner;
  if (owner.is_growing())
    for (auto& [number, pool] : pools)
      if (is_helper(number) && pool.pressure() < best->pressure())
        best = &pool;
  return *best;
}

size_t handover::peak_load(const pool_map& pools, moment now) {
  if (auto period = now.ms / load_period_ms; period != period_) {
    last_peak_ = period == period_ + 1 ? peak_ : 0;
    peak_ = 0;
    period_ = period;
  }
  size_t load = 0;
  for (const auto& [number, pool] : pools)
    load += pool.load();
  peak_ = std::max(peak_, load);
  return std::max(peak_, last_peak_);
}

/// Returns whether any pool helps, or has just stopped to help.
bool handover::find_helpers(const pool_map& pools, const traffic_table& table) {
  auto had_helpers = !helpers_.empty();
  for (const auto& [number, pool] : pools) {
    auto percent = percent_of(table, number);
    // A pool may lose its new share again before it has grown.
    auto has_lost
      = percent < pool.percent() || pool.is_growing() || is_helper(number);
    if (has_lost && percent <= pool.percent() && pool.ready() > 0)
      helpers_.insert(number);
    else if (had_helpers)
      helpers_.erase(number);
  }
  return had_helpers || !helpers_.empty();
}

/// Returns the largest pool that may give up an instance. None gives its last.
instance_pool* handover::donor_for(pool_map& pools,
                                   instance_pool& needy) const {
  instance_pool* best = nullptr;
  for (auto& [number, pool] : pools) {
    // Before a revision has traffic, it gets room for only one instance.
    auto may_give = needy.is_growing()     ? is_helper(number)
                    : needy.is_replacing() ? &pool == &needy
                                           : needy.ready() == 0;
    if (may_give && pool.ready() > (best ? best->ready() : 1))
      best = &pool;
  }
  return best;
}

/// On a full node, one old instance ends so that a new one can start. The next
/// ends only when that one is ready, because another workload may take the
/// room.
bool handover::make_room(pool_map& pools, moment now) {
  auto is_changing = false;
  for (auto& [number, pool] : pools) {
    if (!pool.is_changing())
      continue;
    is_changing = true;
    auto* donor = pool.lacks_room() ? donor_for(pools, pool) : nullptr;
    if (!donor || frees_room_soon(pools)
        || pool.updated() < owed_[pool.revision()])
      continue;
    owed_[pool.revision()] = pool.updated() + 1;
    donor->give_room(now);
    return true;
  }
  if (is_changing || owed_.empty())
    return false;
  owed_.clear();
  for (auto& [number, pool] : pools)
    pool.take_room_back();
  return true;
}

} // namespace eventd::actors
