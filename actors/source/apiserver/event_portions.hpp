// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "actors/source/apiserver/position.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Splits events into portions that SOURCE accepts. Each portion has the marks
/// that hold after its last event, so that a restart repeats no event.
class event_portions {
public:
  /// Ends the current portion if the event does not fit into it.
  /// @param position must not count the event yet
  void prepare(const source_event& next, watch_position& position);
  /// @pre `prepare` was called for this event
  void add(source_event next);
  /// Ends the current portion, if it has events.
  /// @param only_marks ends it even without events
  void end(watch_position& position, bool only_marks = false);

  /// Returns the next complete portion, if there is one.
  std::optional<emit_events> take();

private:
  std::deque<emit_events> ready_;
  emit_events open_;
  size_t bytes_ = 0; ///< The size of `open_`.
};

} // namespace eventd::actors
