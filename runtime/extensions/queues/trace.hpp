// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <vector>

#include "runtime/gateway/bus/queue_view.hpp"

/// The part of a trace that is about queues: see `queue_view`.
namespace eventd::runtime {

task<result<std::vector<traced_queue>>> queues_of(bus& on,
                                                  const found_event& at);

task<queue_fate> fate_in_queue(const event_search& search,
                               const traced_queue& queue, const found_event& at,
                               const queue_view::log_check& may_read);

/// @pre the target is a queue that has an object
queue_ref
reference_to(const std::shared_ptr<const actors::route_target>& queue);

} // namespace eventd::runtime
