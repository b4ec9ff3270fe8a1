// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/cluster/room_gauge.hpp"
#include "actors/log/replica/replica.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::actors {

/// Gives the parts of a replica access to their actor: its clock, its disk, and
/// a way to stop it.
class replica_host {
public:
  replica_host(shard_actor::pointer self, replica_wiring wiring)
    : self_(self), wiring_(std::move(wiring)) {}

  shard_actor::pointer self() const { return self_; }
  const replica_wiring& wiring() const { return wiring_; }
  /// Whether the actor is about to end.
  bool has_failed() const { return failed_; }
  bool is_stalled() const { return wiring_.stats->disk.is_stalled(now_ms()); }
  room_gauge room() const { return room_gauge::of(wiring_); }
  bool is_disk_full() const {
    return wiring_.reserve && wiring_.reserve->low();
  }
  /// Whether this follower refuses events. Shard 0 may use more of the reserve,
  /// because a node that lacks its objects serves no client. So may any shard
  /// if the majority needs this node, because deletions wait behind the events.
  /// @param frees_room the write replaces rows, so it may use more, too
  bool refuses_events(bool frees_room = false) const {
    if (!wiring_.reserve || !wiring_.reserve->spent())
      return false;
    return wiring_.reserve->is_below(reclaim_room_bytes)
           || (wiring_.shard != shard_id{0} && !is_needed() && !frees_room);
  }
  /// Whether there is space to rewrite entries that a copy has already stored.
  bool can_rewrite(uint64_t bytes) const {
    return !wiring_.reserve->is_below(vote_room_bytes + bytes);
  }
  /// Whether this follower refuses all entries, as the next write may fail.
  bool refuses_commands() const {
    return wiring_.reserve->is_below(vote_room_bytes) && wiring_.map
           && wiring_.map->fitness() && !is_needed();
  }
  void use_room(uint64_t bytes) const {
    if (wiring_.reserve)
      wiring_.reserve->take(bytes);
  }
  int64_t now_us() const { return clock_us(*self_); }
  int64_t now_ms() const { return now_us() / 1'000; }

  void note(const std::string& what) const {
    if (wiring_.note)
      wiring_.note("shard " + std::to_string(wiring_.shard.value) + ": "
                   + what);
  }

  void warn(const std::string& what) const {
    if (wiring_.warn)
      wiring_.warn(what);
  }

  storage::sync_ledger* ledger() const {
    return wiring_.map ? wiring_.map->ledger().get() : nullptr;
  }

  /// Takes the whole node out of its cluster, so that its data stays as it is.
  void diverge(uint64_t leader, raft_index log_end) {
    auto message = "the log of node " + std::to_string(storage::node_of(leader))
                   + " contradicts shard " + std::to_string(wiring_.shard.value)
                   + ": " + std::string{why_diverged};
    if (ledger() == nullptr)
      return fail({ec::raft_failed, message});
    warn(message);
    ledger()->note_diverged();
    store(new_job(log_end, /*sync=*/true), [](uint64_t) {});
  }

  void fail(const failure& why) {
    failed_ = true;
    self_->quit(to_caf(why));
  }

  /// Ends the actor if `outcome` is a failure.
  template <class T>
  bool check(const result<T>& outcome) {
    if (!outcome)
      fail(outcome.error());
    return static_cast<bool>(outcome);
  }
  /// Calls `then` with the job's epoch once it is written, or ends the actor.
  template <class F>
  void store(storage::write_job&& job, F then) {
    self_
      ->request(wiring_.log_writer, caf::infinite, atom::write_v,
                std::move(job))
      .then(std::move(then),
            [this](const caf::error& why) { fail(from_caf(why)); });
  }

  storage::write_job new_job(raft_index log_end, bool sync = false) const {
    return {wiring_.shard, 0, sync, {}, {}, log_end, {}, {}};
  }

private:
  /// The memtables and one step of the RECLAIMER need this much free disk.
  static constexpr uint64_t reclaim_room_bytes = uint64_t{80} << 20;
  static_assert(reclaim_room_bytes
                    + overdraft_for(work_kind::move, /*has_grown=*/false).disk
                  < limits::disk_reserve_bytes,
                "followers must take all that a leader admits");
  static constexpr uint64_t vote_room_bytes = uint64_t{16} << 20;

  bool is_needed() const { return wiring_.map && wiring_.map->lacks_room(); }

  shard_actor::pointer self_;
  replica_wiring wiring_;
  bool failed_ = false;
};

} // namespace eventd::actors
