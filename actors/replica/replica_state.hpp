// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/replica/cursor_writer.hpp"
#include "actors/replica/disk_trial.hpp"
#include "actors/replica/held_rows.hpp"
#include "actors/replica/log_copy.hpp"
#include "actors/replica/proposal_queue.hpp"
#include "actors/replica/raft_members.hpp"
#include "actors/replica/raft_sender.hpp"
#include "actors/replica/start_planner.hpp"

namespace eventd::actors {

/// Drives one Raft group: proposals in, jobs to the LOG WRITER, committed
/// entries applied and answered. It connects the driver, the shard's state and
/// the parts in this folder, and decides only about its own leadership.
class replica_state {
public:
  replica_state(shard_actor::pointer self, replica_wiring wiring);
  shard_actor::behavior_type make_behavior();

private:
  using entry = entry_window::entry;
  using index_promise = caf::typed_response_promise<raft_index>;
  struct place_request {
    raft_index after; ///< Answer when this entry is applied.
    channel_id channel;
    caf::typed_response_promise<channel_place> promise;
  };
  struct awaited_index {
    raft_index at;
    index_promise promise;
    int64_t deadline_ms = 0;
  };
  struct running_copy : log_copy {
    using log_copy::log_copy;
    bool asking = false; ///< An answer or a write is on its way.
    bool installing = false;
    bool is_held_up = false; ///< By a full disk; said once.
  };

  // -- replica.cpp: proposals, and other requests
  caf::result<proposed> propose(shared_bytes payload);
  void pump();
  /// What the driver refuses is answered to the promise, too.
  result<void> submit(std::vector<entry> xs);
  result<void> submit(storage::entry_type type, std::string payload);
  caf::result<caf::unit_t> commit_cursor(cursor_commit x);
  caf::result<channel_place> place(channel_id channel);
  void answer_places();
  /// Of an applied entry; 0: it is below the log's start.
  result<uint64_t> term_of(raft_index index) const;
  caf::result<caf::unit_t> stop();
  shard_status status() const;
  void measure_channels();
  void note(const std::string& what) const;
  void fail(const failure& why);
  // -- replica_raft.cpp: steps of the driver, and who leads
  void receive(storage::raft_packet packet);
  /// Carries out what a step of the driver asks for.
  void take(storage::raft_driver::jobs jobs);
  void end_step(storage::raft_driver::jobs&& jobs);
  void drop_from(raft_index first);
  void write(storage::raft_driver::jobs jobs);
  bool cut_events(storage::raft_message& x);
  bool is_too_early(const storage::raft_message& vote) const;
  void note_contact(storage::raft_message_kind kind, raft_term term,
                    uint64_t server, uint64_t stamp_us);
  void renew_lease();
  void go_on();
  void check_role();
  void step_down();
  void publish();
  void watch(shard_watcher_actor watcher);
  void tell_resource(const storage::command& command, raft_index index);
  void tell_all_resources();
  caf::result<raft_index> confirm();
  caf::result<raft_index> await(raft_index index);
  caf::result<raft_index> change(const std::string& configuration);
  caf::result<raft_index> promote(uint64_t server);
  void check_promotions();
  void answer_indexes();
  void propose_plain(storage::entry_type type, std::string payload,
                     std::vector<index_promise> whom);
  // -- replica_apply.cpp
  void advance();
  void apply(raft_index index, entry x, std::vector<storage::row_change>& rows);
  log_time note_events(raft_index index, const storage::log_record& record,
                       bool is_own);
  void note_command(raft_index index, std::string_view payload);
  void note_garbage(std::string_view payload);
  void hold(std::vector<storage::row_change> rows, raft_index upto);
  std::function<void()> take_held(storage::write_job& job);
  void write_held();
  void move_start_if_far();
  // -- replica_time.cpp
  /// Raft's deadline may have come, or proposals wait.
  void tick();
  /// Messages between this and another server may be lost.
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
  void tell_progress();
  // -- replica_copy.cpp
  void look_for_offer();
  void continue_copy();
  void retry_copy();
  template <class T, class... Ts>
  void ask_source(void (replica_state::*take)(T&), Ts... xs);
  void take_entries(log_chunk& part);
  void take_state(state_chunk& part);
  void install();
  void load_state();
  void drop_hidden(const storage::shard_state& next);
  void forget_copy(storage::raft_driver::jobs& jobs);
  void note_copy(const std::string& what) const;

  /// Ends the actor if `x` is a failure.
  template <class T>
  bool check(const result<T>& x) {
    if (!x)
      fail(x.error());
    return static_cast<bool>(x);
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
  storage::write_job new_job(bool sync) const {
    return {shard_, 0, sync, {}, {}, driver_.last(), {}, {}};
  }
  static caf::error not_leading() {
    return to_caf(failure{ec::not_leader, "this node does not lead the shard"});
  }
  void meter(const storage::channel_row& x) const {
    stats_.storage.set(x.id, x.namespace_name, x.bytes_end - x.bytes_below);
  }
  bool leads() const { return driver_.role() == storage::raft_role::leader; }
  bool is_handing_over() const {
    return heir_ != 0 || driver_.is_handing_over();
  }
  bool is_stalled() const { return stats_.disk.is_stalled(now_ms()); }
  bool is_disk_full() const {
    return wiring_.reserve && wiring_.reserve->low();
  }
  int64_t now_us() const { return clock_us(*self_); }
  int64_t now_ms() const { return now_us() / 1'000; }

  shard_actor::pointer self_;
  replica_wiring wiring_;
  shard_id shard_ = wiring_.shard;
  node_stats& stats_ = *wiring_.stats;
  storage::raft_driver driver_;
  storage::shard_state state_;
  entry_window log_;
  proposal_queue queue_;
  cursor_writer cursors_{self_};
  raft_sender sender_{self_, wiring_, driver_, log_};
  raft_members members_{wiring_, driver_};
  held_rows held_;
  start_planner start_{wiring_.start_distance};
  read_lease lease_{wiring_.election_ms};
  disk_trial trial_;
  std::optional<running_copy> copy_;
  raft_index copied_to_; ///< Beyond the log's end; 0: nothing.

  bool loading_ = false; ///< The state of a snapshot is being read.
  bool stopping_ = false;
  bool failed_ = false; ///< The actor is about to end.
  raft_index barrier_;  ///< Our own of this term; 0: does not lead.
  raft_term barrier_term_;
  bool ready_ = false; ///< The barrier is applied.
  size_t resting_ = 0; ///< Watchers that have not answered `rest` yet.
  uint64_t heir_ = 0;  ///< Gets the lead once it has all; 0: nobody.
  /// What a leader had committed at the start, or at the end of a stall.
  std::optional<raft_index> catch_up_to_;

  std::optional<uint64_t> told_owner_;        ///< What the watchers know.
  raft_index told_servers_at_;                ///< What the shard map knows.
  std::vector<shard_watcher_actor> watchers_; ///< A handful.
  std::vector<place_request> places_;
  std::vector<index_promise> confirms_; ///< For the next barrier.
  raft_index confirming_;               ///< The last such barrier.
  std::vector<awaited_index> indexes_;  ///< Proposed; when applied.
  std::vector<awaited_index> awaited_;  ///< Of others; when applied.
  /// By server that is being brought up to date.
  std::vector<std::pair<uint64_t, index_promise>> promotions_;

  bool pump_waits_ = false;    ///< For a `tick` that is in the mailbox.
  bool row_wait_ = false;      ///< A timer runs for `held_`.
  bool probe_waits_ = false;   ///< A timer runs for the next probe.
  int64_t probe_again_ms_ = 0; ///< No probe before.
  int64_t timer_ms_ = 0;       ///< When the armed timer fires; 0: none.
  int64_t cut_again_ms_ = 0;   ///< Before it, messages with events are dropped.
  int64_t heir_deadline_ms_ = 0;
  int64_t passed_on_ms_ = 0; ///< Because an heir was silent.
  int64_t started_ms_ = now_ms();
  int64_t kept_up_ms_ = started_ms_; ///< The disk was about as fast as others.
};

} // namespace eventd::actors
