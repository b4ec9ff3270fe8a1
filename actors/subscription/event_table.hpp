// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <set>
#include <unordered_map>
#include <utility>

#include "actors/subscription/delivery_step.hpp"
#include "actors/subscription/pace.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// The tracked events of a `delivery_window`, with their indexes and counts.
/// An event is in a ready queue unless it is in flight, is parked, waits for a
/// commit, or waits behind an older event of its key.
class event_table {
public:
  /// Callers may change only fields that the table does not index or count.
  using entry = tracked_map::iterator;
  using ready_queue
    = std::set<std::pair<int64_t, log_offset>>; ///< By due time.

  /// Each `delivery_leg` has a ready queue, and the subscriber has two.
  static constexpr size_t first_attempts = index_of(delivery_leg::subscriber);
  static constexpr size_t retries = 3;

  explicit event_table(delivery_ordering ordering)
    : keeps_order_(ordering != delivery_ordering::unordered) {}

  const tracked_map& all() const { return events_; }
  const std::set<log_offset>& retrying() const { return retrying_; }
  const ready_queue& ready(size_t queue) const { return ready_[queue]; }
  uint32_t in_flight() const { return in_flight_; }
  uint32_t in_flight(size_t queue) const { return queue_in_flight_[queue]; }
  size_t waiting() const { return events_.size() - in_flight_; }
  size_t queued() const { return queued_; }
  size_t reply_bytes() const { return reply_bytes_; }
  bool has_key(uint64_t key) const { return by_key_.contains(key); }
  size_t events_of(uint64_t key) const { return by_key_.at(key).size(); }

  /// Whether the cursor could store one more failed event.
  bool may_wait() const {
    return waiting() - queued_ < limits::waiting_events_max;
  }

  entry at(log_offset offset) {
    auto event = events_.find(offset);
    EVENTD_ASSERT(event != events_.end());
    return event;
  }

  // -- adding and removing ----------------------------------------------------

  void add(log_offset offset, tracked_event event) {
    if (keeps_order_)
      by_key_[event.key].insert(offset);
    reply_bytes_ += event.reply.records().size();
    if (event.has_failed())
      retrying_.insert(offset);
    auto [added, is_new] = events_.emplace(offset, std::move(event));
    EVENTD_ASSERT(is_new);
    make_ready(added);
  }

  /// Returns false if the event has to wait behind another of its key.
  bool add_fresh(fresh_event fresh, int64_t now_ms) {
    auto event = untried(fresh.key, now_ms);
    auto is_behind = has_key(fresh.key);
    set_queued(event, is_behind);
    add(fresh.offset, std::move(event));
    return !is_behind;
  }

  /// Adds an event ahead of the newer ones of its key. Returns false, and does
  /// nothing, if it would overtake one that is in flight.
  bool reopen(fresh_event old, int64_t now_ms) {
    if (auto same = by_key_.find(old.key);
        same != by_key_.end() && *same->second.begin() > old.offset) {
      auto newer = at(*same->second.begin());
      if (newer->second.in_flight)
        return false;
      make_unready(newer);
    }
    add(old.offset, untried(old.key, now_ms));
    return true;
  }

  /// Removes an event, and lets the next one of its key go.
  void erase(entry event) {
    auto offset = event->first;
    auto same = by_key_.find(event->second.key);
    unschedule(event);
    release_reply(event->second);
    set_queued(event->second, false);
    if (event->second.has_failed())
      retrying_.erase(offset);
    events_.erase(event);
    if (same == by_key_.end())
      return;
    same->second.erase(offset);
    if (same->second.empty())
      by_key_.erase(same);
    else
      make_ready(at(*same->second.begin()));
  }

  // -- attempts ---------------------------------------------------------------

  bool is_ready(log_offset offset) const {
    auto x = events_.find(offset);
    return x != events_.end()
           && ready_[queue_of(x->second)].contains({x->second.due_ms, offset});
  }

  std::optional<log_offset> first_due(size_t queue, wake_timer& timer,
                                      int64_t not_before_ms = 0) const {
    const auto& ready = ready_[queue];
    if (ready.empty()
        || !timer.is_due(std::max(ready.begin()->first, not_before_ms)))
      return {};
    return ready.begin()->second;
  }

  /// @pre an event of the queue is due
  log_offset find_retry(size_t queue, retry_turn turn, int64_t now_ms) const {
    if (turn == retry_turn::longest_due)
      return ready_[queue].begin()->second;
    log_offset best;
    auto fewest = std::numeric_limits<uint64_t>::max();
    for (auto [due_ms, offset] : ready_[queue]) {
      if (due_ms > now_ms)
        break;
      auto attempts = turn == retry_turn::newest
                        ? 0
                        : weighted_attempts(events_.at(offset));
      if (attempts < fewest || (attempts == fewest && offset > best)) {
        fewest = attempts;
        best = offset;
      }
    }
    return best;
  }

  const tracked_event& begin_attempt(log_offset offset) {
    auto& event = at(offset)->second;
    EVENTD_ASSERT(!event.in_flight);
    auto queue = queue_of(event);
    ready_[queue].erase({event.due_ms, offset});
    event.in_flight = true;
    ++in_flight_;
    ++queue_in_flight_[queue];
    return event;
  }

  /// The caller must then schedule, park or erase the event.
  entry end_attempt(log_offset offset) {
    auto event = at(offset);
    auto& open = queue_in_flight_[queue_of(event->second)];
    EVENTD_ASSERT(event->second.in_flight && open > 0);
    event->second.in_flight = false;
    --in_flight_;
    --open;
    return event;
  }

  // -- changing an event that is not scheduled --------------------------------

  void count_failure(entry event, int32_t status) {
    if (event->second.attempts < UINT32_MAX)
      ++event->second.attempts;
    event->second.last_status = status;
    retrying_.insert(event->first);
  }

  void begin_reply(entry found, const delivery_outcome& outcome) {
    auto& [offset, event] = *found;
    if (std::exchange(event.leg, delivery_leg::reply) != delivery_leg::reply) {
      event.attempts = 0;
      retrying_.erase(offset);
    }
    event.is_postponed = false;
    event.reply = outcome.reply;
    event.reply_headers = outcome.headers;
    reply_bytes_ += event.reply.records().size();
  }

  void begin_dead_letter(entry found, error_extensions error) {
    auto& [offset, event] = *found;
    release_reply(event);
    event.leg = delivery_leg::dead_letter;
    event.is_postponed = false;
    event.attempts = 0;
    event.error = std::move(error);
    retrying_.insert(offset);
  }

  void park(entry event) {
    EVENTD_ASSERT(!event->second.in_flight && !event->second.is_parked);
    event->second.is_parked = true;
    set_queued(event->second, true);
  }

  /// @param version of the cursor that must be durable first, or 0
  void schedule(entry event, int64_t due_ms, uint64_t version = 0) {
    EVENTD_ASSERT(!event->second.in_flight && event->second.version == 0);
    event->second.due_ms = due_ms;
    event->second.version = version;
    if (version != 0)
      uncommitted_.emplace(version, event->first);
    make_ready(event);
  }

  // -- ending a wait ----------------------------------------------------------

  void unschedule(entry event) {
    make_unready(event);
    uncommitted_.erase(std::exchange(event->second.version, 0));
  }

  void make_due(entry event, int64_t due_ms = 0) {
    make_unready(event);
    event->second.due_ms = due_ms;
    make_ready(event);
  }

  void unpark(entry event) {
    EVENTD_ASSERT(event->second.is_parked);
    event->second.is_parked = false;
    make_ready(event);
  }

  void on_committed(uint64_t version) {
    while (!uncommitted_.empty() && uncommitted_.begin()->first <= version) {
      auto event = at(uncommitted_.extract(uncommitted_.begin()).mapped());
      event->second.version = 0;
      make_ready(event);
    }
  }

  /// Visits all events, so only tests call it.
  void check_invariants() const {
    EVENTD_ASSERT(in_flight_ + queued_ <= events_.size());
    size_t scheduled = uncommitted_.size();
    for (const auto& ready : ready_)
      scheduled += ready.size();
    EVENTD_ASSERT(keeps_order_ || scheduled == waiting());
    size_t bytes = 0;
    size_t failed = 0;
    for (const auto& [offset, event] : events_) {
      bytes += event.reply.records().size();
      failed += event.has_failed() ? 1 : 0;
    }
    EVENTD_ASSERT(failed == retrying_.size() && bytes == reply_bytes_);
  }

private:
  /// An event that got no answer is less likely to be bad than a refused one.
  static uint64_t weighted_attempts(const tracked_event& event) {
    return uint64_t{event.attempts} * (event.last_status == 0 ? 1 : 4);
  }

  static tracked_event untried(uint64_t key, int64_t due_ms) {
    tracked_event event;
    event.key = key;
    event.due_ms = due_ms;
    return event;
  }

  static size_t queue_of(const tracked_event& event) {
    auto queue = index_of(event.wire_leg());
    return queue == first_attempts && event.attempts > 0 ? retries : queue;
  }

  void make_ready(entry found) {
    auto& [offset, event] = *found;
    if (event.in_flight || event.version != 0 || event.is_parked)
      return;
    auto same = by_key_.find(event.key);
    if (same != by_key_.end() && *same->second.begin() != offset)
      return;
    set_queued(event, false);
    ready_[queue_of(event)].emplace(event.due_ms, offset);
  }

  void make_unready(entry event) {
    EVENTD_ASSERT(!event->second.in_flight);
    ready_[queue_of(event->second)].erase({event->second.due_ms, event->first});
  }

  void set_queued(tracked_event& event, bool is_queued) {
    if (std::exchange(event.is_queued, is_queued) != is_queued)
      queued_ = is_queued ? queued_ + 1 : queued_ - 1;
  }

  void release_reply(tracked_event& event) {
    reply_bytes_ -= event.reply.records().size();
    event.reply = {};
    event.reply_headers.clear();
  }

  bool keeps_order_;
  tracked_map events_;
  std::set<log_offset> retrying_;
  std::array<ready_queue, 4> ready_;
  std::map<uint64_t, log_offset> uncommitted_; ///< By the version they need.
  /// Empty unless order is kept. The first event of each key may go.
  std::unordered_map<uint64_t, std::set<log_offset>> by_key_;
  std::array<uint32_t, 4> queue_in_flight_{};
  uint32_t in_flight_ = 0;
  size_t queued_ = 0;
  size_t reply_bytes_ = 0;
};

} // namespace eventd::actors
