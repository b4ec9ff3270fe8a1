// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>

#include "actors/base/protocol/schedule.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"

/// Parses the time at which delayed events are to be published. Pure.
namespace eventd::runtime {

/// Returns what `Eventd-Deliver-At`, `Eventd-Delay` and `Eventd-Replace` ask
/// for, or none if the events are not delayed.
/// @errors `ec::invalid_request`
result<std::optional<actors::delivery_time>>
delivery_time_of(std::span<const cloudevents::field> fields);

/// Reads a time as `parse_time` does. A time before 1970 just counts as past.
result<actors::delivery_time> parse_deliver_at(std::string_view text);

} // namespace eventd::runtime
