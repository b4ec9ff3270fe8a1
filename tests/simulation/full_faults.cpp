// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/full_faults.hpp"

#include <algorithm>

#include "storage/raft/server_id.hpp"

namespace eventd::tests {

fault_plan fault_plan::basic() {
  using enum mishap;
  return {.kinds = {crash, crash, crash, cut, cut, cut, cut, cut, handover,
                    handover, hanging_disk}};
}

fault_plan fault_plan::mixed(uint64_t seed) {
  std::mt19937_64 dice{~seed};
  fault_plan plan;
  plan.founders = dice() % 3 == 0 ? 5 : 3;
  // Links and events are both 25 times smaller than 100 Mbit/s and 15 MB.
  plan.bytes_per_ms = dice() % 4 == 0 ? 500 : 0;
  while (plan.kinds.empty())
    for (int i = 0; i <= static_cast<int>(mishap::member_change); ++i)
      if (dice() % 5 < 2)
        plan.kinds.push_back(static_cast<mishap>(i));
  plan.spares = plan.has(mishap::member_change) ? dice() % 2 : 0;
  return plan;
}

bool fault_plan::has(mishap kind) const {
  return std::ranges::count(kinds, kind) > 0;
}

full_faults::full_faults(full_cluster& cluster, fault_plan plan)
  : cluster_(cluster), plan_(std::move(plan)) {
  cluster.set_bandwidth(plan_.bytes_per_ms);
  aim_at_snapshots();
  if (plan_.has(mishap::election_timeout))
    inject(mishap::election_timeout, cluster.any_node());
}

void full_faults::inject() {
  is_active_ = true;
  auto kind = plan_.kinds[cluster_.roll(plan_.kinds.size())];
  inject(kind, cluster_.any_node());
}

void full_faults::inject(mishap kind, size_t i) {
  if (spared_.contains(i))
    return;
  switch (kind) {
  case mishap::crash:
    if (cluster_.roll(3) != 0)
      return crash(i, cluster_.roll_ms(1, 2'000));
    for (size_t j = 0; j < cluster_.size(); ++j)
      crash(j, cluster_.roll_ms(1, 2'000));
    return;
  case mishap::cut:
  case mishap::one_way_cut:
    return cut(i, kind == mishap::one_way_cut);
  case mishap::handover:
    return cluster_.transfer(static_cast<uint32_t>(cluster_.roll(full_shards)),
                             i);
  case mishap::hanging_disk:
    cluster_.set_disk_delay(i, full_cluster::for_ever_ms);
    return cluster_.after(cluster_.roll_ms(1'000, 12'000),
                          [this, i] { cluster_.set_disk_delay(i, 0); });
  case mishap::pause:
    cluster_.set_paused(i, true);
    return cluster_.after(cluster_.roll_ms(100, 4'000),
                          [this, i] { cluster_.set_paused(i, false); });
  case mishap::wrong_clock:
    return skew_clock(i);
  case mishap::election_timeout:
    cluster_.set_election_timeout(i, 400U << cluster_.roll(4));
    return crash(i, cluster_.roll_ms(1, 300));
  case mishap::full_disk:
    return fill_disk(i);
  case mishap::rollback:
    return snapshot(i);
  case mishap::wipe:
    return wipe(i);
  case mishap::member_change:
    if (cluster_.roll(3) == 0)
      return wipe(i);
    return is_outside(i) ? add(i, cluster_.roll_ms(1, 3'000)) : remove(i);
  }
}

// -- faults that lose no data -------------------------------------------------

size_t full_faults::other_than(size_t i) {
  return (i + 1 + cluster_.roll(cluster_.size() - 1)) % cluster_.size();
}

void full_faults::crash(size_t i, int64_t ms) {
  if (spared_.contains(i) || !cluster_.is_alive(i))
    return;
  cluster_.crash(i);
  cluster_.after(ms, [this, i] { start(i); });
}

void full_faults::start(size_t i) {
  if (!kept_down_.contains(i))
    cluster_.start(i);
}

/// Cuts one link of the node, or all, or parts it and another from the rest.
void full_faults::cut(size_t i, bool is_one_way) {
  auto ms = cluster_.roll_ms(100, 3'500);
  auto is_outbound = cluster_.roll(2) == 0;
  auto cut_one = [&](size_t from, size_t to) {
    cluster_.set_one_way_cut(from, to, true);
    cluster_.after(ms,
                   [=, this] { cluster_.set_one_way_cut(from, to, false); });
  };
  auto cut_link = [&](size_t inside, size_t outside) {
    if (!is_one_way || is_outbound)
      cut_one(inside, outside);
    if (!is_one_way || !is_outbound)
      cut_one(outside, inside);
  };
  auto other = other_than(i);
  if (cluster_.roll(2) == 0)
    return cut_link(i, other);
  std::set<size_t> side{i};
  if (cluster_.roll(2) == 0 && !spared_.contains(other))
    side.insert(other);
  for (auto inside : side)
    for (size_t outside = 0; outside < cluster_.size(); ++outside)
      if (!side.contains(outside))
        cut_link(inside, outside);
}

/// Wrong clocks stay a minority of the founders.
void full_faults::skew_clock(size_t i) {
  size_t wrong = 0;
  for (size_t j = 0; j < cluster_.size(); ++j)
    wrong += cluster_.clock_ahead_ms(j) != 0 ? 1 : 0;
  if (cluster_.clock_ahead_ms(i) != 0
      || wrong >= (plan_.has(mishap::member_change) ? 1 : plan_.founders / 2))
    return;
  if (cluster_.roll(2) == 0)
    crash(i, cluster_.roll_ms(1, 1'000));
  int64_t error_ms = cluster_.roll(3) == 0 ? 20'000 : 7'200'000;
  cluster_.set_clock_ahead(i, cluster_.roll(2) == 0 ? error_ms : -error_ms);
  cluster_.after(cluster_.roll_ms(1'000, 12'000),
                 [this, i] { cluster_.set_clock_ahead(i, 0); });
}

void full_faults::fill_disk(size_t i) {
  auto set_full = [this, i](bool is_full) {
    cluster_.tell("the disk of node " + std::to_string(i + 1)
                  + (is_full ? " is full" : " has space"));
    if (cluster_.is_alive(i))
      cluster_.node(i).set_disk_full(is_full);
  };
  set_full(true);
  cluster_.after(cluster_.roll_ms(1'000, 10'000), [=] { set_full(false); });
}

/// Begins a new term of which the node hears nothing for a while.
void full_faults::hand_over_unseen(size_t i, uint32_t shard) {
  auto successor = other_than(i);
  cluster_.transfer(shard, successor);
  cluster_.set_cut(i, successor, true);
  cluster_.after(cluster_.roll_ms(100, 1'000),
                 [=, this] { cluster_.set_cut(i, successor, false); });
  cluster_.set_paused(i, true);
  cluster_.after(cluster_.roll_ms(1, 200),
                 [this, i] { cluster_.set_paused(i, false); });
}

/// A snapshot transfer is so short that a fault at a random time rarely hits
/// it.
void full_faults::aim_at_snapshots() {
  for (const auto* words : {"copying entries", "installing the snapshot"})
    cluster_.on_note(words, [this](size_t node, uint32_t shard) {
      if (!is_active_ || spared_.contains(node))
        return;
      auto what = cluster_.roll(8);
      if (what == 0)
        inject(plan_.kinds[cluster_.roll(plan_.kinds.size())], node);
      else if (what <= 2 && plan_.has(mishap::pause))
        hand_over_unseen(node, shard);
    });
  // A snapshot is a likely cause of a full disk.
  cluster_.on_note("installing the snapshot", [this](size_t node, uint32_t) {
    if (is_active_ && plan_.has(mishap::full_disk) && cluster_.roll(3) == 0)
      inject(mishap::full_disk, node);
  });
}

// -- faults that lose the data of one node ------------------------------------

full_faults::log_ends full_faults::ends_of(size_t i) const {
  log_ends ends;
  for (uint32_t shard = 0; cluster_.is_alive(i) && shard < full_shards; ++shard)
    ends[shard] = cluster_.node(i).log_of(shard).last;
  return ends;
}

/// Returns none unless all shards have a leader, and have committed the same
/// voters, each of which still has its directory.
std::set<size_t> full_faults::voters() const {
  std::set<size_t> agreed;
  for (uint32_t shard = 0; shard < full_shards; ++shard) {
    auto leader = cluster_.leader_of(shard);
    if (!leader)
      return {};
    auto log = cluster_.node(*leader).log_of(shard);
    std::set<size_t> nodes;
    for (const auto& server : log.servers) {
      auto node = *nodes.insert(storage::node_of(server.id) - 1).first;
      if (server.role != storage::raft_server_role::voter
          || server.id != cluster_.server_of(node))
        return {};
    }
    if (log.is_changing || (shard > 0 && nodes != agreed))
      return {};
    agreed = nodes;
  }
  return agreed;
}

/// Whether the others would be a majority that has all data.
bool full_faults::may_lose_data(size_t i) const {
  auto nodes = voters();
  return cluster_.is_alive(i) && nodes.contains(i)
         && nodes.size() >= 3 + open_removals_;
}

void full_faults::wipe(size_t i) {
  if (is_rolling_back_ || !may_lose_data(i))
    return;
  cluster_.wipe_disk(i);
  cluster_.after(cluster_.roll_ms(1, 7'000), [this, i] { start(i); });
  // The operator wants to remove the broken node, and may mistype its number.
  if (plan_.has(mishap::member_change))
    cluster_.after(cluster_.roll_ms(300, 2'000),
                   [this] { remove(cluster_.any_node()); });
}

void full_faults::snapshot(size_t i) {
  if (is_rolling_back_ || !may_lose_data(i))
    return;
  is_rolling_back_ = true;
  cluster_.snapshot_disk(i);
  // A node that is away meanwhile lacks the same entries.
  if (auto away = other_than(i); cluster_.roll(2) == 0) {
    kept_down_.insert(away);
    cluster_.crash(away);
  }
  await_witness(i, ends_of(i), INT64_MAX, 8);
}

/// A witness is a voter that has heard from the node after a sync that the
/// snapshot lacks. Without one, no rollback happens.
void full_faults::await_witness(size_t i, const log_ends& old,
                                int64_t synced_ms, int tries) {
  if (cluster_.is_alive(i) && ends_of(i) != old)
    synced_ms = std::min(synced_ms, cluster_.now_ms());
  std::vector<size_t> witnesses;
  for (auto node : voters())
    if (cluster_.heard_ms(i, node) > synced_ms)
      witnesses.push_back(node);
  if (!witnesses.empty() && may_lose_data(i))
    return roll_back(i, witnesses[cluster_.roll(witnesses.size())]);
  if (tries > 0)
    return cluster_.after(cluster_.roll_ms(100, 1'000), [=, this] {
      await_witness(i, old, synced_ms, tries - 1);
    });
  is_rolling_back_ = false;
  start_together(i, 0);
}

void full_faults::start_together(size_t i, int64_t after_ms) {
  cluster_.after(after_ms, [this, i] {
    start(i);
    for (auto node : std::exchange(kept_down_, {}))
      start(node);
  });
}

/// No fault separates the node from its witness while it starts.
void full_faults::roll_back(size_t i, size_t witness) {
  auto down_ms = cluster_.roll_ms(1, 2'000);
  start_together(i, down_ms);
  auto lost = ends_of(i);
  cluster_.roll_back_disk(i);
  cluster_.tell("the witness is node " + std::to_string(witness + 1));
  spared_ = {i, witness};
  cluster_.set_cut(i, witness, false);
  cluster_.set_paused(witness, false);
  cluster_.set_disk_delay(i, 0);
  cluster_.after(down_ms + 1'500, [=, this] {
    spared_.clear();
    await_recovery(i, lost);
  });
}

void full_faults::await_recovery(size_t i, const log_ends& lost) {
  is_rolling_back_
    = !std::ranges::equal(ends_of(i), lost, std::greater_equal{});
  if (is_rolling_back_)
    cluster_.after(500, [=, this] { await_recovery(i, lost); });
}

// -- the operator -------------------------------------------------------------

bool full_faults::is_outside(size_t i) const {
  auto nodes = voters();
  return !nodes.empty() && !nodes.contains(i);
}

/// The node may start long after the command.
void full_faults::add(size_t i, int64_t start_ms) {
  if (is_rolling_back_ && is_active_)
    return;
  if (joining_.insert(i).second)
    cluster_.wipe_disk(i);
  cluster_.after(start_ms, [this, i] { start(i); });
  auto name = std::to_string(i + 1);
  cluster_.change_members(
    other_than(i), {actors::member_change::kind::add, i + 1, name},
    [this, i, name](const auto& done) {
      cluster_.tell("add node " + name + ": "
                    + (done ? "done" : done.error().detail));
      if (done)
        joining_.erase(i);
    });
}

/// The operator does not check whether the cluster can spare the node.
void full_faults::remove(size_t i) {
  // Where entries get damaged, the last node would have the only copy of them.
  if (cluster_.starts_menders && voters().size() <= 2 + open_removals_)
    return;
  auto asked = cluster_.any_node();
  if (!cluster_.is_alive(asked))
    asked = cluster_.leader_of(0).value_or(asked);
  auto title = "remove node " + std::to_string(i + 1);
  cluster_.tell(title);
  ++open_removals_;
  cluster_.change_members(
    asked, {actors::member_change::kind::remove, i + 1, {}},
    [this, title](const auto& done) {
      cluster_.tell(title + ": " + (done ? "done" : done.error().detail));
      if (done
          || (done.error() != ec::timeout && done.error() != ec::unreachable))
        --open_removals_;
    });
}

void full_faults::wind_down() {
  is_active_ = false;
  if (!plan_.has(mishap::member_change))
    return;
  cluster_.after(1'000, [this] { wind_down(); });
  for (size_t i = 0; i < cluster_.size(); ++i)
    if (is_outside(i) && !spared_.contains(i))
      return add(i, 1);
}

std::string full_faults::debt() const {
  return voters().size() == cluster_.size()
           ? ""
           : "a shard lacks its leader or a voter";
}

} // namespace eventd::tests
