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
  std::string uid; ///< Of the object. Part of each event's id.
  /// The expression and its zone as text. If it is another one than at the last
  /// tick, the source starts again from now.
  std::string schedule;
  cron_times times;
  zone_clock zone;
  source_event event; ///< Of each tick, but for `id` and `time`.
};

/// Ticks that nobody sent, because no node ran the source or its sink took no
/// events: if the oldest of them is not older than this, each is sent, one
/// after the other. Otherwise only the newest is. So there are at most 600.
inline constexpr int64_t late_ticks_s = 600;

/// Up to this much, a clock that is set back is waited for, so that no tick
/// comes twice. After a larger step the source starts again from now.
inline constexpr int64_t clock_step_s = 86'400;

/// Events are sent up to this much after their tick, always the same for one
/// source, so that a thousand sources do not all send in the same moment.
inline constexpr int64_t tick_spread_ms = 500;

std::shared_ptr<const source_plan> make_tick_plan(tick_spec spec);

} // namespace eventd::actors
