// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/cloudevents/cloudevents.hpp"

/// Outside of eventd, an event carries its AMQP message in an extension
/// (decision 52). Pure; any thread.
namespace eventd::runtime::cloudevents {

inline constexpr std::string_view amqp_extension = "eventdamqp";

/// A URL that ends with this asks for the extension.
inline constexpr std::string_view keep_amqp_query = "?amqp=keep";

/// Adds the extension, if the event has a message.
/// @param is_json the event will be written as JSON, which may change the white
///   space of its data
/// @param place unless it is 0, a log takes a copy for a duplicate only of
///   another copy from this place
void add_amqp_extension(extra_attributes& out, const event_view& event,
                        bool is_json, uint64_t place = 0);

/// Appends the record of `event` with the message from its extension. Where the
/// event was edited since it was read, the message follows the edit.
/// @param from null: nobody vouches for a user_id
/// @errors `ec::invalid_event`
result<void> write_with_message(std::string& out, const event_view& event,
                                std::string_view extension, const sender* from);

} // namespace eventd::runtime::cloudevents
