// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How events become messages. message_reading.cpp has the way back.

#include "runtime/extensions/engine/message.hpp"

#include "actors/channel/lineage.hpp"
#include "actors/extensions/queue/carried_message.hpp"
#include "runtime/base/cloudevents/header_codec.hpp"
#include "runtime/base/cloudevents/media_type.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::engine {

using actors::engine_kind;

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
  refusal.reset();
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
  auto data_type = content_type;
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
    else if (!is_sink_ && x.name == actors::carried_header)
      add_message(x.value, data_type);
}

std::span<const std::string> carried_part_names() {
  static const auto all = [] {
    std::vector<std::string> names(48, std::string{actors::carried_header});
    for (size_t i = 1; i < names.size(); ++i)
      names[i] += '-' + std::to_string(i);
    return names;
  }();
  return all;
}

/// An attribute of Pub/Sub has at most 1 KiB, and all headers of JetStream
/// together 64 KiB.
void message_writer::add_message(std::string_view message,
                                 std::string_view data_type) {
  constexpr size_t part_bytes = 1'024;
  auto names = carried_part_names();
  carried_ = to_base64(message);
  // The body of a structured message only repeats the event.
  if (carried_.size() > part_bytes * names.size())
    if (auto x = actors::carried_message::parse(message); x && x->body) {
      x->use_event_data(data_type);
      carried_ = to_base64(x->encode());
    }
  std::string_view text = carried_;
  auto part = kind_ == engine_kind::kafka ? text.size() : part_bytes;
  if (text.size() > part * names.size())
    refusal = failure{ec::payload_too_large,
                      "in this channel's engine, the properties and headers "
                      "of an AMQP message can have at most 36 KiB"};
  else
    for (size_t i = 0; i * part < text.size(); ++i)
      headers.push_back({names[i], text.substr(i * part, part)});
}

} // namespace eventd::runtime::engine
