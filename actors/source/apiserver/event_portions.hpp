// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "actors/source/apiserver/position.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

/// Events in the portions in which SOURCE takes them. Each portion has the
/// marks that hold after its last event, so that none is told again.
class event_portions {
public:
  /// Makes room for an event.
  /// @param position does not count the event yet
  void prepare(const source_event& next, watch_position& position);
  /// @pre `prepare` was called for it
  void add(source_event next);
  /// Ends the portion, if it has events.
  /// @param only_marks ends it also without events
  void end(watch_position& position, bool only_marks = false);

  /// The next complete portion; none: there is none.
  std::optional<emit_events> take();

private:
  std::deque<emit_events> ready_;
  emit_events open_;
  size_t bytes_ = 0; ///< Of the open one.
};

} // namespace eventd::actors
