// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <span>

#include "tools/client/partitions.hpp"
#include "tools/replay/event_source.hpp"

namespace eventd::replay {

/// A span, and how far a replay has come in it.
struct open_span {
  tools::partition_span span;
  uint64_t next = 0; ///< The first offset that was not sent.

  friend bool operator==(const open_span&, const open_span&) = default;
};

struct merge_visitor {
  /// Called before the lines of another span are visited.
  std::function<void(open_span&)> on_span;
  /// Has to move `open_span::next` past what it has taken.
  event_visitor lines;
  /// The span has no more events below this offset.
  /// @param is_removed retention has taken them since the replay was planned
  std::function<void(uint64_t next, bool is_removed)> on_skip;
};

/// Visits the rest of the spans in the order in which their events were stored,
/// and a sealed log first. So a key keeps its order, even if it has changed its
/// partition. It reads the spans in turn and in pieces, which share a bounded
/// amount of memory.
result<void> read_merged(event_source& source, std::span<open_span> spans,
                         const merge_visitor& visitor);

} // namespace eventd::replay
