// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/amqp_management/call.hpp"

/// The table in routes.cpp leads to these. Each checks its own rights.
namespace eventd::runtime::management {

// -- queue_handlers.cpp -------------------------------------------------------

answering list_targets(call& request);
answering get_target(call& request);
answering put_target(call& request);
answering delete_target(call& request);
answering purge_queue(call& request);
answering get_bindings(call& request);
answering post_binding(call& request);
answering delete_binding(call& request);
answering publish_message(call& request);
answering get_messages(call& request);

// -- admin_handlers.cpp -------------------------------------------------------

answering get_vhosts(call& request);
answering put_vhost(call& request);
answering delete_vhost(call& request);
answering get_users(call& request);
answering put_user(call& request);
answering delete_user(call& request);
answering put_permission(call& request);
answering delete_permission(call& request);
answering get_policies(call& request);
answering put_policy(call& request);
answering delete_policy(call& request);
answering get_definitions(call& request);
answering post_definitions(call& request);

// -- node_handlers.cpp --------------------------------------------------------

bool sees_nodes(const call& request);

answering get_health(call& request);
answering get_nodes(call& request);
answering get_node_memory(call& request);

// -- status_handlers.cpp ------------------------------------------------------

/// Clients choose their features by it.
inline constexpr std::string_view rabbitmq_version = "4.0.0";

/// Returns the sums of the queues by virtual host, and of all under null.
task<result<std::map<const vhost*, actors::queue_report>>>
add_up(call& request, const rows& queues);

answering get_overview(call& request);
answering get_whoami(call& request);
answering get_feature_flags(call& request);
answering get_consumers(call& request);
answering get_connections(call& request);
answering delete_connection(call& request);

/// Closes all connections of the virtual host that is being deleted. It checks
/// no rights, and sends no answer.
answering close_connections(call& request);

} // namespace eventd::runtime::management
