// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the window does for the list of failed events, and for traces.

#include <algorithm>
#include <utility>

#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/retry_policy.hpp"

namespace eventd::actors {

const tracked_event* delivery_window::find(log_offset offset) const {
  auto event = tracked_.find(offset);
  return event == tracked_.end() ? nullptr : &event->second;
}

/// The subscriber did its work, and its reply cannot go anywhere.
bool delivery_window::has_bad_reply(delivery_leg leg,
                                    const delivery_outcome& outcome) const {
  return leg == delivery_leg::subscriber && !spec_.reply_uri.empty()
         && !outcome.reply_error.empty();
}

bool delivery_window::is_failure(delivery_leg leg,
                                 const delivery_outcome& outcome) const {
  return classify(outcome.status) != verdict::delivered
         || has_bad_reply(leg, outcome);
}

bool delivery_window::is_done(log_offset offset) const {
  if (tracked_.contains(offset))
    return false;
  auto range = range_reaching(offset);
  return offset < frontier()
         || (range != done_ahead_.end() && range->first <= offset);
}

log_offset delivery_window::touched() const {
  auto end = frontier();
  if (!done_ahead_.empty())
    end = std::max(end, done_ahead_.back().end);
  if (!tracked_.empty())
    end = std::max(end, tracked_.rbegin()->first + 1);
  return end;
}

void delivery_window::reopen(log_offset offset, uint64_t key, int64_t now_ms) {
  if (spec_.paused || !may_wait() || !is_done(offset))
    return;
  key = has_keys() ? key : 0;
  // It goes before the newer events of its key, but never beside one.
  if (auto queue = queues_.find(key);
      queue != queues_.end() && *queue->second.begin() > offset) {
    auto first = *queue->second.begin();
    const auto& newer = tracked_.at(first);
    if (newer.in_flight)
      return;
    ready_[queue_of(newer)].erase({newer.due_ms, first});
  }
  if (offset >= frontier()) {
    auto range = range_reaching(offset);
    auto whole = *range;
    range = done_ahead_.erase(range);
    if (offset + 1 < whole.end)
      range = done_ahead_.insert(range, {offset + 1, whole.end});
    if (whole.first < offset)
      done_ahead_.insert(range, {whole.first, offset});
  }
  tracked_event event;
  event.key = key;
  event.due_ms = now_ms;
  track(offset, std::move(event));
  forget_passed_ranges();
}

void delivery_window::abandon(log_offset offset) {
  auto event = tracked_.find(offset);
  if (event != tracked_.end() && event->second.in_flight) {
    event->second.is_abandoned = true;
  } else if (event != tracked_.end()) {
    finish(event);
  } else if (!is_done(offset)) { // After a restart it is a hole in the cursor.
    drop_fresh();
    done_ahead_.insert(range_reaching(offset), {offset, offset + 1});
    read_end_ = skip_known(read_end_);
    forget_passed_ranges();
  }
  ++version_;
}

void delivery_window::try_now(log_offset offset) {
  auto& event = tracked_.at(offset);
  if (event.in_flight)
    return;
  ready_[queue_of(event)].erase({event.due_ms, offset});
  event.due_ms = 0;
  make_ready(offset, event);
  hurried_ = offset;
}

event_fate delivery_window::give_up(log_offset offset,
                                    const delivery_outcome& last,
                                    int64_t now_ms) {
  auto event = tracked_.find(offset);
  auto& x = event->second;
  ready_[queue_of(x)].erase({x.due_ms, offset});
  uncommitted_.erase(std::exchange(x.version, 0));
  return end_leg(event, x.leg, last, now_ms);
}

} // namespace eventd::actors
