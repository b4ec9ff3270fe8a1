// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/base/protocol/messages.hpp"

namespace eventd::actors {

/// Returns the event of a delivery as the channel `log_key` stores it. It gets
/// the `knativeerror…` attributes of a dead letter, the headers that are passed
/// on, and one more hop. In a Broker it also gets one more round. Pure.
/// @errors `ec::loop_detected`: it was in that channel before, or is beyond
///   `limits::hops_max`, `rounds_max` or `replies_max`
result<event_batch> event_to_store(const delivery_request& request,
                                   std::string_view log_key = {});

} // namespace eventd::actors
