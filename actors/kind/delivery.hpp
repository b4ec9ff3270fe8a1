// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string_view>

#include "actors/kind/destination.hpp"
#include "actors/object/document.hpp"
#include "actors/protocol/messages.hpp"

namespace eventd::actors {

/// A manifest's `delivery`, checked. events.md 1.3.
struct delivery_fields {
  bool any = false; ///< At least one option is set.
  std::optional<destination> dead_letter;
  delivery_policy policy;
  /// What the annotations of the object ask for. It does not count for `any`.
  std::optional<delivery_ordering> ordering;
};

/// Reads Knative's DeliverySpec; nothing is set where it is absent.
delivery_fields read_delivery(strict_reader fields,
                              std::string_view own_namespace);

/// The annotations by which the Brokers of Knative are asked for order.
inline constexpr std::string_view kafka_order_key
  = "kafka.eventing.knative.dev/delivery.order";
inline constexpr std::string_view rabbitmq_parallelism_key
  = "rabbitmq.eventing.knative.dev/parallelism";

/// Returns the order that these annotations ask for. It ignores a wrong value,
/// because an older version may have stored it.
std::optional<delivery_ordering> knative_ordering(const json::object& document);

/// Refuses a wrong value in these annotations, unless `current` has it, too.
/// @errors `ec::invalid_resource` with the path of the annotation
result<void> admit_knative_ordering(const json::object& given,
                                    const json::object* current);

/// What holds for a Subscription: its own options if it sets any, else the
/// Channel's; the dead letter sink of the Channel where it has none itself
/// (events.md 1.4, row 5), and likewise its ordering.
delivery_fields inherit(const delivery_fields& subscription,
                        const delivery_fields& channel);

} // namespace eventd::actors
