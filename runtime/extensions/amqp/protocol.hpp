// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "runtime/gateway/server/listener.hpp"

namespace eventd::runtime::amqp {

/// Returns AMQP 0-9-1 as RabbitMQ speaks it, for one node.
/// @param pool_bytes the memory for all sessions
/// @param without_copies the values of --amqp-no-copies
std::shared_ptr<wire_protocol>
make_protocol(size_t pool_bytes, std::vector<std::string> without_copies = {});

struct node_state;

/// @pre `made` comes from `make_protocol`
node_state& state_of(wire_protocol& made);

} // namespace eventd::runtime::amqp
