// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "actors/base/protocol/messages.hpp"
#include "actors/subscription/cursor.hpp"
#include "actors/subscription/delivery_step.hpp"
#include "actors/subscription/event_table.hpp"
#include "actors/subscription/group_flow.hpp"
#include "actors/subscription/pace.hpp"
#include "actors/subscription/probe_picker.hpp"
#include "actors/subscription/read_ahead.hpp"
#include "actors/subscription/retry_policy.hpp"

namespace eventd::actors {

/// Decides what one subscriber gets next. Sends nothing, reads no clock, holds
/// no event but replies: the caller brings the time, the keys of the events and
/// how attempts ended, and carries out the steps. The window applies the
/// subscription's settings. The events belong to its parts, listed at the end.
///
/// An event is `fresh` when it was offered, `tracked` from its first attempt
/// until it is delivered, dead-lettered, given up or skipped. A failed attempt
/// changes the cursor. If attempts are limited, the next one is not made before
/// `on_committed` says that this change is durable. With low 7, and 7 waiting,
/// 8 and 9 delivered, the cursor is {low 7, done [8, 10), waiting 7}.
/// Threads: one. Blocking: never. Times: any steady clock, in ms.
class delivery_window {
public:
  struct read_plan {
    log_offset from;
    uint32_t events_max = 0;
  };

  struct throttle_limits {
    uint32_t attempts; ///< Open attempts to the subscriber.
    uint64_t fresh;    ///< With more fresh events, it does not read on.
  };

  struct counts {
    uint64_t delivered = 0;
    uint64_t attempts_failed = 0;
    uint64_t dead_lettered = 0;
  };

  /// What a cursor lacks to tell a bad event from a target that is down.
  struct failure_marks {
    /// The waiting events below it are `delivery_step::is_overtaken`.
    log_offset overtaken_end;
    /// How long the oldest event that is denied has been so.
    std::optional<int64_t> denied_for_ms;
  };

  delivery_window() = default;

  /// Goes on from a cursor: counts of attempts and what was left of their
  /// waits are kept, an attempt that was under way is made again.
  delivery_window(subscription_spec spec, const cursor& from, int64_t now_ms);

  /// Takes changed settings; 410 and a pause that `Retry-After` asked for are
  /// forgotten. What waits keeps its time.
  void configure(subscription_spec spec, int64_t now_ms);

  /// Goes on from another offset, or in another incarnation. What waits is
  /// forgotten, its attempts on the wire still count as such.
  void reset(incarnation epoch, log_offset low);

  // -- reading ----------------------------------------------------------------

  /// What should be read from the log now, if anything. Each read may answer
  /// less. A subscriber that cannot be reached is not read ahead for.
  std::optional<read_plan> wants_more() const;

  /// Takes the average size of recent events, which limits the read-ahead.
  void note_event_bytes(uint64_t bytes) {
    event_bytes_ = bytes;
    group_.note_event_bytes(bytes);
  }

  /// Takes the keys of the events from `first` on.
  /// @returns false, and takes nothing, unless `first` is what `wants_more`
  ///   asks for now: things changed while it was read
  bool offer(log_offset first, std::span<const uint64_t> keys);

  /// The events from `first` up to `end` are not wanted, and count as done.
  /// Does nothing unless reading goes on with one of them.
  void pass(log_offset first, log_offset end);

  /// Passes the events from `first` on, and offers the one at `wanted`. The
  /// cursor need not be stored before that event is finished.
  bool offer_after(log_offset first, log_offset wanted, uint64_t key);

  /// Forgets the events that were offered and not tried; they are read again.
  void drop_untried();

  bool has_keys() const { return spec_.ordering == delivery_ordering::by_key; }

  /// Where an event stands in order: events of one key never overtake.
  uint64_t key_of(const event_view& event) const;

  /// Everything below `earliest` has left the log: it is skipped and counted,
  /// but for attempts on the wire and replies that are still to be handed on.
  /// @param held the caller still has the untried events from here on
  /// @param copies a tracked event that has a copy stays
  /// @returns how many events were skipped
  uint64_t on_trimmed(log_offset earliest, log_offset held = {},
                      const spilled_events* copies = nullptr);

  /// Makes no more attempts for erased events, and forgets how theirs ended.
  /// @returns how many of them it was tracking
  uint64_t on_erased(const storage::erased_set& erased);

  /// Counts events that another incarnation has taken with it as skipped.
  void count_skipped(uint64_t events) { skipped_ += events; }

  // -- sending ----------------------------------------------------------------

  delivery_step next(int64_t now_ms);

  /// Sets lower limits to save memory. `nullopt` removes them.
  void throttle(std::optional<throttle_limits> to) { throttle_ = to; }

  /// Whether the throttle holds events back.
  bool is_throttled() const;

  /// Returns the open attempts to the subscriber.
  uint32_t open_to_subscriber() const;

  /// The event of a step. @pre `sent` is of this generation, not yet answered
  const tracked_event& at(const delivery_step& sent) const;

  /// Whether `reset` came after this step.
  bool is_current(const delivery_step& sent) const;

  /// Takes how an attempt ended.
  /// @param chance_permille 0 to 1000, drawn for this call
  /// @param is_old the event keeps the default retention waiting, so it is not
  ///   retried further while the target accepts others
  event_fate on_outcome(const delivery_step& sent,
                        const delivery_outcome& outcome, int64_t now_ms,
                        uint32_t chance_permille, bool is_old = false);

  /// The attempt could not be made; it does not count, and is due again then.
  void put_back(const delivery_step& sent, int64_t due_ms);

  /// The attempt could not be made, because the log has lost the event.
  void skip(const delivery_step& sent);

  // -- failed events ----------------------------------------------------------

  /// Returns the event if it is tracked, or else null.
  const tracked_event* find(log_offset offset) const;

  /// Whether the event is finished, or was passed.
  bool is_done(log_offset offset) const;

  /// Returns the offset after the last event that is tracked or done.
  log_offset touched() const;

  /// Sends an event that is done once more, with new attempts. `low` goes back
  /// to it. Does nothing if it cannot go now, so call it again later.
  void reopen(log_offset offset, uint64_t key, int64_t now_ms);

  /// Makes no more attempts for an event. One that is on the wire is forgotten.
  void abandon(log_offset offset);

  /// Makes the next attempt of a tracked event due at once. It alone ignores a
  /// slowdown and a pause.
  void try_now(log_offset offset);

  /// Ends the waits of these tracked events, and each slowdown and pause,
  /// because the user says that the targets work again.
  void try_all_now(std::span<const log_offset> offsets, int64_t now_ms);

  /// Returns the oldest events that a partner has refused, if they keep newer
  /// ones from being tried. The caller gives them up.
  std::vector<log_offset> crowded_out(log_offset end) const;

  /// Takes back the count of an event that had been given up before.
  void uncount_given_up() { --given_up_; }

  /// Does what follows an event's last attempt, which has ended like this.
  /// @pre it is tracked, and not on the wire
  event_fate give_up(log_offset offset, const delivery_outcome& last,
                     int64_t now_ms);

  /// Returns the earliest time of an event's next attempt.
  int64_t next_attempt_ms(const tracked_event& event) const;

  // -- groups -----------------------------------------------------------------

  /// As `put_back`, if the target takes no event at all now. Nothing goes to it
  /// until then, and the event stays ahead of the newer ones.
  void hold(const delivery_step& sent, int64_t until_ms);

  /// A member was lost while it had this event. The second loss makes it a
  /// suspect, or the first if there are both `retry` and a dead letter sink.
  /// @param is_sure false: the member may have been away before it was asked
  /// @returns whether it was one before, so that this attempt has failed
  bool suspect(const delivery_step& sent, bool is_sure = true);

  /// The attempt may never have reached its poller. If it was the event's last,
  /// the event gets it back, a few times.
  /// @returns whether it did, so that this attempt does not count
  bool spare(const delivery_step& sent, int64_t now_ms);

  /// How many events may wait for a member before the group sends this one
  /// back as `busy_member`. None: it must not come back like that.
  std::optional<uint64_t> backlog_for(const delivery_step& sent) const;

  /// The event has come back because its member is busy. It waits here, outside
  /// the window. A few times a second the oldest event of each such member is
  /// sent again, and two more follow each one that the member takes.
  void park(const delivery_step& sent, uint64_t member);

  /// Whether events wait only because the window is full, and it could grow.
  bool is_full() const;

  /// So many open attempts no longer count towards the window. Each attempt
  /// that ends takes one of them back.
  void excuse(uint64_t attempts);

  // -- the cursor -------------------------------------------------------------

  /// Grows with each change of the cursor.
  uint64_t version() const { return version_; }

  /// Newest change that attempts wait for, or that must not be lost.
  uint64_t urgent_version() const { return urgent_version_; }

  /// Makes the newest change urgent, and answers its version.
  uint64_t hurry() { return urgent_version_ = version_; }

  /// The same for a change of something else that is stored with the cursor.
  uint64_t touch() { return urgent_version_ = ++version_; }

  /// Whether only attempts that have no limit have failed since this version.
  bool has_only_retried_since(uint64_t version) const {
    return retried_.second == version_ && retried_.first <= version;
  }

  /// The cursor as it was at `version`, or a newer one, is durable.
  void on_committed(uint64_t version) { events_.on_committed(version); }

  cursor to_cursor(int64_t now_ms) const;
  failure_marks marks(int64_t now_ms) const;
  /// Call it right after the constructor.
  void restore(const failure_marks& marks, int64_t now_ms);

  /// Ends what is left of each `Retry-After`.
  void end_pauses(int64_t now_ms);

  /// Sends nothing to the subscriber until then, or until `configure`. Replies
  /// and dead letters still go out.
  void hold_subscriber(int64_t until_ms) {
    pause(delivery_leg::subscriber, until_ms);
  }
  /// Whether an attempt is open, or a reply may be waiting for the rate limit.
  bool is_sending() const {
    return in_flight() > 0 || (spec_.rate > 0 && events_.reply_bytes() > 0);
  }

  /// Ends the waits that came from this cursor no later than it says now.
  void shorten_waits(const cursor& from, int64_t now_ms);

  // -- what it is like --------------------------------------------------------

  incarnation epoch() const { return epoch_; }
  log_offset low() const;
  /// Returns the first event that was never tracked.
  log_offset frontier() const { return ahead_.frontier(); }
  /// Returns the first event that has not been read.
  log_offset read_position() const { return ahead_.position(); }
  uint32_t in_flight() const { return events_.in_flight() + orphans_; }
  /// Returns the open attempts that began before the last `reset`.
  uint32_t orphans() const { return orphans_; }
  size_t waiting() const { return events_.waiting(); }
  bool probing() const { return health(delivery_leg::subscriber).probing(); }
  const tracked_map& tracked() const { return events_.all(); }
  /// Returns the tracked events that wait because an attempt has failed.
  const std::set<log_offset>& retrying() const { return events_.retrying(); }
  const leg_health& health(delivery_leg leg) const {
    return health_[index_of(leg)];
  }
  int64_t paused_until_ms(delivery_leg leg) const {
    return paused_until_ms_[index_of(leg)];
  }

  /// Returns how many events below the channel's `end` are not finished.
  uint64_t pending(log_offset end) const;

  /// Returns what keeps newer events from going before the oldest one.
  wait_block block(log_offset end) const;

  uint32_t in_flight_limit() const;
  bool gone() const { return gone_; }
  const counts& totals() const { return totals_; }
  uint64_t given_up() const { return given_up_; }
  uint64_t skipped() const { return skipped_; }

  /// Whether `on_outcome` would count this as a failed attempt.
  bool is_failure(delivery_leg leg, const delivery_outcome& outcome) const;
  /// Whether a member asks to get the event again later.
  bool postpones(const delivery_outcome& outcome) const;
  const std::vector<undelivered>& last_given_up() const {
    return last_given_up_;
  }

  /// Ends the process when something can not be; tests call it after each step.
  void check_invariants() const;

private:
  // -- who goes next ----------------------------------------------------------

  std::optional<log_offset> pick(wake_timer& timer);
  std::optional<log_offset> pick_due(delivery_leg leg, size_t queue,
                                     wake_timer& timer);
  std::optional<log_offset> pick_retry(wake_timer& timer);
  std::optional<log_offset> pick_new(wake_timer& timer);
  bool may_take_fresh() const;
  bool is_ordered() const {
    return spec_.ordering == delivery_ordering::ordered;
  }
  bool is_slowed(delivery_leg leg) const;
  bool is_endless(delivery_leg leg) const;
  bool has_unsent() const;
  bool may_read_on() const;
  bool leg_is_open(delivery_leg leg) const;
  uint32_t in_flight_max() const;

  // -- what becomes of an event -----------------------------------------------

  std::optional<event_table::entry> end_attempt(const delivery_step& sent);
  event_fate on_delivered(event_table::entry event, delivery_leg leg,
                          const delivery_outcome& outcome, int64_t now_ms);
  failed_attempt note_failure(tracked_event& event, const delivery_step& sent,
                              const delivery_outcome& outcome, int64_t now_ms);
  event_fate on_failed(event_table::entry event, const failed_attempt& attempt,
                       const delivery_outcome& outcome, int64_t now_ms,
                       bool is_hopeless);
  bool is_overtaken(const tracked_event& event) const {
    auto leg = event.leg == delivery_leg::reply ? delivery_leg::reply
                                                : delivery_leg::subscriber;
    return event.attempts > 0
           && accepted_turn_[index_of(leg)] > event.failed_turn;
  }
  bool has_bad_reply(delivery_leg leg, const delivery_outcome& outcome) const;
  void judge_target(const delivery_step& sent, bool was_probe, verdict judged,
                    const delivery_outcome& outcome, int64_t now_ms);
  event_fate end_leg(event_table::entry event, delivery_leg leg,
                     const delivery_outcome& outcome, int64_t now_ms);
  void record_given_up(log_offset offset, const delivery_outcome& outcome,
                       const std::string& url);
  void pause(delivery_leg leg, int64_t until_ms);
  void finish(event_table::entry event);
  const std::string& url_of(delivery_leg leg) const;

  subscription_spec spec_;
  incarnation epoch_;
  read_ahead ahead_;
  event_table events_{spec_.ordering};
  probe_picker probes_{spec_.ordering};
  group_flow group_;

  std::array<leg_health, 3> health_;
  /// Each target gets no request until then: see `Retry-After` and `hold`.
  std::array<int64_t, 3> paused_until_ms_{};
  decltype(paused_until_ms_) restored_pauses_ms_ = {}; ///< From the cursor.
  std::optional<throttle_limits> throttle_;
  uint64_t event_bytes_ = 0;
  uint32_t orphans_ = 0; ///< On the wire since before a `reset`.
  uint64_t generation_ = 1;
  token_bucket bucket_;
  std::optional<log_offset> hurried_; ///< See `try_now`.
  bool is_turn_of_new_ = false;
  uint64_t turn_ = 1; ///< Of the newest attempt.
  /// Of the newest attempt that each target has accepted.
  std::array<uint64_t, 3> accepted_turn_{1, 1, 1};

  uint64_t version_ = 1;
  uint64_t urgent_version_ = 1;
  /// The versions before and after the last run of failures without a limit.
  std::pair<uint64_t, uint64_t> retried_;
  counts totals_;
  uint64_t given_up_ = 0;
  uint64_t skipped_ = 0;
  std::vector<undelivered> last_given_up_;
  bool gone_ = false;
};

} // namespace eventd::actors
