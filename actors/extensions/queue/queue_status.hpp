// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/queues.hpp"

namespace eventd::actors {

/// Returns the live statistics of a Queue for its `status.eventd`. Pure.
/// @param own the failure if its QUEUE has not answered
/// @param exchange the report of an exchange of the queue that cannot route its
///   events, or null
json::object queue_statistics(const result<queue_report>& own,
                              const queue_report* exchange, int64_t now_ms);

json::object client_to_json(const client_name& client);
json::object receiver_to_json(const receiver_report& receiver);

/// Returns "; consumer 'a' of connection … got it at …", or an empty text if
/// the report names no holder.
std::string holder_in_words(const queue_report& report);

} // namespace eventd::actors
