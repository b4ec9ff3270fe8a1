// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Gives each event its time, and finds the event for a given time.

#include <algorithm>
#include <utility>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/channel/channel.hpp"

namespace eventd::actors {

namespace {

/// If the wall clock goes back by no more than this, that does not count as
/// being set back. New events then get the time of the previous one.
constexpr uint64_t clock_slack_ms = 1'000;

} // namespace

log_time channel_state::log_now() const {
  return clock_.now(clock_ms(self_));
}

void channel_state::begin_clocks(const channel_place& place) {
  clock_
    = storage::log_clock{place.logged_at, wiring_.wall_ms(), clock_ms(self_)};
  stored_at_ = place.stored_at;
  timed_ms_ = clock_ms(self_);
  clock_steps_ = place.clock_steps;
}

/// Returns the wall time for the next entry, which begins at `first`.
log_time channel_state::wall_now(log_offset first) {
  log_time now{static_cast<uint64_t>(wiring_.wall_ms())};
  auto steady = clock_ms(self_);
  auto ran = static_cast<uint64_t>(steady - std::exchange(timed_ms_, steady));
  auto last = std::exchange(stored_at_, now);
  log_time since{now.value - std::min(now.value, ran)};
  if (now.value + clock_slack_ms < last.value) {
    clock_steps_.went_back(first, since, last);
    keep_clock_steps();
  } else if (now.value > last.value + ran + clock_slack_ms) {
    if (clock_steps_.went_ahead(first, since, last))
      keep_clock_steps();
  } else {
    stored_at_ = std::max(now, last);
  }
  return stored_at_;
}

void channel_state::keep_clock_steps() {
  if (memory_)
    return;
  // This fails only if another node leads, or this one stops. `begin_clocks`
  // copes with missing steps.
  self_
    ->request(wiring_.shard, caf::infinite, atom::commit_v,
              cursor_commit{storage::clock_steps::row_of(info_.id), info_.id,
                            clock_steps_.encode(), true})
    .then([](caf::unit_t) {}, [](const caf::error&) {});
}

/// Returns none if the event is not in the tail cache.
std::optional<log_time> channel_state::time_in_tail(log_offset at) const {
  std::vector<event_batch> found;
  wiring_.tail->read(info_.id, at, 1, 1, found);
  if (found.empty())
    return {};
  return found.front().stored_at;
}

/// The newest events may not have their rows on the disk yet. So this searches
/// the tail cache first, and asks the disk only about older events.
void channel_state::answer_locate(
  log_time when, caf::typed_response_promise<log_offset> promise) {
  auto among = clock_steps_.around(when);
  auto first = std::clamp(among.first, start_, end_);
  auto high = std::clamp(among.end, start_, end_);
  if (memory_) {
    promise.deliver(memory_->locate(when, first, high));
    return;
  }
  auto low = first;
  auto older_is_in_tail = false;
  while (low < high) {
    auto middle = low + (high - low) / 2;
    auto stored_at = time_in_tail(middle);
    if (stored_at && *stored_at >= when) {
      high = middle;
    } else {
      older_is_in_tail = stored_at.has_value();
      low = middle + 1;
    }
  }
  if (older_is_in_tail || low == first) {
    promise.deliver(low);
    return;
  }
  self_
    ->request(wiring_.reader, caf::infinite, atom::locate_v, info_, when, first,
              low)
    .then([this, promise](
            log_offset at) mutable { promise.deliver(std::max(at, start_)); },
          [promise](const caf::error& why) mutable { promise.deliver(why); });
}

} // namespace eventd::actors
