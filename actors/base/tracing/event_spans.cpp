// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/tracing/event_spans.hpp"

#include <algorithm>

#include <fmt/core.h>

#include "actors/base/text/debug_log.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

void name_operation(span& out, std::string_view operation,
                    std::string_view channel, span_kind kind) {
  out.set("messaging.destination.name", channel);
  out.data.name = operation;
  // Backends want few names, and each temporary queue would make a new one.
  auto is_generated = channel.find("/queues/amq-gen-") != channel.npos
                      || channel.find("/queues/spring-gen-") != channel.npos;
  if (!out.data.attributes.empty() && !is_generated)
    out.data.name += ' ' + std::get<std::string>(out.data.attributes[0].second);
  out.data.kind = kind;
  out.set("messaging.system", "eventd");
  out.set("messaging.operation.name", operation);
  out.set("messaging.operation.type",
          kind == span_kind::producer ? "send" : "process");
}

void describe_event(span& out, const event_view& event) {
  out.set("messaging.message.id", event.id());
  out.set("messaging.message.body.size", event.data().size());
  out.set("cloudevents.event_id", event.id());
  out.set("cloudevents.event_source", event.source());
  out.set("cloudevents.event_type", event.type());
  out.set("cloudevents.event_spec_version", to_string(event.version()));
  if (auto subject = event.find("subject"))
    out.set("cloudevents.event_subject", subject->value);
}

/// Returns the event's context, or else the one in its headers of Zipkin's B3.
/// These are passed on too, and must not name another trace.
trace_context context_of(const event_view& event, std::string& memory) {
  if (auto own = trace_of(event); !own.parent.empty())
    return own;
  std::string_view trace;
  std::string_view parent;
  auto is_sampled = true;
  for (const auto& x : event.headers())
    if (ascii::iequals(x.name, "x-b3-traceid"))
      trace = x.value;
    else if (ascii::iequals(x.name, "x-b3-spanid"))
      parent = x.value;
    else if (ascii::iequals(x.name, "x-b3-sampled"))
      is_sampled = x.value != "0" && x.value != "false";
  if (!trace.empty())
    memory = fmt::format("00-{:0>32}-{}-0{:d}", trace, parent, is_sampled);
  return {memory, {}};
}

/// Removes the first record, and returns its event.
event_view take_record(std::string_view& records) {
  storage::byte_reader in{records};
  auto record = in.take(in.fixed<uint32_t>());
  records = in.rest();
  return event_view::trusted(record);
}

span_ptr sample_publish(std::string_view channel, std::string_view records,
                        size_t count) {
  if (count == 0)
    return nullptr;
  auto first = take_record(records);
  std::string memory;
  auto publish = begin_span(context_of(first, memory), without_trace::sample);
  if (!publish)
    return nullptr;
  name_operation(*publish, "publish", channel, span_kind::producer);
  if (count == 1)
    describe_event(*publish, first);
  else
    publish->set("messaging.batch.message_count", count);
  return publish;
}

std::string records_below(span& publish, std::string_view records) {
  std::string out;
  while (!records.empty()) {
    auto before = records;
    auto event = take_record(records);
    auto own = trace_of(event).parent;
    if (auto made = event.find("traceparent");
        made && made->value != publish.data.parent)
      publish.link_to(made->value);
    if (own == publish.data.parent || out.empty()) {
      write_with_trace(out, event, publish.context());
    } else {
      publish.link_to(own);
      out += before.substr(0, before.size() - records.size());
    }
  }
  return out;
}

/// A reply has its context among the headers of the request.
trace_context trace_of_request(const delivery_request& request,
                               std::string& memory) {
  trace_context trace;
  for (const auto& [name, value] : request.headers)
    if (name == "traceparent")
      trace.parent = value;
    else if (name == "tracestate")
      trace.state = value;
  return trace.parent.empty() ? context_of(request.event[0], memory) : trace;
}

void pass_context_on(delivery_request& request, trace_context trace) {
  request.event = with_trace(request.event, trace);
  if (request.leg != delivery_leg::reply)
    return;
  std::erase_if(request.headers, [](const auto& header) {
    return ascii::iequals(header.first, "traceparent")
           || ascii::iequals(header.first, "tracestate");
  });
  request.headers.emplace_back("traceparent", trace.parent);
  if (!trace.state.empty())
    request.headers.emplace_back("tracestate", trace.state);
}

/// Returns the host and port of a URL. Its path is often a secret.
std::string_view server_of_target(std::string_view url) {
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return {};
  url.remove_prefix(url.find("//") + 2);
  url = url.substr(0, url.find_first_of("/?#"));
  return url.substr(url.rfind('@') + 1);
}

} // namespace

span_ptr begin_publish(std::string_view channel, std::string& records,
                       size_t begin, size_t count) {
  auto own = std::string_view{records}.substr(begin);
  auto publish = sample_publish(channel, own, count);
  if (publish)
    records.replace(begin, own.size(), records_below(*publish, own));
  return publish;
}

span_ptr begin_publish(std::string_view channel, event_batch& events) {
  if (events.empty())
    return nullptr;
  auto publish = sample_publish(channel, events.records(), events.size());
  if (!publish)
    return nullptr;
  auto bytes
    = std::make_shared<std::string>(records_below(*publish, events.records()));
  events = event_batch::reopen(bytes, 0, events.size()).value();
  return publish;
}

void end_publish(span& publish, const result<append_result>& stored) {
  // The detail of a refusal may quote the event.
  if (!stored)
    return publish.end(name_of(stored.error().code));
  if (stored->has_offset && stored->stored > 0)
    publish.set("eventd.offset", stored->first.value);
  if (stored->duplicates > 0)
    publish.set("eventd.duplicates", stored->duplicates);
  publish.end();
}

void trace_refused_publish(std::string_view channel, trace_context parent,
                           const failure& why) {
  if (auto publish = begin_span(parent, without_trace::sample)) {
    name_operation(*publish, "publish", channel, span_kind::producer);
    if (why == ec::not_found) // Anybody can make up such a name.
      publish->data.name = "publish";
    end_publish(*publish, why);
  }
}

span_ptr begin_delivery(std::string_view channel, const event_view& event) {
  std::string memory;
  auto delivery = begin_span(context_of(event, memory), without_trace::skip);
  if (delivery) {
    name_operation(*delivery, "deliver", channel, span_kind::consumer);
    describe_event(*delivery, event);
    delivery->link_to(delivery->data.parent);
  }
  return delivery;
}

span_ptr begin_attempt(std::string_view channel, delivery_request& request,
                       attempt_origin origin) {
  auto is_reply = request.leg == delivery_leg::reply;
  std::string memory;
  auto parent = trace_of_request(request, memory);
  auto attempt = origin == attempt_origin::replay && !is_reply
                   ? begin_linked_span(parent)
                   : begin_span(parent, origin == attempt_origin::source
                                          ? without_trace::sample
                                          : without_trace::skip);
  if (!attempt)
    return nullptr;
  if (request.leg == delivery_leg::dead_letter)
    name_operation(*attempt, "dead-letter", channel, span_kind::producer);
  else if (is_reply && origin != attempt_origin::source)
    name_operation(*attempt, "reply", channel, span_kind::producer);
  else
    name_operation(*attempt, "deliver", channel, span_kind::consumer);
  describe_event(*attempt, request.event[0]);
  if (attempt->data.kind == span_kind::consumer)
    attempt->link_to(attempt->data.parent);
  attempt->set("eventd.target", server_of_target(request.target));
  pass_context_on(request, attempt->context());
  return attempt;
}

void end_attempt(span& attempt, const delivery_outcome& outcome,
                 bool has_failed) {
  if (outcome.status > 0)
    attempt.set("http.response.status_code",
                static_cast<uint64_t>(outcome.status));
  // Any error but that of the network may quote the event or the answer.
  if (!has_failed)
    attempt.end();
  else if (outcome.hints.reason == attempt_reason::transform)
    attempt.end("transform");
  else if (!outcome.reply_error.empty())
    attempt.end("invalid_reply");
  else if (outcome.status > 0)
    attempt.end(std::to_string(outcome.status));
  else
    attempt.end("no_answer", without_url_secrets(outcome.error));
}

} // namespace eventd::actors
