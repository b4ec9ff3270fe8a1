// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/copy_fetcher.hpp"
#include "actors/log/replica/cursor_writer.hpp"
#include "actors/log/replica/disk_trial.hpp"
#include "actors/log/replica/entry_applier.hpp"
#include "actors/log/replica/open_requests.hpp"
#include "actors/log/replica/raft_gate.hpp"
#include "actors/log/replica/raft_sender.hpp"
#include "actors/log/replica/rollback_guard.hpp"
#include "actors/log/replica/room_maker.hpp"
#include "actors/log/replica/time_keeper.hpp"

namespace eventd::actors {

/// Drives one Raft group: it takes proposals, sends jobs to the LOG WRITER, and
/// applies and answers committed entries. It connects the driver, the shard's
/// state and the parts in this folder, and decides only about its leadership.
class replica_state {
public:
  replica_state(shard_actor::pointer self, replica_wiring wiring,
                storage::recovered_shard& recovered);
  shard_actor::behavior_type make_behavior();

private:
  using entry = entry_window::entry;
  using index_promise = open_requests::index_promise;

  // -- replica.cpp: requests, and committed entries
  caf::result<proposed> propose(shared_bytes payload);
  bool are_trims_paused() const;
  size_t inflight_entries_max() const;
  void pump();
  /// If the driver refuses the entries, their promises get the error, too.
  result<void> submit(std::vector<entry> entries);
  result<void> submit(storage::entry_type type, std::string payload);
  caf::result<caf::unit_t> commit_cursor(cursor_commit commit);
  void propose_plain(storage::entry_type type, std::string payload,
                     std::vector<index_promise> whom);
  void advance();
  void install(storage::raft_driver::jobs jobs,
               std::optional<raft_index> snapshot);
  void load_state();
  caf::result<channel_place> place(channel_id channel, bool is_for_schedule);
  caf::result<raft_index> confirm();
  caf::result<raft_index> await(raft_index index);
  caf::result<raft_index> move_start(raft_index to, bool passes_followers);
  void answer_indexes();
  caf::result<raft_index> change(const std::string& configuration);
  caf::result<raft_index> promote(uint64_t server);
  void tell_progress();
  /// Returns the term of an applied entry, or 0 if it is below the Raft start.
  result<uint64_t> term_of(raft_index index) const;
  caf::result<caf::unit_t> stop();
  shard_status status() const;
  // -- replica_raft.cpp: steps of the driver, and who leads
  void receive(storage::raft_packet packet);
  bool admit(storage::raft_packet& packet);
  void advance_guard();
  bool fit_to_disk(storage::raft_message& append);
  /// Carries out what a step of the driver asks for.
  void take(storage::raft_driver::jobs jobs);
  void end_step(storage::raft_driver::jobs&& jobs);
  void drop_from(raft_index first);
  void write(storage::raft_driver::jobs jobs);
  void note_contact(storage::raft_message_kind kind, raft_term term,
                    const storage::raft_packet& packet);
  void renew_lease();
  void go_on();
  void check_role();
  void step_down();
  void publish();
  /// Runs when Raft's deadline may have come, or when proposals wait.
  void tick();
  /// Runs when messages between this and another server may have been lost.
  void probe();
  int64_t deadline_ms() const;
  void arm_timer();
  raft_index transfer(uint64_t server);
  bool can_hand_over() const;
  void begin_hand_over(uint64_t server);
  void hand_over_when_equal();
  void pass_on_without_lease();
  bool is_far_slower();
  void leave_slow_disk();

  static caf::error not_leading() {
    return to_caf(failure{ec::not_leader, "this node does not lead the shard"});
  }
  bool leads() const { return driver_.role() == storage::raft_role::leader; }
  bool is_handing_over() const {
    return heir_ != 0 || driver_.is_handing_over();
  }

  shard_actor::pointer self_;
  replica_host host_;
  const replica_wiring& wiring_ = host_.wiring();
  shard_id shard_ = wiring_.shard;
  storage::raft_driver driver_;
  proposal_queue queue_;
  shard_watchers watchers_{self_, shard_};
  entry_applier applier_;
  const storage::shard_state& state_ = applier_.state();
  entry_window log_;
  copy_fetcher fetcher_;
  room_maker room_{host_, applier_, fetcher_};
  cursor_writer cursors_{self_};
  time_keeper time_{host_, state_};
  raft_sender sender_{self_, wiring_, driver_, log_};
  rollback_guard guard_{host_, driver_, sender_};
  raft_members members_{wiring_, driver_};
  raft_gate gate_{host_.now_ms(), wiring_.election_ms};
  read_lease lease_{wiring_.election_ms};
  disk_trial trial_;
  open_requests requests_;

  bool loading_ = false; ///< The state of a snapshot is being read.
  bool stopping_ = false;
  raft_index barrier_; ///< Our own of this term; 0: does not lead.
  raft_term barrier_term_;
  bool ready_ = false; ///< The barrier is applied.
  uint64_t heir_ = 0;  ///< The next leader, once it has caught up; 0: none.
  /// What a leader had committed at the start, or at the end of a stall.
  std::optional<raft_index> catch_up_to_;

  raft_term logged_term_;      ///< The last term whose leader was logged.
  raft_index told_servers_at_; ///< What the shard map knows.
  std::vector<index_promise> confirms_; ///< For the next barrier.
  raft_index confirming_;               ///< The last such barrier.

  bool pump_waits_ = false;    ///< For a `tick` that is in the mailbox.
  bool probe_waits_ = false;   ///< A timer runs for the next probe.
  int64_t probe_again_ms_ = 0; ///< No probe before.
  int64_t timer_ms_ = 0;       ///< When the armed timer fires; 0: none.
  int64_t heir_deadline_ms_ = 0;
  int64_t passed_on_ms_ = 0; ///< When a silent successor was last replaced.
  /// When the disk was last about as fast as others.
  int64_t kept_up_ms_ = host_.now_ms();
};

} // namespace eventd::actors
