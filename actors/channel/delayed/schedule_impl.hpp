// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/channel/dedup_window.hpp"
#include "actors/channel/delayed/due_cursor.hpp"
#include "actors/channel/delayed/recent_cancels.hpp"
#include "actors/channel/delayed/schedule_round.hpp"
#include "actors/channel/delayed/schedule_store.hpp"

namespace eventd::actors {

/// SCHEDULE works in rounds, one at a time: it reads, decides, and makes at
/// most one change. So it always decides on the newest rows, and keeps none of
/// them in memory. A round serves all requests of one kind, or releases the
/// events that are due. Only the wait for an engine runs beside the rounds.
class schedule_impl final : public caf::event_based_actor {
public:
  schedule_impl(caf::actor_config& config, schedule_wiring wiring)
    : caf::event_based_actor(config), wiring_(std::move(wiring)) {}

  const char* name() const override { return "eventd.schedule"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

private:
  using removal = storage::unschedule_events;

  struct queued {
    schedule_job job;
    caf::response_promise promise;
  };

  // -- the rounds, and requests: schedule.cpp
  void take(event_batch events, schedule_request request);
  void turn();
  bool begin_round();
  void end_round();
  void sync();
  void look_for_seal();
  void fail_sync(const failure& why);
  void serve();
  bool answer_at_once(queued& item);
  void publish(const schedule_page& waiting);
  void hold_behind_engine(const schedule_page& waiting);
  void add(storage::schedule_events command, work_kind kind);
  void send_now(schedule_page found);
  std::vector<append_result> find_in_engine(const event_batch& events);
  void find_after_move(
    const event_batch& events,
    const schedule_store::handler<std::vector<append_result>>& then);
  void find_partitioner(const schedule_store::handler<channel_actor>& then);
  bool may_be_in_engine(const due_key& key) const;
  void cancel(schedule_page found);
  void list();
  void read(schedule_query query, std::function<void(schedule_page)> then);
  void change(storage::command command, std::function<void(raft_index)> then);
  void confirm_and_answer();
  void answer_round();
  void fail_round(const failure& why);
  void refuse_round(failure why);

  // -- events that are due
  bool is_due();
  bool has_permit();
  void release();
  void append_to_log(const schedule_page& page, event_batch events);
  void append_to_engine(const schedule_page& page, const event_batch& events);
  void hear_engine(removal sent, const listed_event& first,
                   const result<append_result>& done);
  void remove_entered();
  removal removal_of(const schedule_page& page);
  void hold_back(const failure& why);
  std::string why_overdue() const;
  void report();
  void sleep();

  schedule_wiring wiring_;
  const channel_id id_ = whole_id(wiring_.info.id);
  const bool has_engine_ = partition_in(wiring_.info.name).has_value();
  const bool has_moved_ = wiring_.awaits_seal;
  std::unique_ptr<schedule_store> store_ = make_store(*this, wiring_);
  /// A publish whose outcome is unknown may be repeated.
  bool is_repeatable_ = true;

  schedule_totals totals_;
  raft_term term_;
  due_cursor cursor_;
  recent_cancels cancels_;
  /// The last events that this node has sent to the engine, without offsets.
  dedup_window in_engine_{0, 16'384};
  bool is_synced_ = false;
  bool is_busy_ = false;
  bool is_turning_ = false;
  bool is_releasing_ = false; ///< In this round.
  bool has_released_ = false; ///< In the last round, so requests come next.

  caf::response_promise stopped_; ///< Pending once it is asked to stop.
  std::deque<queued> queue_;
  size_t queue_bytes_ = 0;
  std::vector<schedule_job> jobs_;              ///< Of this round.
  std::vector<caf::response_promise> promises_; ///< One for each of them.

  permit_ptr permit_;              ///< For this release, or for the next.
  bool is_at_engine_ = false;      ///< An append to the engine is in flight.
  std::optional<removal> entered_; ///< Published, but not removed yet.
  int64_t tried_ms_ = 0;     ///< The engine may have what was due by then.
  size_t lone_events_ = 0;   ///< How many go singly, to find a refused one.
  std::string problem_;      ///< Why the last release has failed.
  std::string skip_problem_; ///< Why an event is skipped.
  // By the steady clock:
  int64_t resume_ms_ = 0; ///< After a failure, no release before this time.
  int64_t rewind_ms_ = 0; ///< When skipped events are tried again.
  int64_t report_ms_ = 0; ///< The earliest time for the next report.
  std::set<int64_t> wakes_;

  bool has_looked_ = false; ///< It knows when the first event is due.
  std::optional<schedule_report> reported_;
};

} // namespace eventd::actors
