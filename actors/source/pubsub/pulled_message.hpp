// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/source/json_items.hpp"
#include "actors/source/plan.hpp"

/// Messages of Google Cloud Pub/Sub as events. Pure.
namespace eventd::actors {

inline constexpr std::string_view pubsub_event_type
  = "google.pubsub.topic.publish";

/// One message can have 10 MB, which are 13.4 MB in base64.
inline constexpr size_t pulled_bytes_max = size_t{16} << 20;

struct pulled_message {
  std::string ack_id; ///< Says that it need not come again.
  source_event event;
  int64_t published_ms = 0; ///< 0: unknown.
  std::string problem = {}; ///< If not empty, why it has no event.
};

/// Returns a reader for the answer of `subscriptions.pull`.
json_items pull_reader();

/// Reads one of its items. The event is what Knative's GcpPubSubSource makes of
/// a message: its data is the whole message with the members ID, Data,
/// Attributes and PublishTime. The attribute `ce-type` of a message replaces
/// the type.
/// @param source of the event
pulled_message read_message(const json_item& item, const std::string& source);

} // namespace eventd::actors
