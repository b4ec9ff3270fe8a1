// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <vector>

#include <caf/actor_system.hpp>

#include "actors/base/protocol/interfaces.hpp"

namespace eventd::runtime {

/// Returns a DISPATCHER that spreads deliveries over those of the I/O threads.
/// All deliveries to one URL go to the same one, and so share its connections.
///
/// It has no mailbox: the sender's thread puts the request straight into the
/// inbox of the chosen dispatcher, which answers the sender.
/// @pre `dispatchers` is not empty
actors::dispatcher_actor
make_delivery_switch(caf::actor_system& system,
                     std::vector<actors::dispatcher_actor> dispatchers);

} // namespace eventd::runtime
