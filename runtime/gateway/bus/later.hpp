// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "runtime/gateway/bus/bus.hpp"

/// Events for later. `bus::publish_then` is where a protocol publishes them.
namespace eventd::runtime {

/// Returns true once a request's client has gone. That client may have repeated
/// the request elsewhere and then undone it, so nothing is changed for it.
using has_left_check = std::function<bool()>;

struct later_options {
  actors::delivery_time when;
  has_left_check has_left;
};

/// The result has `due_ms`, and an offset only if the first event has entered.
task<result<actors::append_result>> publish_later(bus& on, std::string channel,
                                                  event_batch events,
                                                  later_options later);

/// Returns some of the events that wait, from `from` on.
task<result<actors::schedule_answer>>
list_scheduled(bus& on, std::string channel, due_key from, uint64_t limit);

/// Returns the event with this id if it waits. Without a `source`, it has to
/// read the list, and gives up when `is_over` returns true.
/// @errors `ec::not_found` if the event was cancelled lately
task<result<std::optional<actors::listed_event>>>
find_scheduled(bus& on, std::string channel, std::string source, std::string id,
               std::function<bool()> is_over);

/// Gets, sends or cancels the event with `what.source` and `what.id`.
/// @errors with the field "id": `ec::conflict` if it is too late,
///   `ec::not_found` if the event neither waits nor is found in the channel.
///   `ec::not_found` with the field "source" if it waits with another source
task<result<actors::listed_event>>
act_on_scheduled(bus& on, std::string channel, actors::schedule_request what,
                 has_left_check has_left);

/// Adds `id`, `source`, `type`, `subject` and `deliverAt`.
void add_scheduled(boost::json::object& out, const actors::listed_event& x);

/// Returns the trace of an event that waits for this channel.
boost::json::object scheduled_trace(const std::string& channel,
                                    const actors::listed_event& x);

/// Adds a Subscription or Trigger to such a trace.
void add_scheduled_fate(boost::json::object& trace,
                        const actors::stored_object& follower,
                        const actors::listed_event& x);

} // namespace eventd::runtime
