// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/extensions/queue/topology.hpp"
#include "runtime/gateway/bus/event_search.hpp"

/// The part of a trace that is about queues. Each has its own copy of a
/// message, with the same source and id.
namespace eventd::runtime {

struct traced_queue {
  actors::target_ptr target;
  bool matches = true; ///< Today's bindings would lead the event there.
};

/// Returns the queue whose log has the event, or all queues that its exchange
/// leads to. Those that match come first.
task<result<std::vector<traced_queue>>> queues_of(bus& on,
                                                  const found_event& at);

struct queue_fate {
  std::string_view state;
  std::string detail;
  std::optional<uint64_t> offset = {}; ///< Of the copy in the queue's log.
  std::string dead_letter_log = {};    ///< Set if it was to be searched.
  caused_events dead_letter = {};      ///< At most one.
};

/// Returns what has become of the event in one queue.
/// @param may_read whether the log of the dead letters may be searched
task<queue_fate>
fate_in_queue(const event_search& search, const traced_queue& queue,
              const found_event& at,
              const std::function<bool(const std::string&)>& may_read);

} // namespace eventd::runtime
