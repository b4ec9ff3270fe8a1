// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>

#include "actors/base/protocol/messages.hpp"

// Declares the functions by which CAF serialises a payload of `messages.hpp`,
// which includes this file. Only inspect.cpp compiles them.
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is a type
#define EVENTD_PAYLOAD(type)                                                   \
  caf::error inspect(caf::serializer& f, type& x);                             \
  caf::error inspect(caf::deserializer& f, type& x)
// NOLINTEND(bugprone-macro-parentheses)

namespace eventd {

EVENTD_PAYLOAD(event_batch);
EVENTD_PAYLOAD(damaged_place);

} // namespace eventd

namespace eventd::actors {

EVENTD_PAYLOAD(channel_info);
EVENTD_PAYLOAD(channel_settings);
EVENTD_PAYLOAD(append_result);
EVENTD_PAYLOAD(joined_append);
EVENTD_PAYLOAD(read_request);
EVENTD_PAYLOAD(read_result);
EVENTD_PAYLOAD(channel_status);
EVENTD_PAYLOAD(await_request);
EVENTD_PAYLOAD(shared_bytes);
EVENTD_PAYLOAD(proposed);
EVENTD_PAYLOAD(server_status);
EVENTD_PAYLOAD(shard_status);
EVENTD_PAYLOAD(log_chunk);
EVENTD_PAYLOAD(state_chunk);
EVENTD_PAYLOAD(cursor_commit);
EVENTD_PAYLOAD(delivery_policy);
EVENTD_PAYLOAD(subscription_spec);
EVENTD_PAYLOAD(error_extensions);
EVENTD_PAYLOAD(delivery_request);
EVENTD_PAYLOAD(delivery_outcome);
EVENTD_PAYLOAD(undelivered);
EVENTD_PAYLOAD(subscription_status);
EVENTD_PAYLOAD(resource_request);
EVENTD_PAYLOAD(resource_response);

} // namespace eventd::actors

// These never leave the node.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::stored_read_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::channel_place)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::trim_plan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::erased_space)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::erased_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::measured_erasures)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::call_address)
