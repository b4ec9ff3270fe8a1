// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/schedule.hpp"

/// A timer is a delayed event whose lineage has a digest of its request. So
/// every dedup window on its way can tell it from other timers with the same id
/// (decision 42). Pure.
namespace eventd::actors {

/// Marks the events that have no lineage yet. Marks are stored, so they are the
/// same in every build.
event_batch with_timer_marks(const event_batch& events,
                             const delivery_time& when);

/// Whether the event is a timer in the channel that it was published to.
bool has_timer_mark(const event_view& event);

} // namespace eventd::actors
