// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>

#include "actors/source/ping/cron.hpp"
#include "actors/source/plan.hpp"

/// Sends an event whenever a schedule comes due. Pure.
namespace eventd::actors {

/// What to send, and when.
struct tick_spec {
  std::string uid; ///< The object's uid, part of each event's id.
  /// The expression and its zone as text. If it has changed since the last
  /// tick, the source starts again from now.
  std::string schedule;
  cron_times times;
  zone_clock zone;
  source_event event; ///< Each tick adds its `id` and `time` to this.
};

/// The most bytes of data in an event that a source sends on a schedule.
inline constexpr size_t tick_data_max = size_t{512} << 10;

/// A source misses ticks while no node runs it, or while its sink is down. If
/// the oldest missed tick is at most this old, the source sends them all in
/// order, so at most 600. Otherwise it sends only the newest.
inline constexpr int64_t late_ticks_s = 600;

/// If the clock is set back by at most this much, the source waits, so that no
/// tick comes twice. After a larger step, it starts again from now.
inline constexpr int64_t clock_step_s = 86'400;

/// Each source delays its events by a fixed time below this, so that a thousand
/// sources do not all send at the same moment.
inline constexpr int64_t tick_spread_ms = 500;

std::shared_ptr<const source_plan> make_tick_plan(tick_spec given);

} // namespace eventd::actors
