// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "actors/base/protocol/messages.hpp"

/// A batch passes an EventTransform in two steps. First each event is delivered
/// with `hold_note`, so the last transform returns the delivery that it would
/// have made. Then the sender makes these deliveries itself. Pure.
namespace eventd::actors {

/// Returns an outcome that carries `next` back to the sender. It has no target
/// if there is nothing to pass on.
/// @pre `next` has no secrets
delivery_outcome hold_delivery(delivery_request next);

/// Returns none if the event was not held. A node of 0.14 passes it on at once.
std::optional<delivery_request> held_delivery(delivery_outcome outcome);

/// The `reason` with which the CHANNEL SENDER gives joined deliveries back,
/// because their target is no channel of this cluster.
inline constexpr const char* not_our_channel = "NotOurChannel";

/// Returns one request, which the CHANNEL SENDER stores with one append.
/// @pre there are some, and they differ only in their events and headers
result<delivery_request> join_deliveries(std::span<const delivery_request> all);

std::vector<delivery_request> split_deliveries(delivery_request joined);

} // namespace eventd::actors
