// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "runtime/gateway/bus/bus.hpp"

/// Delayed events. `bus::publish_then` is where a protocol publishes them.
namespace eventd::runtime {

/// Returns true once a request's client has gone. That client may have repeated
/// the request elsewhere and then undone it, so nothing is changed for it.
using has_left_check = std::function<bool()>;

struct later_options {
  actors::delivery_time when;
  has_left_check has_left;
};

/// The result has `due_ms`, and an offset only if the first event is published.
task<result<actors::append_result>> publish_later(bus& on, std::string channel,
                                                  event_batch events,
                                                  later_options later);

/// Returns some of the pending events, from `from` on.
task<result<actors::schedule_answer>>
list_scheduled(bus& on, std::string channel, due_key from, uint64_t limit);

/// Sends a `schedule_verb::erase`.
task<result<actors::schedule_answer>>
erase_scheduled(bus& on, std::string channel, due_key from,
                std::vector<due_key> keys);

/// Returns the event with this id if it is pending. Without a `source`, it has
/// to read the list, and gives up when `is_over` returns true.
/// @errors `ec::not_found` if the event was cancelled lately
task<result<std::optional<actors::listed_event>>>
find_scheduled(bus& on, std::string channel, std::string source, std::string id,
               std::function<bool()> is_over);

/// Gets, sends or cancels the event with `request.source` and `request.id`.
/// @errors with the field "id": `ec::conflict` if it is too late,
///   `ec::not_found` if the event is neither pending nor found in the channel.
///   `ec::not_found` with the field "source" if only its source differs
task<result<actors::listed_event>>
act_on_scheduled(bus& on, std::string channel, actors::schedule_request request,
                 has_left_check has_left);

/// Adds `id`, `source`, `type`, `subject` and `deliverAt`.
void add_scheduled(boost::json::object& out,
                   const actors::listed_event& listed);

/// Returns the trace of a delayed event that is pending for this channel.
boost::json::object scheduled_trace(const std::string& channel,
                                    const actors::listed_event& listed);

/// Adds a Subscription or Trigger to such a trace.
void add_scheduled_fate(boost::json::object& trace,
                        const actors::stored_object& follower,
                        const actors::listed_event& listed);

/// Whether an event was not found, and not because it has been cancelled.
bool is_unknown_event(const failure& why);

} // namespace eventd::runtime
