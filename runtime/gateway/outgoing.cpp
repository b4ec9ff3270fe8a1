// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/outgoing.hpp"

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>

#include "actors/channel/lineage.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/source/event_text.hpp"
#include "actors/subscription/inheritance.hpp"
#include "runtime/cloudevents/media_type.hpp"
#include "runtime/gateway/response.hpp"
#include "runtime/gateway/status.hpp"
#include "runtime/gateway/times.hpp"
#include "runtime/net/framing_guard.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

using actors::delivery_format;
using actors::delivery_leg;
using actors::delivery_outcome;
using actors::delivery_request;

/// What a subscriber's server surely takes: many stop at 8 KiB or 100 fields,
/// and ours come on top. A larger event goes in the body.
constexpr size_t binary_header_bytes_max = size_t{8} << 10;
constexpr size_t binary_header_fields_max = 90;

constexpr size_t answer_mib_max = limits::answer_bytes_max >> 20;

/// Whether the event can be sent in binary mode: not where the type of its data
/// would be taken for another mode.
bool fits_binary(const event_view& event) {
  auto type = event.find("datacontenttype");
  return !type || !cloudevents::names_mode(type->value);
}

bool fits_header(const cloudevents::message& content) {
  size_t bytes = 0;
  for (const auto& [name, value] : content.headers)
    bytes += name.size() + value.size() + 4; // ": " and the line's end
  return bytes <= binary_header_bytes_max
         && content.headers.size() <= binary_header_fields_max;
}

/// The fields that go on: those that a reply was given, else those of the
/// publisher. The lineage is always the one from the subscription.
actors::header_list forwarded_headers(const delivery_request& request) {
  if (request.leg == delivery_leg::reply)
    return request.headers;
  actors::header_list out;
  for (const auto& x : request.event[0].headers())
    if (x.name != actors::lineage_header)
      out.emplace_back(x.name, x.value);
  out.insert(out.end(), request.headers.begin(), request.headers.end());
  return out;
}

std::string_view value_of(const actors::header_list& headers,
                          std::string_view name) {
  for (const auto& x : headers)
    if (x.first == name)
      return x.second;
  return {};
}

void add_forwarded_headers(std::string& out, const delivery_request& request) {
  auto event = request.event[0];
  actors::trace_context trace{value_of(request.headers, "traceparent"),
                              value_of(request.headers, "tracestate")};
  if (trace.parent.empty())
    trace = actors::trace_of(event);
  if (!trace.parent.empty())
    add_header(out, "traceparent", trace.parent);
  if (!trace.state.empty())
    add_header(out, "tracestate", trace.state);
  auto add = [&out](std::string_view name, std::string_view value) {
    if (cloudevents::is_forwarded_header(name))
      add_header(out, name, value);
  };
  if (request.leg == delivery_leg::reply)
    for (const auto& [name, value] : request.headers)
      add(name, value);
  else
    for (const auto& x : event.headers())
      add(x.name, x.value);
}

/// Nothing in it ends the target or the line (RFC 9112 3.2).
bool is_request_target(std::string_view text) {
  return text.starts_with('/')
         && std::none_of(text.begin(), text.end(), [](char c) {
              auto byte = static_cast<unsigned char>(c);
              return byte <= 0x20 || byte >= 0x7f;
            });
}

uint32_t hops_of(const event_view& event) {
  uint32_t hops = 0;
  if (auto x = event.find_header(actors::hops_header))
    std::from_chars(x->value.data(), x->value.data() + x->value.size(), hops);
  return hops;
}

/// Adds one to the rounds among the headers, and answers the sum.
uint64_t count_round(actors::header_list& headers) {
  for (auto& [name, value] : headers) {
    if (name != actors::rounds_header)
      continue;
    auto rounds = parse_number(value).value_or(0) + 1;
    value = std::to_string(rounds);
    return rounds;
  }
  headers.emplace_back(actors::rounds_header, "1");
  return 1;
}

failure loop_failure(const std::string& why) {
  return {ec::loop_detected, std::string{actors::loop_error} + why};
}

/// Counts the round if the log is a Broker, and fails if the event is in a
/// loop.
result<void> check_loop(const delivery_request& request,
                        std::string_view log_key, uint32_t hops,
                        actors::header_list& headers) {
  auto is_new_letter = request.leg == delivery_leg::dead_letter;
  auto is_dead
    = is_new_letter || request.event[0].find("knativeerrordest").has_value();
  auto hops_max = is_dead ? 2 * limits::hops_max : limits::hops_max;
  if (hops > hops_max)
    return loop_failure("the event went through " + std::to_string(hops_max)
                        + " channels");
  if (actors::named_by(actors::kind_role::log, log_key).kind
        == &actors::broker_kind
      && count_round(headers) >= actors::rounds_max + (is_new_letter ? 1 : 0))
    return loop_failure("the event and its replies went through a Broker "
                        + std::to_string(actors::rounds_max) + " times");
  auto way = actors::lineage::parse(value_of(headers, actors::lineage_header));
  if (way.replies > actors::replies_max)
    return loop_failure("one published event has caused too many replies");
  auto slash = log_key.find('/');
  auto there = actors::visit_mark(log_key.substr(0, slash),
                                  log_key.substr(slash + 1), is_dead);
  if (std::find(way.visits.begin(), way.visits.end(), there)
      != way.visits.end())
    return loop_failure("the event has been in this channel before");
  return {};
}

} // namespace

cloudevents::extra_attributes
extra_attributes_of(const delivery_request& request) {
  cloudevents::extra_attributes out;
  if (request.leg != delivery_leg::dead_letter || !request.error)
    return out;
  out.emplace_back("knativeerrordest", request.error->dest);
  out.emplace_back("knativeerrorcode", std::to_string(request.error->code));
  if (!request.error->data.empty())
    out.emplace_back("knativeerrordata", request.error->data);
  std::erase_if(out, [](const auto& x) {
    return x.second.empty() || !is_safe_value(x.second);
  });
  return out;
}

std::string build_delivery(const delivery_request& request, const http_url& url,
                           const delivery_proof& proof) {
  auto event = request.event[0];
  auto extra = extra_attributes_of(request);
  // A signature covers only the body.
  auto in_body = request.format == delivery_format::structured
                 || (proof.keys && request.format == delivery_format::unchanged)
                 || !fits_binary(event);
  auto content = in_body ? cloudevents::to_structured(event, extra)
                         : cloudevents::to_binary(event, extra);
  if (request.format == delivery_format::unchanged && !fits_header(content))
    content = cloudevents::to_structured(event, extra);
  EVENTD_ASSERT(is_request_target(url.target)); // As `parse_http_url` makes it.
  std::string out;
  out.reserve(512 + content.body.size());
  out.append("POST ").append(url.target).append(" HTTP/1.1\r\n");
  add_header(out, "Host", url.authority);
  add_header(out, "User-Agent", "eventd");
  for (const auto& [name, value] : content.headers)
    add_header(out, name, value);
  if (request.leg == delivery_leg::subscriber)
    add_header(out, "Prefer", "reply");
  if (!request.namespace_name.empty())
    add_header(out, "Kn-Namespace", request.namespace_name);
  if (request.origin.fence != 0)
    add_header(out, "Eventd-Fence", request.origin.fence);
  if (!proof.token.empty())
    add_header(out, "Authorization", "Bearer " + proof.token);
  if (proof.keys) {
    add_header(out, "webhook-id", request.signed_id);
    add_header(out, "webhook-timestamp", std::to_string(proof.now_s));
    add_header(out, "webhook-signature",
               proof.keys->sign(request.signed_id, proof.now_s, content.body));
  }
  add_forwarded_headers(out, request);
  add_header(out, "Content-Length", uint64_t{content.body.size()});
  out += "\r\n";
  out += content.body;
  return out;
}

namespace {

/// The reply event of a 2xx answer, or an empty batch.
result<event_batch> reply_in(client_answer& answer) {
  auto fields = answer.content.fields();
  // 202 says "accepted", whatever it holds.
  if (answer.status == 202 || !cloudevents::says_event(fields))
    return event_batch{};
  if (answer.body_dropped)
    return failure{ec::payload_too_large, "it is larger than "
                                            + std::to_string(answer_mib_max)
                                            + " MiB"};
  // Some servers name a type in each answer, also where nothing follows.
  if (answer.content.body().empty() && !cloudevents::has_attributes(fields))
    return event_batch{};
  return cloudevents::parse_reply(
    fields, answer.content.body(),
    {limits::batch_events_max, limits::json_depth_max});
}

/// The fields of an answer that go on with its reply.
actors::header_list headers_of_answer(client_answer& answer) {
  actors::header_list out;
  auto fields = answer.content.fields();
  for (const auto& field : fields)
    if (cloudevents::is_forwarded_header(field.name))
      out.emplace_back(field.name, field.value);
  auto parent = find_field(fields, "traceparent");
  if (!actors::is_traceparent(parent))
    return out;
  out.emplace_back("traceparent", parent);
  if (auto state = find_field(fields, "tracestate");
      !state.empty() && state.size() <= limits::trace_header_bytes_max)
    out.emplace_back("tracestate", state);
  return out;
}

} // namespace

delivery_outcome outcome_of(client_answer& answer, int64_t now_ms) {
  delivery_outcome out;
  out.status = static_cast<int32_t>(answer.status);
  auto fields = answer.content.fields();
  if (answer.status == 429 || answer.status == 503)
    out.retry_after_ms
      = parse_retry_after(find_field(fields, "retry-after"), now_ms);
  const auto& body = answer.content.body();
  out.body = body.substr(0, limits::error_data_bytes_max);
  if (answer.status / 100 == 2) {
    if (auto reply = reply_in(answer))
      out.reply = std::move(*reply);
    else
      out.reply_error = reply.error().detail;
    out.headers = headers_of_answer(answer);
  } else {
    out.error = "HTTP status " + std::to_string(answer.status);
  }
  return out;
}

delivery_outcome outcome_of(const failure& why) {
  delivery_outcome out;
  out.error = why.detail.empty() ? std::string{name_of(why.code)} : why.detail;
  return out;
}

delivery_outcome outcome_of(const result<actors::append_result>& stored) {
  delivery_outcome out;
  if (stored) {
    out.status = 202;
    return out;
  }
  auto status = http_status(stored.error().code);
  out.status = static_cast<int32_t>(status);
  out.error = stored.error().detail;
  out.body = out.error; // A dead letter says why it was refused.
  return out;
}

result<event_batch> event_to_store(const delivery_request& request,
                                   std::string_view log_key) {
  auto event = request.event[0];
  auto hops = hops_of(event) + 1;
  auto headers = forwarded_headers(request);
  if (auto ok = check_loop(request, log_key, hops, headers); !ok)
    return ok.error();
  auto hops_text = std::to_string(hops);
  auto extra = extra_attributes_of(request);
  auto attributes = event.attributes();
  std::erase_if(attributes, [&](const attribute_view& x) {
    return std::any_of(extra.begin(), extra.end(),
                       [&](const auto& y) { return y.first == x.name; });
  });
  for (const auto& [name, value] : extra)
    attributes.push_back({name, value, attribute_type::string, {}});
  for (const auto& [name, value] : headers)
    if (name != actors::hops_header && name != actors::position_header)
      attributes.push_back({name, value, attribute_type::header, {}});
  attributes.push_back(
    {actors::hops_header, hops_text, attribute_type::header, {}});
  auto bytes = std::make_shared<std::string>();
  event_writer writer{*bytes, event.version(), event.kind(), attributes.size()};
  for (const auto& x : attributes)
    writer.attribute(x);
  writer.data(event.data());
  return event_batch::open(std::move(bytes), 0, 1);
}

} // namespace eventd::runtime
