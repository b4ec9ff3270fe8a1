// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sizes the window, and holds events back for busy members of a group.

#include <algorithm>
#include <utility>

#include "actors/protocol/group_hints.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// This many events wait in the group for each member, so that it never waits
/// for the next one. Parked events may fill twice as many places. Otherwise new
/// events would always take the free ones first.
constexpr uint64_t member_backlog = 32;

/// Without a limit, an event that always takes too long would come for ever.
constexpr uint8_t spared_attempts_max = 3;

constexpr int64_t sample_interval_ms = 250;

/// If the oldest event has waited so long, its member counts as slow.
constexpr int64_t slow_member_ms = 500;

} // namespace

uint32_t delivery_window::in_flight_max() const {
  return spec_.max_in_flight == window_of_members
           ? limits::in_flight_default
           : std::min(spec_.max_in_flight, limits::in_flight_max);
}

uint32_t delivery_window::in_flight_limit() const {
  return spec_.ordering == delivery_ordering::ordered
           ? 1
           : std::min(in_flight_max() + excused_, limits::in_flight_max);
}

bool delivery_window::is_full() const {
  auto has_more = !ready_[index_of(delivery_leg::subscriber)].empty()
                  || !ready_[retry_queue].empty()
                  || (!fresh_.empty() && may_read_on());
  return has_more && spec_.ordering != delivery_ordering::ordered
         && !spec_.paused && !gone_ && !probing()
         && in_flight() >= in_flight_limit()
         && in_flight_limit() < limits::in_flight_max;
}

void delivery_window::excuse(uint64_t attempts) {
  excused_ = std::max(
    excused_, static_cast<uint32_t>(std::min<uint64_t>(attempts, in_flight_)));
}

void delivery_window::hold(const delivery_step& sent, int64_t until_ms) {
  put_back(sent, 0);
  auto& rest_until_ms = rest_until_ms_[static_cast<size_t>(sent.leg)];
  rest_until_ms = std::max(rest_until_ms, until_ms);
}

bool delivery_window::suspect(const delivery_step& sent, bool is_sure) {
  auto is_guarded = spec_.delivery.retry && !spec_.dead_letter_uri.empty();
  if (!is_current(sent) || sent.leg == delivery_leg::dead_letter
      || (!is_sure && !is_guarded))
    return false;
  auto& event = tracked_.at(sent.offset);
  return (std::exchange(event.was_lost, true) || is_guarded)
         && std::exchange(event.is_suspect, true);
}

bool delivery_window::spare(const delivery_step& sent, int64_t now_ms) {
  auto move = after_failure(spec_.delivery, !spec_.dead_letter_uri.empty(),
                            {sent.leg, sent.attempt, 0, {}, 0});
  if (!is_current(sent) || move.what == next_move::kind::retry
      || at(sent).spared == spared_attempts_max)
    return false;
  ++tracked_.at(sent.offset).spared;
  put_back(sent, now_ms);
  return true;
}

// -- busy members -------------------------------------------------------------

std::optional<uint64_t>
delivery_window::backlog_for(const delivery_step& sent) const {
  const auto& event = at(sent);
  if (!has_keys() || event.leg != delivery_leg::subscriber
      || event.attempts > 0)
    return {};
  return event.parked_for ? 2 * member_backlog : member_backlog;
}

void delivery_window::park(const delivery_step& sent, uint64_t member) {
  bucket_.give_back();
  auto event = end_attempt(sent);
  if (event == tracked_.end())
    return;
  auto before = std::exchange(event->second.parked_for, member);
  parked_[member].insert(sent.offset);
  set_queued(event->second, true);
  // The members have changed, so the events parked with it may have moved, too.
  if (before != member)
    unpark(before, 2);
}

/// Events that are read far ahead drop out of the buffer, and have to be read
/// again. So the window looks that far only to get past a slow member.
void delivery_window::look_ahead(int64_t now_ms, int64_t& wake_ms) {
  if (queued_ < limits::queued_events_usual_max) {
    looks_far_ = false;
  } else if (!looks_far_) {
    const auto& oldest = tracked_.begin()->second;
    auto slow_ms = oldest.due_ms + slow_member_ms;
    looks_far_ = oldest.attempts > 0 || now_ms >= slow_ms;
    if (!looks_far_)
      wake_ms = std::min(wake_ms, slow_ms);
  }
}

void delivery_window::set_queued(tracked_event& event, bool is_queued) {
  if (std::exchange(event.is_queued, is_queued) != is_queued)
    queued_ = is_queued ? queued_ + 1 : queued_ - 1;
}

bool delivery_window::is_parked(log_offset offset,
                                const tracked_event& event) const {
  auto own = event.parked_for ? parked_.find(*event.parked_for) : parked_.end();
  return own != parked_.end() && own->second.contains(offset);
}

void delivery_window::unpark(std::optional<uint64_t> member, size_t events) {
  for (; member && events > 0 && may_wait(); --events) {
    auto own = parked_.find(*member);
    if (own == parked_.end())
      return;
    auto offset = *own->second.begin();
    auto& event = tracked_.at(offset);
    forget_parked(offset, event);
    make_ready(offset, event);
  }
}

void delivery_window::sample_parked(int64_t now_ms, int64_t& wake_ms) {
  if (parked_.empty())
    return;
  if (now_ms >= sample_ms_) {
    sample_ms_ = now_ms + sample_interval_ms;
    for (auto own = parked_.begin(); own != parked_.end();)
      unpark((own++)->first, 1);
  }
  wake_ms = std::min(wake_ms, sample_ms_);
}

void delivery_window::forget_parked(log_offset offset,
                                    const tracked_event& event) {
  if (!event.parked_for || !is_parked(offset, event))
    return;
  auto own = parked_.find(*event.parked_for);
  own->second.erase(offset);
  if (own->second.empty())
    parked_.erase(own);
}

} // namespace eventd::actors
