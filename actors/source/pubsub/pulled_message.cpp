// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pulled_message.hpp"

#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/parsing.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Returns the member. A missing one is null, like an empty value in Go's JSON.
json::value or_null(const json::object& x, std::string_view name) {
  const auto* found = x.if_contains(name);
  return found ? *found : json::value{};
}

constexpr auto pulled_keys = std::to_array<std::string_view>(
  {"receivedMessages", "ackId", "message", "messageId", "deliveryAttempt"});

/// The longest id or type that an event takes from a message.
constexpr size_t message_word_bytes_max = 256;

source_event event_of(const json::object& message, const std::string& source) {
  source_event event;
  event.id = string_at(message, "messageId");
  event.source = source;
  auto type = string_at(message, "attributes.ce-type");
  event.type = is_printable_word(type, message_word_bytes_max)
                 ? type
                 : pubsub_event_type;
  auto time = string_at(message, "publishTime");
  if (parse_rfc3339(time))
    event.attributes.emplace_back("time", time);
  event.attributes.emplace_back("datacontenttype", "application/json");
  event.kind = data_kind::binary;
  event.data = json::serialize(
    json::object{{"ID", event.id},
                 {"Data", or_null(message, "data")},
                 {"Attributes", or_null(message, "attributes")},
                 {"PublishTime", or_null(message, "publishTime")}});
  return event;
}

} // namespace

uint64_t pubsub_digest(std::string_view id, int64_t published_ms) {
  return stable_hash(std::string{id} + ' ' + std::to_string(published_ms));
}

json_items pull_answer_parser() {
  return {3, pulled_keys, pulled_bytes_max};
}

pulled_message read_message(const json_item& item, const std::string& source) {
  const auto& message = object_at(item.value, "message");
  std::string id{string_at(message, "messageId")};
  pulled_message pulled;
  pulled.ack_id = string_at(item.value, "ackId");
  pulled.attempt = number_at(item.value, "deliveryAttempt");
  if (!is_printable_word(id, message_word_bytes_max)) {
    pulled.problem
      = "a message was skipped: "
        + (item.problem.empty() ? "it has no usable messageId" : item.problem);
  } else if (!item.problem.empty()) {
    pulled.problem = "the message " + id + " was skipped: " + item.problem;
  } else {
    pulled.event = event_of(message, source);
    pulled.published_ms
      = parse_rfc3339(string_at(message, "publishTime")).value_or(0);
    pulled.event.digest = pubsub_digest(id, pulled.published_ms);
  }
  return pulled;
}

} // namespace eventd::actors
