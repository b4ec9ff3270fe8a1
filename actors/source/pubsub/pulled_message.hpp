// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/source/json_items.hpp"
#include "actors/source/plan.hpp"

/// Turns the messages of Google Cloud Pub/Sub into events. Pure.
namespace eventd::actors {

inline constexpr std::string_view pubsub_event_type
  = "google.pubsub.topic.publish";

/// One message can have 10 MB, which are 13.4 MB in base64.
inline constexpr size_t pulled_bytes_max = size_t{16} << 20;

struct pulled_message {
  std::string ack_id; ///< Acknowledges the message.
  source_event event;
  int64_t published_ms = 0; ///< 0 if unknown.
  std::string problem = {}; ///< If not empty, why it has no event.
  /// Counts from 1 if the subscription has a dead letter policy. Otherwise 0.
  uint64_t attempt = 0;
};

/// Distinguishes a message from one with the same id in a recreated topic.
uint64_t pubsub_digest(std::string_view id, int64_t published_ms);

/// Returns a reader for the answer of `subscriptions.pull`.
json_items pull_answer_parser();

/// Reads one item of that answer. The event is the same as from Knative's
/// GcpPubSubSource. Its data is the whole message, with the members ID, Data,
/// Attributes and PublishTime. The message's attribute `ce-type` replaces the
/// type.
/// @param source the `source` of the event
pulled_message read_message(const json_item& item, const std::string& source);

} // namespace eventd::actors
