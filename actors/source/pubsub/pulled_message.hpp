// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/source/plan.hpp"

/// Messages of Google Cloud Pub/Sub as events. Pure.
namespace eventd::actors {

inline constexpr std::string_view pubsub_event_type
  = "google.pubsub.topic.publish";

struct pulled_message {
  std::string ack_id; ///< Says that it need not come again.
  source_event event;
};

/// The messages in the answer of `subscriptions.pull`. An event is what
/// Knative's GcpPubSubSource makes of a message: its data is the whole message
/// with the members ID, Data, Attributes and PublishTime. The attribute
/// `ce-type` of a message replaces the type.
/// @param source of the events
/// @errors `ec::invalid_request`: no such answer
result<std::vector<pulled_message>> read_messages(std::string_view answer,
                                                  const std::string& source);

} // namespace eventd::actors
