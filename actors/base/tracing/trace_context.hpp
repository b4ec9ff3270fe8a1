// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/model/event.hpp"

/// The context of W3C Trace Context that travels with an event. Pure.
namespace eventd::actors {

struct trace_context {
  std::string_view parent; ///< A `traceparent`. Empty: there is no trace.
  std::string_view state;  ///< Its `tracestate`.
};

/// Whether `text` has the form of a `traceparent`. A later version than 00 may
/// have more fields.
bool is_traceparent(std::string_view text);

/// Returns a `tracestate` that fits into a header. It removes whole entries
/// from the end, and first those of more than 128 characters (section 3.3.1.5).
std::string cut_trace_state(std::string_view state);

/// Returns the context in the event's headers, or else the one in its
/// attributes. The result points into the event.
trace_context trace_of(const event_view& event);

/// Appends a copy of the event with this context in its headers. The attributes
/// stay, because they name the event's creation.
void write_with_trace(std::string& out, const event_view& event,
                      trace_context trace);

/// The same for a batch of one event, which keeps its offset and its times.
event_batch with_trace(const event_batch& one, trace_context trace);

} // namespace eventd::actors
