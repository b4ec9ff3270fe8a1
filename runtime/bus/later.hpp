// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>

#include <boost/json/object.hpp>

#include "runtime/bus/bus.hpp"

/// Events for later. `bus::publish_then` is where a protocol publishes them.
namespace eventd::runtime {

/// Returns what the header `Eventd-Deliver-At` or `Eventd-Delay` asks for, or
/// none if the request has neither.
/// @errors `ec::invalid_request`
result<std::optional<actors::delivery_time>>
delivery_time_of(std::span<const cloudevents::field> fields);

/// Reads a time as `parse_time` does. One before 1970 is in the past like any.
result<actors::delivery_time> parse_deliver_at(std::string_view text);

/// The result has `due_ms`, and an offset only if the first event has entered.
task<result<actors::append_result>> publish_later(bus& on, std::string channel,
                                                  event_batch events,
                                                  actors::delivery_time when);

/// Returns some of the events that wait, from `from` on.
task<result<actors::schedule_answer>>
list_scheduled(bus& on, std::string channel, due_key from, uint64_t limit);

/// Returns the event with this id if it waits. Without a `source`, it has to
/// read the list, and gives up when `is_over` returns true.
task<result<std::optional<actors::listed_event>>>
find_scheduled(bus& on, std::string channel, std::string source, std::string id,
               std::function<bool()> is_over);

/// Returns the event, which will never enter.
/// @errors with the field "id": `ec::conflict` if it is too late,
///   `ec::not_found` if the event neither waits nor is found in the channel
task<result<actors::listed_event>> cancel_scheduled(bus& on,
                                                    std::string channel,
                                                    std::string source,
                                                    std::string id);

/// Adds `id`, `source`, `type` and `deliverAt`.
void add_scheduled(boost::json::object& out, const actors::listed_event& x);

/// Returns the trace of an event that waits for this channel.
boost::json::object scheduled_trace(const std::string& channel,
                                    const actors::listed_event& x);

/// Adds a Subscription or Trigger to such a trace.
void add_scheduled_fate(boost::json::object& trace,
                        const actors::stored_object& follower,
                        const actors::listed_event& x);

} // namespace eventd::runtime
