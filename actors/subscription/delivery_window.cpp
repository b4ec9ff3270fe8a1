// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/delivery_window.hpp"

#include <algorithm>
#include <limits>

#include "actors/protocol/group_hints.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

const tracked_event& delivery_window::at(const delivery_step& sent) const {
  EVENTD_ASSERT(is_current(sent));
  return tracked_.at(sent.offset);
}

bool delivery_window::is_current(const delivery_step& sent) const {
  return sent.generation == generation_;
}

// -- what becomes of an event -------------------------------------------------

event_fate delivery_window::on_outcome(const delivery_step& sent,
                                       const delivery_outcome& outcome,
                                       int64_t now_ms,
                                       uint32_t chance_permille) {
  auto was_probe = probe_ == sent.offset;
  auto event = end_attempt(sent);
  if (event == tracked_.end())
    return event_fate::forgotten;
  unpark(std::exchange(event->second.parked_for, {}), 2);
  if (!outcome.hints.is_of_one_member)
    judge_target(sent, was_probe, outcome, now_ms);
  if (!is_failure(sent.leg, outcome))
    return on_delivered(event, sent.leg, outcome, now_ms);
  return on_failed(event, sent.leg, outcome, now_ms, chance_permille);
}

void delivery_window::put_back(const delivery_step& sent, int64_t due_ms) {
  auto event = end_attempt(sent);
  if (event == tracked_.end())
    return;
  event->second.due_ms = due_ms;
  make_ready(event->first, event->second);
}

delivery_window::tracked_map::iterator
delivery_window::end_attempt(const delivery_step& sent) {
  if (!is_current(sent)) {
    EVENTD_ASSERT(orphans_ > 0);
    --orphans_;
    return tracked_.end();
  }
  auto event = tracked_.find(sent.offset);
  EVENTD_ASSERT(event != tracked_.end() && event->second.in_flight);
  event->second.in_flight = false;
  --in_flight_;
  excused_ -= excused_ > 0 ? 1 : 0;
  --queue_in_flight_[queue_of(event->second)];
  if (probe_ == sent.offset)
    probe_.reset();
  if (!event->second.is_abandoned)
    return event;
  finish(event);
  return tracked_.end();
}

void delivery_window::judge_target(const delivery_step& sent, bool was_probe,
                                   const delivery_outcome& outcome,
                                   int64_t now_ms) {
  // It asks for a rest from all events, not only from this one.
  auto& rest_until_ms = rest_until_ms_[index_of(sent.leg)];
  rest_until_ms
    = std::max(rest_until_ms, now_ms
                                + asked_pause_ms(spec_.delivery, outcome.status,
                                                 outcome.retry_after_ms));
  auto& target = health_[index_of(sent.leg)];
  auto judged = classify(outcome.status);
  if (judged != verdict::retriable)
    return target.on_answer(in_flight_max(),
                            judged == verdict::delivered && sent.attempt == 1);
  target.on_failure(now_ms, outcome.hints.is_unreachable);
  if (was_probe && target.probing())
    target.on_failed_probe(now_ms);
  // Nothing is held for one that is away: it is read again when needed.
  if (sent.leg == delivery_leg::subscriber && target.probing()
      && target.is_unreachable())
    drop_fresh();
}

event_fate delivery_window::on_delivered(tracked_map::iterator event,
                                         delivery_leg leg,
                                         const delivery_outcome& outcome,
                                         int64_t now_ms) {
  auto& x = event->second;
  // As in Knative, 202 says "accepted", whatever its body holds.
  if (leg == delivery_leg::subscriber && !spec_.reply_uri.empty()
      && outcome.status != 202 && !outcome.reply.empty()) {
    if (x.leg != delivery_leg::reply) {
      x.attempts = 0;
      retrying_.erase(event->first);
    }
    x.leg = delivery_leg::reply;
    x.due_ms = now_ms;
    hold_reply(x, outcome);
    make_ready(event->first, x);
    return event_fate::goes_on;
  }
  auto fate = leg == delivery_leg::dead_letter ? event_fate::dead_lettered
                                               : event_fate::delivered;
  ++(fate == event_fate::delivered ? totals_.delivered : totals_.dead_lettered);
  finish(event);
  return fate;
}

event_fate delivery_window::on_failed(tracked_map::iterator event,
                                      delivery_leg leg,
                                      const delivery_outcome& outcome,
                                      int64_t now_ms,
                                      uint32_t chance_permille) {
  auto& x = event->second;
  ++totals_.attempts_failed;
  if (x.attempts < std::numeric_limits<uint32_t>::max())
    ++x.attempts;
  retrying_.insert(event->first);
  x.last_status = outcome.status;
  if (leg == delivery_leg::subscriber && asks_to_stop(outcome.status))
    gone_ = true;
  if (leg == delivery_leg::reply && spec_.reply_uri.empty()) {
    ++totals_.delivered; // `reply` was taken away: replies are dropped.
    finish(event);
    return event_fate::delivered;
  }
  auto has_sink = !spec_.dead_letter_uri.empty();
  // Asked again, the subscriber would do its work twice for the same reply.
  auto move = has_bad_reply(leg, outcome)
                ? last_resort(has_sink)
                : after_failure(spec_.delivery, has_sink,
                                {leg, x.attempts, outcome.status,
                                 outcome.retry_after_ms, chance_permille});
  auto sink_is_closed
    = leg == delivery_leg::dead_letter && (!has_sink || ends_loop(outcome));
  if (move.what != next_move::kind::retry || sink_is_closed)
    return end_leg(event, leg, outcome, now_ms);
  x.due_ms = now_ms + move.delay_ms;
  if (!is_endless(leg)) {
    must_commit(event->first, x);
    return event_fate::goes_on;
  }
  // A crash may forget this attempt: its number decides nothing.
  if (retried_.second != version_)
    retried_.first = version_;
  retried_.second = ++version_;
  make_ready(event->first, x);
  return event_fate::goes_on;
}

/// The event gets no more attempts on this leg.
event_fate delivery_window::end_leg(tracked_map::iterator event,
                                    delivery_leg leg,
                                    const delivery_outcome& outcome,
                                    int64_t now_ms) {
  if (leg == delivery_leg::dead_letter || spec_.dead_letter_uri.empty()) {
    record_given_up(event->first, outcome, url_of(leg));
    finish(event);
    urgent_version_ = version_;
    return event_fate::given_up;
  }
  auto& x = event->second;
  release_reply(x);
  x.leg = delivery_leg::dead_letter;
  retrying_.insert(event->first);
  x.attempts = 0;
  x.error = make_error_extensions(url_of(leg), outcome);
  x.due_ms = now_ms;
  must_commit(event->first, x);
  return event_fate::goes_on;
}

void delivery_window::record_given_up(log_offset offset,
                                      const delivery_outcome& outcome,
                                      const std::string& url) {
  ++given_up_;
  if (last_given_up_.size() == limits::given_up_kept_max)
    last_given_up_.erase(last_given_up_.begin());
  auto code = outcome.reply_error.empty() ? outcome.status : bad_reply_code;
  last_given_up_.push_back({offset, code, describe(url, outcome)});
}

void delivery_window::hold_reply(tracked_event& event,
                                 const delivery_outcome& outcome) {
  event.reply = outcome.reply;
  event.reply_headers = outcome.headers;
  replies_held_bytes_ += event.reply.records().size();
}

void delivery_window::release_reply(tracked_event& event) {
  replies_held_bytes_ -= event.reply.records().size();
  event.reply = {};
  event.reply_headers.clear();
}

void delivery_window::track(log_offset offset, tracked_event event) {
  if (spec_.ordering != delivery_ordering::unordered)
    queues_[event.key].insert(offset);
  replies_held_bytes_ += event.reply.records().size();
  if (event.has_failed())
    retrying_.insert(offset);
  auto [added, is_new] = tracked_.emplace(offset, std::move(event));
  EVENTD_ASSERT(is_new);
  make_ready(offset, added->second);
}

void delivery_window::finish(tracked_map::iterator event) {
  auto offset = event->first;
  auto& x = event->second;
  EVENTD_ASSERT(!x.in_flight);
  ready_[queue_of(x)].erase({x.due_ms, offset});
  uncommitted_.erase(x.version);
  release_reply(x);
  forget_parked(offset, x);
  auto key = x.key;
  set_queued(x, false);
  if (x.has_failed())
    retrying_.erase(offset);
  tracked_.erase(event);
  // It came from a cursor, and reading has not got so far.
  if (offset >= frontier())
    done_ahead_.insert(range_reaching(offset), {offset, offset + 1});
  ++version_;
  auto queue = queues_.find(key);
  if (queue == queues_.end())
    return;
  queue->second.erase(offset);
  if (queue->second.empty()) {
    queues_.erase(queue);
    return;
  }
  auto head = *queue->second.begin();
  make_ready(head, tracked_.at(head));
}

void delivery_window::make_ready(log_offset offset, tracked_event& event) {
  if (event.in_flight || event.version != 0 || is_parked(offset, event))
    return;
  auto queue = queues_.find(event.key);
  if (queue != queues_.end() && *queue->second.begin() != offset)
    return;
  set_queued(event, false);
  ready_[queue_of(event)].emplace(event.due_ms, offset);
}

void delivery_window::must_commit(log_offset offset, tracked_event& event) {
  event.version = ++version_;
  urgent_version_ = version_;
  uncommitted_.emplace(event.version, offset);
}

void delivery_window::on_committed(uint64_t version) {
  while (!uncommitted_.empty() && uncommitted_.begin()->first <= version) {
    auto offset = uncommitted_.begin()->second;
    uncommitted_.erase(uncommitted_.begin());
    auto& event = tracked_.at(offset);
    event.version = 0;
    make_ready(offset, event);
  }
}

delivery_leg delivery_window::wire_leg(const tracked_event& event) {
  if (event.leg == delivery_leg::reply && event.reply.empty())
    return delivery_leg::subscriber;
  return event.leg;
}

size_t delivery_window::queue_of(const tracked_event& event) {
  auto leg = wire_leg(event);
  return leg == delivery_leg::subscriber && event.attempts > 0 ? retry_queue
                                                               : index_of(leg);
}

const std::string& delivery_window::url_of(delivery_leg leg) const {
  if (leg == delivery_leg::reply)
    return spec_.reply_uri;
  return leg == delivery_leg::dead_letter ? spec_.dead_letter_uri
                                          : spec_.subscriber_uri;
}

} // namespace eventd::actors
