// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/kind/sink.hpp"
#include "actors/source/plan.hpp"

/// The common part of KafkaSource and RabbitmqSource. The engine remembers
/// which messages were acknowledged.
namespace eventd::actors {

struct inbox_order {
  inbox_plan inbox;
  /// A URL gets the events of each of the engine's streams in order.
  bool is_ordered = true;
  /// Only `inbox_plan::prefetch` limits the events in flight to the sink.
  bool are_independent = false;
  bool is_paused = false;
  delivery_fields delivery;
  std::vector<std::string> warnings; ///< About settings that have no effect.
  std::vector<std::pair<std::string, std::string>> attributes;
  json::object status;
};

std::shared_ptr<const source_plan> plan_inbox(inbox_order order);

namespace shapes {

inline constexpr field inbox_delivery{
  "delivery", &delivery,
  "What happens if a sink that is a URL or a Service fails. Without it, eventd "
  "retries until the sink takes or refuses the event. A Channel or a Broker is "
  "always retried."};

inline constexpr object_schema
  inbox_status(source_status, {dead_letter_uri,
                               {"consumerGroup", &schemas::text,
                                "The consumer group of a KafkaSource."}});

} // namespace shapes

} // namespace eventd::actors
