// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/amqp/session.hpp"

/// Checks RabbitMQ's permissions for clients with a password. All other
/// clients pass. Threads: the I/O thread.
namespace eventd::runtime::amqp {

/// Checks the names in a method against the user's patterns, as RabbitMQ does.
/// @pre an empty name of a queue is replaced by the one that it stands for
outcome<> check_permission(session& client, const method& x);

/// Checks the routing key of a message, and those in CC and BCC.
outcome<> check_topics(session& client, const actors::exchange_spec& exchange,
                       std::string_view key, std::string_view headers);

/// A permission covers only exchanges. To turn a log of events into one, the
/// user needs a role.
/// @param log a Channel, or an object that would share its log with one
outcome<> check_adoption(session& client, const actors::stored_object& log);

/// Does that check for the objects of other kinds, such as an InMemoryChannel,
/// whose log a new exchange of this name would get.
task<outcome<>> check_shared_log(session& client, std::string exchange);

} // namespace eventd::runtime::amqp
