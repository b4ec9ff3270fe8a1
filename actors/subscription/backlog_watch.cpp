// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/backlog_watch.hpp"

#include <algorithm>

#include "actors/base/budgets/storage_meter.hpp"
#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// Nothing reports that an obstacle is gone, so it expires after this time. If
/// it is still there, an attempt or a read hits it again before then.
constexpr int64_t obstacle_ms = 6'000;

wait_reason reason_for(const failure& why, bool is_to_group) {
  if (is_over_quota(why))
    return wait_reason::quota_exceeded;
  if (why.reason == workload_is_broken)
    return wait_reason::service_down;
  if (is_to_group
      && (why.reason == group_is_empty().reason || is_unavailable(why)
          || why == ec::not_found))
    return wait_reason::no_members;
  if (why == ec::no_responders)
    return is_to_group ? wait_reason::members_busy : wait_reason::in_line;
  return wait_reason::unavailable;
}

std::string with_detail(std::string text, std::string_view detail) {
  return detail.empty() ? text : text.append(": ").append(detail);
}

std::string name_of_oldest(const backlog_watch::facts& state) {
  return state.event_id.empty()
           ? "the event at offset " + std::to_string(state.offset.value)
           : "the event '" + std::string{state.event_id} + "'";
}

std::string words_for(wait_block block, const std::string& event) {
  if (block == wait_block::order)
    return "; to keep their order, newer events wait for " + event;
  if (block == wait_block::limit)
    return "; no new event is tried, because "
           + std::to_string(limits::waiting_events_max)
           + " are waiting for a retry, beginning with " + event;
  return {};
}

/// After a restart, only the status is known.
std::string error_of(const tracked_event* event, std::string_view known) {
  return known.empty() && event && event->last_status != 0
           ? "status " + std::to_string(event->last_status)
           : std::string{known};
}

std::string words_for_rate(const subscription_spec& spec) {
  return "the subscriber gets at most " + std::to_string(spec.rate)
         + " requests a second"
         + (spec.replay ? ", and live events go first" : "");
}

std::string words_for_line(delivery_leg leg, bool is_held,
                           const std::string& who) {
  if (leg == delivery_leg::dead_letter)
    return "the dead letter sink has not answered yet";
  return is_held ? "the events wait for their turn"
                 : who + " has not answered yet";
}

std::string words_for_due(const tracked_event& event,
                          const backlog_watch::facts& state) {
  auto left_ms = event.due_ms - state.now_ms;
  return left_ms > 0
           ? " is postponed until " + format_time(state.wall_ms + left_ms)
           : " was postponed, and is due";
}

/// Whether the event is postponed, and not overdue.
bool is_on_schedule(const tracked_event* event, int64_t now_ms) {
  return event && event->is_postponed && now_ms < event->due_ms + late_event_ms;
}

} // namespace

log_offset oldest_to_report(const delivery_window& window, log_offset end,
                            int64_t now_ms) {
  auto first = window.frontier();
  for (const auto& [offset, event] : window.tracked()) {
    if (!is_on_schedule(&event, now_ms)) {
      first = std::min(first, offset);
      break;
    }
  }
  return first < end && window.block(end) == wait_block::none ? first
                                                              : window.low();
}

bool backlog_watch::obstacle::stops_all() const {
  return reason == wait_reason::no_members
         || reason == wait_reason::service_down
         || reason == wait_reason::quota_exceeded;
}

const backlog_watch::obstacle*
backlog_watch::obstacle_of(delivery_leg leg, int64_t now_ms) const {
  const auto& x = obstacles_[index_of(leg)];
  return now_ms < x.until_ms ? &x : nullptr;
}

void backlog_watch::on_obstacle(delivery_leg leg, const failure& why,
                                bool is_to_group, int64_t now_ms) {
  obstacle met{reason_for(why, is_to_group), why.detail, now_ms + obstacle_ms};
  // A Service in a crash loop is starting half of the time.
  const auto* known = obstacle_of(leg, now_ms);
  if (!known || known->reason != wait_reason::service_down || met.stops_all())
    obstacles_[index_of(leg)] = std::move(met);
}

void backlog_watch::on_outcome(delivery_leg leg) {
  // Members may answer even though there are too few of them.
  if (auto& x = obstacles_[index_of(leg)];
      x.reason != wait_reason::members_busy)
    x.until_ms = 0;
}

bool backlog_watch::is_stopped(int64_t now_ms) const {
  const auto* x = obstacle_of(delivery_leg::subscriber, now_ms);
  return x && x->stops_all();
}

void backlog_watch::find_reason(const facts& state, backlog& report) const {
  const auto& window = state.window;
  auto because = [&report](wait_reason reason, std::string text) {
    report.reason = reason;
    report.message = std::move(text);
  };
  if (state.spec.paused || window.gone())
    return because(
      wait_reason::paused,
      state.spec.paused
        ? "delivery is paused"
        : "the subscriber has returned 410 Gone, so delivery is paused");
  auto name = name_of_oldest(state);
  std::string who = state.target;
  if (state.is_damaged)
    return because(wait_reason::damaged, name + " is damaged");
  const auto* event = window.find(state.offset);
  auto leg = event ? event->leg : delivery_leg::subscriber;
  auto attempts = event ? event->attempts : 0;
  const auto& target = window.health(leg);
  const auto* met = obstacle_of(leg, state.now_ms);
  auto is_stopped = met && met->stops_all();
  auto detail = is_stopped ? met->detail : error_of(event, state.last_error);
  auto fails = is_stopped || attempts > 0 || target.probing();
  if (fails && leg == delivery_leg::dead_letter)
    return because(
      wait_reason::sink_fails,
      with_detail("the dead letter sink does not accept " + name, detail));
  if (is_stopped)
    return because(met->reason, met->detail);
  if (fails && leg == delivery_leg::reply)
    return because(
      wait_reason::reply_fails,
      with_detail("the reply to " + name + " is not accepted", detail));
  // The short pause of a group after an obstacle is not a `Retry-After`.
  if (window.paused_until_ms(leg) > state.now_ms && !met)
    return because(wait_reason::retry_after,
                   with_detail(who + " has asked for a pause", detail));
  if (fails && target.is_unreachable())
    return because(wait_reason::subscriber_down,
                   with_detail(who + " cannot be reached", detail));
  if (is_on_schedule(event, state.now_ms))
    return because(wait_reason::postponed, name + words_for_due(*event, state));
  if (attempts > 0 && !event->is_postponed)
    return because(wait_reason::retrying,
                   with_detail(name + " has failed " + std::to_string(attempts)
                                 + (attempts == 1 ? " attempt" : " attempts"),
                               detail));
  if (met)
    return because(met->reason, met->reason == wait_reason::members_busy
                                  ? "no member of the group is free"
                                  : met->detail);
  auto is_paced = state.spec.rate > 0 && report.pending > window.in_flight()
                  && window.in_flight() < window.in_flight_limit();
  if (is_paced)
    return because(wait_reason::rate_limit, words_for_rate(state.spec));
  because(wait_reason::in_line,
          words_for_line(leg, report.pending > window.in_flight(), who));
}

backlog backlog_watch::describe(const facts& state) const {
  backlog report;
  report.lost = lost_;
  report.loss = loss_;
  report.lost_ms = state.lost_ms;
  report.counts_unwanted = lost_ > 0 && state.spec.filter != nullptr;
  report.is_losing
    = state.lost_ms > 0 && state.wall_ms < state.lost_ms + recent_trouble_ms;
  report.may_quote_events = has_private_errors_;
  report.filter_fails
    = filter_error_ms_ && state.now_ms < *filter_error_ms_ + recent_trouble_ms;
  report.pending = state.window.pending(state.end);
  if (report.pending == 0)
    return report;
  const auto& retrying = state.window.retrying();
  report.retrying = retrying.size();
  for (auto offset = retrying.rbegin(); offset != retrying.rend(); ++offset) {
    if (const auto* event = state.window.find(*offset); event->is_postponed)
      ++report.postponed;
    else
      report.retry_status = event->last_status;
  }
  report.above_low = state.offset - state.window.low();
  find_reason(state, report);
  report.block = state.window.block(state.end);
  report.message += words_for(report.block, name_of_oldest(state));
  if (report.reason == wait_reason::in_line && state.window.is_throttled())
    report.message += "; to save memory, the node sends fewer events at a time";
  report.since_ms = oldest ? oldest->stored_ms : 0;
  // A long job is not late if no other event waits for it.
  auto is_at_work
    = report.reason == wait_reason::in_line
      && report.retrying == report.postponed
      && report.pending <= state.window.in_flight() + report.postponed
      && !obstacle_of(delivery_leg::subscriber, state.now_ms);
  auto is_planned = report.reason == wait_reason::postponed
                    && report.block == wait_block::none;
  report.is_late = report.since_ms > 0 && !is_at_work && !is_planned
                   && state.wall_ms >= report.since_ms + late_event_ms;
  return report;
}

std::optional<int64_t> backlog_watch::next_change_ms(const backlog& told,
                                                     int64_t now_ms,
                                                     int64_t wall_ms) const {
  std::optional<int64_t> first;
  auto consider = [&](bool applies, int64_t at_ms) {
    if (applies && at_ms > now_ms)
      first = std::min(first.value_or(at_ms), at_ms);
  };
  auto shift_ms = now_ms - wall_ms;
  consider(told.since_ms > 0, told.since_ms + late_event_ms + shift_ms);
  consider(told.is_losing, told.lost_ms + recent_trouble_ms + shift_ms);
  consider(told.filter_fails, filter_error_ms_.value_or(0) + recent_trouble_ms);
  for (const auto& x : obstacles_)
    consider(told.pending > 0, x.until_ms);
  return first;
}

} // namespace eventd::actors
