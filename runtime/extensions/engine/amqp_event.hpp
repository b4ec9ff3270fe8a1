// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/extensions/queue/message.hpp"

namespace eventd::runtime::engine {

/// The two differ only for a message that is a CloudEvent. An exchange's log
/// drops its repeats, as over HTTP, but a queue delivers them.
struct message_events {
  event_batch for_exchange;
  event_batch for_queue;
};

/// Makes the event for a message. Its attributes are only a view for filters
/// and for HTTP, so those that CloudEvents does not allow are left out. Pure.
/// @param id new for each publish
/// @pre the properties are valid, and `source` is a URI reference
message_events events_of(const actors::envelope& message, std::string_view body,
                         std::string_view id, std::string_view source);

} // namespace eventd::runtime::engine
