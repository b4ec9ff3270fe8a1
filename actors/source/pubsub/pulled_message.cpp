// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pulled_message.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// The member, or null if it is missing: as Go writes an empty value.
json::value or_null(const json::object& x, std::string_view name) {
  const auto* found = x.if_contains(name);
  return found ? *found : json::value{};
}

bool is_event_type(std::string_view x) {
  return !x.empty() && x.size() <= 256
         && std::ranges::all_of(x, [](char c) { return c > ' ' && c < 0x7f; });
}

source_event event_of(const json::object& message, const std::string& source) {
  source_event made;
  made.id = string_at(message, "messageId");
  made.source = source;
  const auto& attributes = object_at(message, "attributes");
  const auto* type = attributes.if_contains("ce-type");
  auto is_typed
    = type && type->is_string() && is_event_type(type->get_string());
  made.type = is_typed ? std::string{std::string_view{type->get_string()}}
                       : std::string{pubsub_event_type};
  auto time = string_at(message, "publishTime");
  if (parse_rfc3339(time))
    made.attributes.emplace_back("time", time);
  made.attributes.emplace_back("datacontenttype", "application/json");
  made.kind = data_kind::binary;
  made.data = json::serialize(
    json::object{{"ID", made.id},
                 {"Data", or_null(message, "data")},
                 {"Attributes", or_null(message, "attributes")},
                 {"PublishTime", or_null(message, "publishTime")}});
  return made;
}

} // namespace

result<std::vector<pulled_message>> read_messages(std::string_view answer,
                                                  const std::string& source) {
  std::vector<pulled_message> made;
  if (answer.empty())
    return made;
  auto document = parse_document(answer);
  if (!document)
    return document.error();
  const auto* messages = document->if_contains("receivedMessages");
  if (messages == nullptr || !messages->is_array())
    return made;
  for (const auto& x : messages->get_array()) {
    if (!x.is_object())
      return failure{ec::invalid_request, "a message is not an object"};
    const auto& message = object_at(x.get_object(), "message");
    if (string_at(message, "messageId").empty())
      return failure{ec::invalid_request, "a message has no messageId"};
    made.push_back({std::string{string_at(x.get_object(), "ackId")},
                    event_of(message, source)});
  }
  return made;
}

} // namespace eventd::actors
