// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/delivery/outgoing.hpp"

#include <algorithm>

#include "actors/base/errors/released_texts.hpp"
#include "actors/base/protocol/delivery_notes.hpp"
#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/workloads.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/inheritance.hpp"
#include "runtime/base/cloudevents/amqp_extension.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "runtime/base/net/framing_guard.hpp"
#include "runtime/base/net/request_head.hpp"
#include "runtime/base/net/retry_after.hpp"
#include "runtime/gateway/delivery/redaction.hpp"
#include "runtime/gateway/delivery/secret_headers.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"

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

void add_forwarded_headers(std::string& out, const delivery_request& request,
                           const event_view& event) {
  actors::trace_context trace{
    actors::header_value(request.headers, "traceparent"),
    actors::header_value(request.headers, "tracestate")};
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

bool has_note(const delivery_request& request, std::string_view note) {
  return !request.headers.empty()
         && !actors::header_value(request.headers, note).empty();
}

cloudevents::message plain_content(const event_view& wrapper) {
  auto type = wrapper.find("contenttype");
  cloudevents::message content;
  content.headers.emplace_back("Content-Type",
                               type ? type->value : "application/json");
  content.body = wrapper.data();
  return content;
}

/// The structured form has the members `type` and `data` that Standard Webhooks
/// recommends, and gets its `timestamp` as an extension.
cloudevents::message plain_json_content(const event_batch& batch,
                                        cloudevents::extra_attributes extra) {
  auto event = batch[0];
  auto stored_ms = static_cast<int64_t>(batch.stored_at.value);
  if (auto time = event.find("time");
      !event.find("timestamp") && (time || stored_ms > 0))
    extra.emplace_back("timestamp",
                       time ? std::string{time->value} : to_rfc3339(stored_ms));
  auto content = cloudevents::to_structured(event, extra);
  content.headers = {{"Content-Type", "application/json"}};
  return content;
}

cloudevents::message event_content(const delivery_request& request,
                                   const event_view& event, const http_url& url,
                                   const delivery_proof& proof) {
  auto extra = actors::extra_attributes_of(request);
  // Other subscribers may not expect it, and an older eventd refuses it.
  if (url.target.ends_with(cloudevents::keep_amqp_query))
    cloudevents::add_amqp_extension(extra, event, true);
  if (request.format == delivery_format::plain_json)
    return plain_json_content(request.event, std::move(extra));
  // A signature covers only the body.
  auto in_body = request.format == delivery_format::structured
                 || (proof.keys && request.format == delivery_format::unchanged)
                 || !fits_binary(event);
  auto content = in_body ? cloudevents::to_structured(event, extra)
                         : cloudevents::to_binary(event, extra);
  if (request.format == delivery_format::unchanged && !fits_header(content))
    content = cloudevents::to_structured(event, extra);
  return content;
}

/// The subscriber may be an eventd, which refuses names that begin `Eventd-`.
void add_position(std::string& out, const actors::delivery_origin& from) {
  if (from.epoch.value == 0)
    return;
  add_header(out, "X-Eventd-Position",
             std::to_string(from.epoch.value) + ':'
               + std::to_string(from.offset.value));
  if (from.partition)
    add_header(out, "X-Eventd-Partition", *from.partition);
}

} // namespace

std::string build_delivery(const delivery_request& request, const http_url& url,
                           const delivery_proof& proof) {
  auto event = request.event[0];
  auto content = has_note(request, actors::plain_result_note)
                   ? plain_content(event)
                   : event_content(request, event, url, proof);
  std::string out;
  out.reserve(512 + content.body.size());
  begin_request(out, "POST", url.target, url.authority);
  if (std::ranges::none_of(proof.headers, [](const auto& header) {
        return ascii::iequals(header.first, "User-Agent");
      }))
    add_header(out, "User-Agent", "eventd");
  for (const auto& [name, value] : content.headers)
    add_header(out, name, value);
  if (request.leg == delivery_leg::subscriber
      && (request.format != delivery_format::plain_json
          || request.uses_answer != actors::answer_use::never))
    add_header(out, "Prefer", "reply");
  if (!request.namespace_name.empty())
    add_header(out, "Kn-Namespace", request.namespace_name);
  if (request.leg == delivery_leg::subscriber)
    add_position(out, request.origin);
  if (request.origin.fence != 0)
    add_header(out, "Eventd-Fence", request.origin.fence);
  if (!proof.token.empty())
    add_header(out, "Authorization", "Bearer " + proof.token);
  for (const auto& [name, value] : proof.headers)
    add_header(out, name, value);
  if (proof.keys) {
    add_header(out, "webhook-id", request.signed_id);
    add_header(out, "webhook-timestamp", std::to_string(proof.now_s));
    add_header(out, "webhook-signature",
               proof.keys->sign(request.signed_id, proof.now_s, content.body));
  }
  add_forwarded_headers(out, request, event);
  end_request(out, content.body);
  return out;
}

namespace {

failure answer_too_large() {
  return {ec::payload_too_large,
          "it is larger than " + std::to_string(answer_mib_max) + " MiB"};
}

/// The reply event of a 2xx answer, or an empty batch.
result<event_batch> reply_in(client_answer& answer) {
  auto fields = answer.content.fields();
  // 202 says "accepted", whatever it holds.
  if (answer.status == 202 || !cloudevents::says_event(fields))
    return event_batch{};
  if (answer.body_dropped)
    return answer_too_large();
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
  // The URL may be that of a channel on another node.
  if (answer.status == 202 && find_field(fields, "eventd-duplicates") == "1")
    out.emplace_back(actors::duplicate_note, "1");
  auto parent = find_field(fields, "traceparent");
  if (!actors::is_traceparent(parent))
    return out;
  out.emplace_back("traceparent", parent);
  if (auto state = actors::cut_trace_state(find_field(fields, "tracestate"));
      !state.empty())
    out.emplace_back("tracestate", std::move(state));
  return out;
}

/// Leaves out the parts that may have a credential, because a status shows it.
std::string redirect_to(std::string_view location) {
  constexpr size_t shown_bytes_max = 120;
  std::string to{location};
  if (auto slashes = to.find("//"); slashes != to.npos) {
    auto host = slashes + 2;
    auto at = to.rfind('@', to.find_first_of("/?#", host));
    if (at != to.npos && at >= host)
      to.erase(host, at + 1 - host);
  }
  to.resize(std::min({to.size(), to.find_first_of("?#;"), shown_bytes_max}));
  std::ranges::replace_if(
    to, [](unsigned char c) { return c < ' ' || c > '~'; }, '_');
  return std::string{actors::redirect_error} + to
         + "; eventd follows no redirect, so correct the URL";
}

} // namespace

actors::answer_use use_of_answer(const delivery_request& request) {
  // Whoever passes a delivery on, such as a transform, may need the answer.
  auto is_direct = request.origin.subscription.empty()
                   && !actors::is_transform(request.to)
                   && !has_note(request, actors::any_answer_note);
  return is_direct ? request.uses_answer : actors::answer_use::always;
}

void hide_credentials(const delivery_proof& proof, client_answer& answer,
                      delivery_outcome& outcome) {
  if (outcome.status / 100 == 2 && outcome.reply_error.empty())
    return;
  std::vector<std::string_view> values{proof.token};
  for (const auto& [name, value] : proof.headers)
    if (!ascii::iequals(name, "User-Agent"))
      values.push_back(value);
  if (proof.keys)
    for (const auto& key : proof.keys->shared_keys())
      values.push_back(key);
  // The last cut comes afterwards, because it could leave a bit of a secret.
  constexpr auto kept_bytes = limits::error_data_bytes_max;
  if (!answer.body_dropped)
    outcome.body = actors::start_and_end(answer.content.body(), 2 * kept_bytes);
  for (auto* text : {&outcome.error, &outcome.reply_error, &outcome.body})
    redact(*text, values);
  outcome.body = actors::start_and_end(outcome.body, kept_bytes);
}

delivery_outcome outcome_of(client_answer& answer, int64_t now_ms) {
  delivery_outcome out;
  out.status = static_cast<int32_t>(answer.status);
  auto fields = answer.content.fields();
  if (answer.status == 429 || answer.status == 503)
    out.retry_after_ms
      = parse_retry_after(find_field(fields, "retry-after"), now_ms);
  const auto& body = answer.content.body();
  out.body = actors::start_and_end(body, limits::error_data_bytes_max);
  if (answer.body_dropped)
    out.body = "eventd has not read the answer: " + answer_too_large().detail;
  if (answer.status / 100 == 2) {
    if (auto reply = reply_in(answer))
      out.reply = std::move(*reply);
    else
      out.reply_error = reply.error().detail;
    out.headers = headers_of_answer(answer);
  } else if (auto to = find_field(fields, "location");
             answer.status / 100 == 3 && !to.empty()) {
    out.error = redirect_to(to);
    out.hints.reason = actors::attempt_reason::redirect;
  } else {
    out.error = "HTTP status " + std::to_string(answer.status);
  }
  return out;
}

void add_plain_answer(const delivery_request& request, client_answer& answer,
                      delivery_outcome& out) {
  if (!has_note(request, actors::any_answer_note) || answer.status / 100 != 2)
    return;
  auto fields = answer.content.fields();
  if (cloudevents::says_event(fields)
      || (answer.content.body().empty() && !answer.body_dropped))
    return;
  out.body = answer.content.body();
  if (answer.body_dropped) {
    out.body.clear();
    out.reply_error = answer_too_large().detail;
  }
  auto type = find_field(fields, "content-type");
  out.headers.emplace_back(actors::plain_answer_note,
                           type.empty() ? "application/octet-stream" : type);
}

delivery_outcome outcome_of(const failure& why) {
  delivery_outcome out;
  out.error = why.detail.empty() ? std::string{name_of(why.code)} : why.detail;
  if (why == ec::forbidden || why.reason == actors::port_is_closed
      || why.reason == actors::no_connection)
    out.hints.is_unreachable = true;
  if (why == ec::forbidden)
    out.hints.reason = actors::attempt_reason::forbidden_target;
  return out;
}

} // namespace eventd::runtime
