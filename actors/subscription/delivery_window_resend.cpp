// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the window does for the list of failed events, and for traces.

#include <algorithm>

#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/retry_policy.hpp"

namespace eventd::actors {

const delivery_window::tracked_event*
delivery_window::find(log_offset offset) const {
  auto event = tracked_.find(offset);
  return event == tracked_.end() ? nullptr : &event->second;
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
  event.key = has_keys() ? key : 0;
  event.due_ms = now_ms;
  track(offset, std::move(event));
  forget_passed_ranges();
}

void delivery_window::abandon(log_offset offset) {
  if (auto event = tracked_.find(offset);
      event != tracked_.end() && !event->second.in_flight)
    finish(event);
}

} // namespace eventd::actors
