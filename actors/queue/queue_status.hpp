// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/object/document.hpp"
#include "actors/protocol/queues.hpp"

namespace eventd::actors {

/// Returns the live figures of a Queue for its `status.eventd`. Pure.
/// @param own the failure if its QUEUE has not answered
/// @param exchange the report of an exchange of the queue that cannot route its
///   events, or null
json::object queue_figures(const result<queue_report>& own,
                           const queue_report* exchange, int64_t now_ms);

} // namespace eventd::actors
