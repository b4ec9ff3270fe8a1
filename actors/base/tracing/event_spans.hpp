// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/messages.hpp"
#include "actors/base/tracing/span.hpp"

/// The spans of a publish and of a delivery attempt, by OpenTelemetry's
/// semantic conventions for messaging and CloudEvents. Each function that
/// begins one returns null unless it is sampled. A `channel` is a log's key.
namespace eventd::actors {

/// Begins the span of a publish of `count` events, which are the end of
/// `records` from `begin` on. It rewrites them, so that their deliveries become
/// its children. Those of other traces stay as they are, and get a link.
span_ptr begin_publish(std::string_view channel, std::string& records,
                       size_t begin, size_t count);
span_ptr begin_publish(std::string_view channel, event_batch& events);

void end_publish(span& publish, const result<append_result>& stored);

/// Records a publish that was refused before it had any events.
void trace_refused_publish(std::string_view channel, trace_context parent,
                           const failure& why);

/// Begins the span of one attempt to hand an event to a consumer.
span_ptr begin_delivery(std::string_view channel, const event_view& event);

/// Where the event of a `delivery_request` comes from.
enum class attempt_origin : uint8_t { subscription, replay, source };

/// The same for a request, which gets the span's context. That of a replay
/// begins a new trace.
span_ptr begin_attempt(std::string_view channel, delivery_request& request,
                       attempt_origin origin);

void end_attempt(span& attempt, const delivery_outcome& outcome,
                 bool has_failed);

} // namespace eventd::actors
