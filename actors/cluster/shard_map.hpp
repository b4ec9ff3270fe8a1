// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/cluster/cluster_clock.hpp"
#include "storage/model/units.hpp"
#include "storage/state/sync_ledger.hpp"

namespace eventd::actors {

struct cluster_fitness;
struct engine_reach;

/// Whether this node is one of its cluster's, as far as it knows.
enum class belonging : uint8_t {
  member,
  awaited, ///< It was not taken in yet: new, or begun anew.
  removed, ///< The cluster goes on without it.
};

/// For who asks a node that is none; empty: it is a member.
constexpr std::string_view why_outside(belonging x) {
  switch (x) {
  case belonging::member:
    break;
  case belonging::awaited:
    return "this node waits to be taken into the cluster (a new one needs "
           "eventctl cluster add)";
  case belonging::removed:
    return "this node is not in the cluster (removed, or its adding was given "
           "up)";
  }
  return {};
}

inline constexpr std::string_view why_no_room
  = "too many nodes have a full disk or are away; eventctl cluster names them";

inline constexpr std::string_view why_diverged
  = "this node has committed entries that its cluster has lost, probably "
    "because "
    "another node's disk was rolled back. It takes no more part in the "
    "cluster. "
    "Keep its data directory: to recover the entries, run 'eventctl backup "
    "--without-majority FILE' against this node, and 'eventd --restore FILE' "
    "elsewhere. Then start this node with an empty directory";

/// Who leads each shard, as this node's replicas know it. Threads: any; what
/// is read may be old a moment later.
class shard_map {
public:
  shard_map(uint64_t self, uint32_t shards,
            std::shared_ptr<storage::sync_ledger> ledger = nullptr)
    : self_(self), shards_(shards), ledger_(std::move(ledger)),
      owners_(std::make_unique<std::atomic<uint64_t>[]>(shards)),
      served_(std::make_unique<std::atomic<uint64_t>[]>(shards)),
      terms_(std::make_unique<std::atomic<uint64_t>[]>(shards)),
      leases_(std::make_unique<std::atomic<int64_t>[]>(shards)),
      damaged_(std::make_unique<std::atomic<bool>[]>(shards)) {}

  uint64_t self() const { return self_; }
  uint32_t shards() const { return shards_; }
  /// Returns null on a single node.
  const std::shared_ptr<storage::sync_ledger>& ledger() const {
    return ledger_;
  }
  cluster_clock& clock() { return clock_; }
  const cluster_clock& clock() const { return clock_; }

  /// The node that leads the shard; this node only once it serves. 0: none
  /// that is known.
  uint64_t owner(shard_id x) const {
    return x.value < shards_ ? owners_[x.value].load(std::memory_order_acquire)
                             : 0;
  }
  bool is_own(shard_id x) const { return owner(x) == self_; }

  void set(shard_id x, uint64_t node) {
    owners_[x.value].store(node, std::memory_order_release);
    note_change();
  }

  /// Grows whenever a shard gets another leader or other servers.
  uint64_t changes() const { return changes_; }
  void note_change() { ++changes_; }

  /// CATALOG has carried out that this node leads the shard now: where it is
  /// this one, all of the shard's channels are being opened.
  void set_served(shard_id x, uint64_t node) {
    served_[x.value].store(node, std::memory_order_release);
  }

  /// The term in which this node leads the shard; 0: it does not.
  raft_term lead_term(shard_id x) const {
    return raft_term{terms_[x.value].load(std::memory_order_acquire)};
  }

  /// Until when this node surely leads the shard in this term, so that reads
  /// need not ask the others. Unit: microseconds of the actors' steady clock;
  /// 0: it does not.
  int64_t lease_end_us(shard_id x, raft_term term) const {
    // The lease of a term is never seen before its term.
    auto end_us = leases_[x.value].load(std::memory_order_acquire);
    return lead_term(x) == term ? end_us : 0;
  }

  /// Only by the shard's REPLICA.
  void set_lease(shard_id x, raft_term term, int64_t end_us) {
    if (lead_term(x) != term) {
      leases_[x.value].store(0, std::memory_order_release);
      terms_[x.value].store(term.value, std::memory_order_release);
    }
    leases_[x.value].store(end_us, std::memory_order_release);
  }

  /// Whether this node takes part at all.
  belonging place() const { return place_.load(std::memory_order_acquire); }
  void set_place(belonging x) { place_.store(x, std::memory_order_release); }

  /// The other nodes act on this entry of shard 0, which this node cannot store
  /// now. It may have revoked rights, so the node passes no request on until
  /// `note_objects` reaches it.
  void fall_behind(raft_index x) {
    auto known = objects_needed_.load();
    while (known < x.value
           && !objects_needed_.compare_exchange_weak(known, x.value)) {
    }
  }
  void note_objects(raft_index applied, bool is_catching_up) {
    objects_applied_ = applied.value;
    is_catching_up_ = is_catching_up;
  }
  /// Whether it lacks what shard 0 has stored while it was down or stalled.
  bool is_catching_up() const {
    return is_catching_up_ && !is_own(shard_id{0});
  }
  bool is_behind() const { return objects_applied_ < objects_needed_; }

  /// Returns why this node serves no shard at all, or an empty text.
  std::string_view why_unavailable() const {
    if (ledger_ && ledger_->has_diverged())
      return why_diverged;
    return is_behind() ? "this node has missed changes of objects while its "
                         "disk was stalled or full; use another node"
                       : why_outside(place());
  }

  /// Whether this node has been unable to serve for so long that clients are
  /// better off at another one. An election or a short pause does not count.
  bool is_cut_off() const { return cut_off_s_ >= 10; }
  /// Turns true sooner, because to send new clients elsewhere costs nothing.
  bool seems_cut_off() const { return cut_off_s_ >= 2; }
  /// MEMBERSHIP calls it every second.
  void note_cut_off(bool x) { cut_off_s_ = x ? cut_off_s_ + 1 : 0; }

  /// Whether too many nodes have a full disk for an event to be committed.
  bool lacks_room() const { return lacks_room_; }
  void set_lacks_room(bool x) { lacks_room_ = x; }

  /// Returns what MEMBERSHIP has found last; null before, and on a single node.
  std::shared_ptr<const cluster_fitness> fitness() const {
    std::lock_guard guard{fitness_mutex_};
    return fitness_;
  }
  void set_fitness(std::shared_ptr<const cluster_fitness> x) {
    std::lock_guard guard{fitness_mutex_};
    fitness_ = std::move(x);
  }

  /// Returns what CONTROLLER has found last; null before.
  std::shared_ptr<const std::vector<engine_reach>> engines() const {
    std::lock_guard guard{fitness_mutex_};
    return engines_;
  }
  void set_engines(std::shared_ptr<const std::vector<engine_reach>> x) {
    std::lock_guard guard{fitness_mutex_};
    engines_ = std::move(x);
  }

  /// How far the copy of a snapshot has come, which the log does not show.
  uint64_t copied(shard_id x) const { return copied_[x.value]; }
  void set_copied(shard_id x, raft_index to) { copied_[x.value] = to.value; }

  /// Whether this node knows of damage in its copy of the shard that it has
  /// not repaired yet.
  bool is_damaged(shard_id x) const { return damaged_[x.value]; }
  void set_damaged(shard_id x, bool value) { damaged_[x.value] = value; }

  /// A shard without a leader, or whose channels are not open yet; none: all
  /// requests can be served.
  std::optional<shard_id> unserved() const {
    for (uint32_t i = 0; i < shards_; ++i) {
      auto node = owners_[i].load(std::memory_order_acquire);
      if (node == 0 || served_[i].load(std::memory_order_acquire) != node)
        return shard_id{i};
    }
    return std::nullopt;
  }

private:
  uint64_t self_;
  uint32_t shards_;
  std::shared_ptr<storage::sync_ledger> ledger_;
  cluster_clock clock_;
  std::unique_ptr<std::atomic<uint64_t>[]> owners_;
  std::unique_ptr<std::atomic<uint64_t>[]> served_;
  std::unique_ptr<std::atomic<uint64_t>[]> terms_;
  std::unique_ptr<std::atomic<int64_t>[]> leases_;
  std::unique_ptr<std::atomic<bool>[]> damaged_;
  std::atomic<uint64_t> changes_{0};
  std::atomic<uint64_t> objects_needed_{0};
  std::atomic<uint64_t> objects_applied_{0};
  std::atomic<bool> is_catching_up_{false};
  std::atomic<uint64_t> cut_off_s_{0};
  std::atomic<bool> lacks_room_{false};
  std::vector<std::atomic<uint64_t>> copied_
    = std::vector<std::atomic<uint64_t>>(shards_);
  mutable std::mutex fitness_mutex_;
  std::shared_ptr<const cluster_fitness> fitness_;
  std::shared_ptr<const std::vector<engine_reach>> engines_;
  std::atomic<belonging> place_{belonging::member};
};

/// Whether timers may fire and messages may expire. `map` may be null.
inline bool knows_time(const shard_map* map) {
  return map == nullptr || map->clock().is_known();
}

} // namespace eventd::actors
