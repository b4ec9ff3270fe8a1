// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/subscription/event_table.hpp"
#include "actors/subscription/read_ahead.hpp"

namespace eventd::actors {

/// Picks new events, one at a time, for a subscriber that keeps failing. Such a
/// probe shows whether the subscriber is down, or the earlier events were bad.
class probe_picker {
public:
  explicit probe_picker(delivery_ordering ordering) : ordering_(ordering) {}

  /// Returns the probe that has not been answered yet.
  const std::optional<log_offset>& in_flight() const { return probe_; }

  bool may_probe(const leg_health& target) const {
    return target.takes_probes() && ordering_ != delivery_ordering::ordered;
  }

  void on_attempt_ended(log_offset offset) {
    if (probe_ == offset)
      probe_.reset();
  }

  /// Returns the next probe if one is due, and makes sure that it is tracked.
  /// @param is_for_webhook a probe costs only one of an event's many attempts
  std::optional<log_offset> next(leg_health& target, read_ahead& ahead,
                                 event_table& events, wake_timer& timer,
                                 bool is_for_webhook = false) {
    EVENTD_ASSERT(target.probing());
    if (!target.takes_probes()
        && (is_for_webhook || !retries_soon(events, timer.now_ms)))
      if (auto at_ms = target.look_again(timer.now_ms))
        timer.wake_at(at_ms);
    if (probe_ && !timer.is_due(deadline_ms_))
      return {};
    if (std::exchange(probe_, {}))
      target.on_failed_probe(timer.now_ms);
    deadline_ms_ = timer.now_ms + timeout_ms;
    if (may_probe(target))
      probe_ = pick(target, ahead, events, timer);
    return probe_;
  }

private:
  /// The next probe waits this long for the answer to the one before.
  static constexpr int64_t timeout_ms = 1'000;

  /// Whether a retry will show in time that the subscriber is back.
  static bool retries_soon(const event_table& events, int64_t now_ms) {
    constexpr int64_t soon_ms = 35'000; // Covers the default retry schedule.
    const auto& ready = events.ready(event_table::retries);
    return events.in_flight(event_table::retries) > 0
           || (!ready.empty() && ready.begin()->first <= now_ms + soon_ms);
  }

  std::optional<log_offset> pick(leg_health& target, read_ahead& ahead,
                                 event_table& events, wake_timer& timer) const {
    auto has_fresh = !ahead.fresh().empty() && events.may_wait();
    if ((!has_fresh && events.ready(event_table::first_attempts).empty())
        || !timer.is_due(target.probe_ms()))
      return {};
    auto turn = target.failed_probes();
    auto index = has_fresh ? choose(turn, ahead.fresh(), events) : std::nullopt;
    // Untried events that are tracked already get every third turn.
    if (!index || turn % 3 == 2)
      if (auto offset = events.first_due(event_table::first_attempts, timer))
        return offset;
    if (index) {
      auto event = ahead.take(*index);
      events.add_fresh(event, timer.now_ms);
      return event.offset;
    }
    target.put_off_probe(timer.now_ms);
    timer.wake_at(target.probe_ms());
    return {};
  }

  /// Returns the index of a fresh event that overtakes none of its key. Bad
  /// events often come in runs, so every other probe takes the newest, and the
  /// others are spread evenly by the golden ratio.
  std::optional<size_t> choose(int64_t turn,
                               const read_ahead::fresh_list& fresh,
                               const event_table& events) const {
    auto size = fresh.size();
    auto share = static_cast<uint32_t>(turn / 2) * 0x9e3779b9U;
    size_t index = turn % 2 == 0 ? size - 1 : uint64_t{share} * size >> 32U;
    if (ordering_ != delivery_ordering::by_key)
      return index;
    for (size_t back = 0; back < size; ++back)
      if (auto key = fresh[(index + size - back) % size].key;
          !events.has_key(key))
        return std::ranges::find(fresh, key, &fresh_event::key) - fresh.begin();
    return {};
  }

  delivery_ordering ordering_;
  std::optional<log_offset> probe_;
  int64_t deadline_ms_ = 0;
};

} // namespace eventd::actors
