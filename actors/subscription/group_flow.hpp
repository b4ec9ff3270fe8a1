// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>

#include "actors/subscription/event_table.hpp"

namespace eventd::limits {

/// The most events that a subscription has read but not tried, because their
/// key or member is busy. At the limit it stops reading. The lower limit
/// applies unless the oldest event is stuck.
inline constexpr size_t queued_events_max = 20'000;
inline constexpr size_t queued_events_usual_max = 1'000;

/// The lower limit in bytes, so that the entry cache still has these events.
inline constexpr size_t queued_bytes_usual_max = size_t{8} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// Keeps a busy member of a group from stalling the others. It parks that
/// member's events, and lets a `delivery_window` grow and read further ahead.
class group_flow {
public:
  /// Returns the open attempts that do not count towards the window.
  uint32_t excused() const { return excused_; }
  void excuse(uint32_t attempts) { excused_ = std::max(excused_, attempts); }
  void on_attempt_ended() { excused_ -= excused_ > 0 ? 1 : 0; }

  size_t queued_max() const {
    return looks_far_ ? limits::queued_events_max : queued_usual_max_;
  }

  void note_event_bytes(uint64_t bytes) {
    queued_usual_max_ = std::clamp<uint64_t>(
      limits::queued_bytes_usual_max / std::max<uint64_t>(bytes, 1), 1,
      limits::queued_events_usual_max);
  }

  void park(event_table& events, event_table::entry event, uint64_t member) {
    auto before = std::exchange(event->second.parked_for, member);
    parked_[member].insert(event->first);
    events.park(event);
    // The members have changed, so other parked events may have moved, too.
    if (before && *before != member)
      unpark(events, *before, 2);
  }

  /// Unparks two more events for each parked one that its member has taken.
  void on_taken(event_table& events, event_table::entry event) {
    if (auto member = std::exchange(event->second.parked_for, {}))
      unpark(events, *member, 2);
  }

  /// Call it before an event leaves the table.
  void forget(event_table::entry event) {
    if (!event->second.is_parked)
      return;
    auto own = parked_.find(*event->second.parked_for);
    EVENTD_ASSERT(own != parked_.end());
    own->second.erase(event->first);
    if (own->second.empty())
      parked_.erase(own);
  }

  /// Unparks the oldest event of each busy member a few times a second.
  void tick(event_table& events, wake_timer& timer) {
    look_ahead(events, timer);
    if (parked_.empty() || !timer.is_due(sample_ms_))
      return;
    sample_ms_ = timer.now_ms + sample_interval_ms;
    timer.wake_at(sample_ms_);
    for (auto own = parked_.begin(); own != parked_.end();)
      unpark(events, (own++)->first, 1);
  }

  void clear() {
    parked_.clear();
    excused_ = 0;
  }

private:
  static constexpr int64_t sample_interval_ms = 250;
  /// If the oldest event has waited this long, its member counts as slow.
  static constexpr int64_t slow_member_ms = 500;

  /// Events that are read far ahead drop out of the buffer, and have to be read
  /// again. So the window looks that far only to get past a slow member.
  void look_ahead(const event_table& events, wake_timer& timer) {
    if (events.queued() < queued_usual_max_) {
      looks_far_ = false;
    } else if (!looks_far_) {
      const auto& oldest = events.all().begin()->second;
      looks_far_
        = oldest.attempts > 0 || timer.is_due(oldest.due_ms + slow_member_ms);
    }
  }

  void unpark(event_table& events, uint64_t member, size_t count) {
    for (; count > 0 && events.may_wait(); --count) {
      auto own = parked_.find(member);
      if (own == parked_.end())
        return;
      auto event = events.at(*own->second.begin());
      forget(event);
      events.unpark(event);
    }
  }

  std::map<uint64_t, std::set<log_offset>> parked_; ///< By member.
  int64_t sample_ms_ = 0; ///< When parked events are next sent again.
  size_t queued_usual_max_ = limits::queued_events_usual_max;
  uint32_t excused_ = 0;
  bool looks_far_ = false;
};

} // namespace eventd::actors
