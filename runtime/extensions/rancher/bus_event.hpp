// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/base/protocol/groups.hpp"
#include "storage/model/event.hpp"

/// Converts between Rancher's events and eventd's. Pure.
namespace eventd::runtime::rancher {

/// A field that is empty or 0 is absent.
struct bus_event {
  std::string id;
  std::string name;
  std::string resource_type;
  std::string resource_id;
  std::string previous_id;
  std::string publisher;
  std::string
    transitioning; ///< Of a reply: "yes" is progress, "error" failure.
  std::string message;
  std::string internal_message;
  std::string progress;    ///< Percent, as a JSON number.
  std::string data = "{}"; ///< A JSON object, byte for byte as it came.
  int64_t time_ms = 0;
  // Only eventd sets these:
  std::string reply_to;
  int64_t timeout_ms = 0;
  std::string place; ///< "epoch:offset"
};

/// Like Rancher, it ignores unknown fields.
/// @errors `ec::invalid_request`
result<bus_event> read_event(std::string_view text);

/// Returns the event as a subscriber gets it.
std::string frame_of(const bus_event& x);

/// Returns the event as a CloudEvent in JSON.
std::string cloud_event_of(const bus_event& x, std::string_view type);

/// Converts any CloudEvent back. Its type becomes the name.
bus_event event_of(const event_view& stored);

/// Returns what a reply says about the job with this token: `answer` or
/// `progress`.
actors::group_verb::any answer_of(const bus_event& reply, std::string token);

} // namespace eventd::runtime::rancher
