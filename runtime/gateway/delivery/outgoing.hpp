// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "actors/base/protocol/messages.hpp"
#include "runtime/base/net/client.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/access/webhook_keys.hpp"

/// What one delivery attempt says and what its answer means. All pure.
namespace eventd::runtime {

/// How a subscriber can tell that a delivery is from eventd.
struct delivery_proof {
  std::string token; ///< Empty: none.
  std::optional<access::webhook_keys> keys;
  int64_t now_s = 0; ///< Since 1970.
  actors::header_list headers = {};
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

/// Returns when the body of a 2xx answer to this request matters.
actors::answer_use use_of_answer(const actors::delivery_request& request);

/// Overwrites the credentials in whatever a failed attempt quotes of its
/// answer, because the status, dead letters and the list of failed events keep
/// that.
void hide_credentials(const delivery_proof& proof, client_answer& answer,
                      actors::delivery_outcome& outcome);

/// What an answer means: status, `Retry-After` of 429 and 503, the body's first
/// bytes, the reply event (2xx but never 202) or why it cannot be taken, the
/// headers that go on.
actors::delivery_outcome outcome_of(client_answer& answer, int64_t now_ms);

/// Adds an answer that is no event to `out`, if the request asks for that.
void add_plain_answer(const actors::delivery_request& request,
                      client_answer& answer, actors::delivery_outcome& out);

/// What an attempt without an answer means.
actors::delivery_outcome outcome_of(const failure& why);

} // namespace eventd::runtime
