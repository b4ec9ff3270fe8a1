// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/protocol/messages.hpp"
#include "runtime/access/webhook_keys.hpp"
#include "runtime/cloudevents/cloudevents.hpp"
#include "runtime/net/client.hpp"
#include "runtime/net/url.hpp"

/// What one delivery attempt says and what its answer means. All pure.
namespace eventd::runtime {

/// The `knativeerror…` attributes of a dead letter; empty on the other legs.
cloudevents::extra_attributes
extra_attributes_of(const actors::delivery_request& request);

/// How a subscriber can tell that a delivery is from eventd.
struct delivery_proof {
  std::string token; ///< Empty: none.
  std::optional<access::webhook_keys> keys;
  int64_t now_s = 0; ///< Since 1970.
};

/// The whole HTTP request for one attempt: the event in its own version and
/// bytes, structured where binary mode can not hold it, `Prefer: reply` on the
/// subscriber leg, `Kn-Namespace`, the publisher's `traceparent` and
/// `tracestate` or else those of the event, and the forwarded headers: the
/// publisher's. On the reply leg, trace and headers are those of the request.
/// What could become a second line is left out.
/// @pre `request.event` holds one event
std::string build_delivery(const actors::delivery_request& request,
                           const http_url& url,
                           const delivery_proof& proof = {});

/// What an answer means: status, `Retry-After` of 429 and 503, the body's first
/// bytes, the reply event (2xx but never 202) or why it cannot be taken, the
/// headers that go on.
actors::delivery_outcome outcome_of(client_answer& answer, int64_t now_ms);

/// What an attempt without an answer means.
actors::delivery_outcome outcome_of(const failure& why);

/// The outcome of an append on this node, with the status that its HTTP answer
/// would have. It never asks for a rest.
actors::delivery_outcome
outcome_of(const result<actors::append_result>& stored);

/// The event as another channel of this node stores it: with the
/// `knativeerror…` attributes of a dead letter, the headers that go on, and one
/// hop more. If `log_key` is that of a Broker, it is also one round more.
/// @errors `ec::loop_detected`: it was in that channel before, or is beyond
///   `limits::hops_max`, `rounds_max` or `replies_max`
result<event_batch> event_to_store(const actors::delivery_request& request,
                                   std::string_view log_key = {});

} // namespace eventd::runtime
