// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"

namespace eventd::bench {

/// Adds `publish`: how fast, and how late, events are acknowledged.
void add_publish(tools::command app);

/// Adds `deliver`: how fast and how late events reach subscribers.
void add_deliver(tools::command app);

/// Adds `replay`: how fast a channel is read.
void add_replay(tools::command app);

/// Adds `load`: stores a number of events, quickly.
void add_load(tools::command app);

/// Adds `sink`: a subscriber that stands alone.
void add_sink(tools::command app);

/// Adds `nothing`: the do-nothing server that statistics compare with.
void add_nothing(tools::command app);

/// Adds `verify`: whether what was acknowledged is there.
void add_verify(tools::command app);

/// Adds `session`: publishing, calls and many subscribers over WebSocket.
void add_session(tools::command app);

/// Adds `peer`: the same measurements of Redis, NATS and RabbitMQ.
void add_peer(tools::command app);

/// Adds `spread`: publishing through all nodes of eventd, NATS or RabbitMQ.
void add_spread(tools::command app);

/// Adds `store`: reads of a subject, and publishes on a condition.
void add_store(tools::command app);

/// Adds `delay`: a proxy that stands for the network between nodes.
void add_delay(tools::command app);

} // namespace eventd::bench
