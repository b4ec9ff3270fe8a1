// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How events become messages. message_reading.cpp has the way back.

#include "runtime/engine/message.hpp"

#include "actors/channel/lineage.hpp"
#include "actors/queue/carried_message.hpp"
#include "runtime/cloudevents/header_codec.hpp"
#include "runtime/cloudevents/media_type.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::engine {

using actors::engine_kind;

namespace {

/// An attribute of Pub/Sub has at most 1 KiB, and all headers of JetStream
/// together 64 KiB. An event goes there without a larger message.
size_t carried_bytes_max(engine_kind kind) {
  return kind == engine_kind::pubsub      ? 768
         : kind == engine_kind::jetstream ? size_t{32} << 10
                                          : SIZE_MAX;
}

} // namespace

bool ends_loops(std::string_view name) {
  return name == actors::hops_header || name == actors::rounds_header
         || name == actors::lineage_header || name == actors::cause_header;
}

bool goes_on(std::string_view name) {
  return ascii::iequals(name, "traceparent")
         || ascii::iequals(name, "tracestate")
         || cloudevents::is_forwarded_header(name);
}

message_writer::message_writer(const actors::topic_plan& plan)
  : kind_(plan.access.kind), is_sink_(plan.is_sink),
    is_structured_(plan.is_structured) {}

void message_writer::add(std::string_view name, std::string_view value) {
  auto since
    = [this](size_t begin) { return std::string_view{text_}.substr(begin); };
  auto begin = text_.size();
  text_.append(kind_ == engine_kind::kafka ? "ce_" : "ce-").append(name);
  name = since(begin);
  if (kind_ == engine_kind::jetstream) {
    begin = text_.size();
    cloudevents::append_encoded(text_, value);
    value = since(begin);
  }
  headers.push_back({name, value});
}

void message_writer::write(const event_view& event) {
  headers.clear();
  text_.clear();
  // Encoding makes a value three times as long at most.
  text_.reserve(4 * (event.record().size() - event.data().size()) + 256);
  key = {};
  body = event.data();
  content_type = event.kind() == data_kind::json ? "application/json" : "";
  auto is_binary = !is_structured_ && event.version() == spec_version::v1_0;
  if (is_binary)
    add("specversion", "1.0");
  for (const auto& x : event.attributes()) {
    if (x.name == "partitionkey")
      key = x.value;
    if (x.name == "datacontenttype")
      content_type = x.value;
    else if (is_binary)
      add(x.name, x.value);
  }
  // With such a type, readers would take the data for the event.
  if (!is_binary || cloudevents::names_mode(content_type)) {
    is_binary = false;
    headers.clear();
    body = json_ = cloudevents::to_structured(event).body;
    content_type = structured_type;
  }
  if (kind_ == engine_kind::jetstream && is_binary && !content_type.empty())
    add("datacontenttype", content_type);
  else if (kind_ <= engine_kind::jetstream && !content_type.empty())
    headers.push_back({"content-type", content_type});
  for (const auto& x : event.headers())
    if (goes_on(x.name) || (!is_sink_ && ends_loops(x.name)))
      headers.push_back({x.name, x.value});
    else if (!is_sink_ && x.name == actors::carried_header
             && x.value.size() <= carried_bytes_max(kind_))
      headers.push_back({x.name, carried_ = to_base64(x.value)});
}

} // namespace eventd::runtime::engine
