// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string_view>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/kind/destination.hpp"

namespace eventd::actors {

/// The checked `delivery` of a manifest: Knative's DeliverySpec.
struct delivery_fields {
  bool any = false; ///< At least one option is set.
  std::optional<destination> dead_letter;
  delivery_policy policy;
  /// The order that the object's annotations ask for. It does not affect `any`.
  std::optional<delivery_ordering> ordering;
};

/// The schedule of the profile `webhook`: the pauses double from the first to
/// the longest. Together they last 80 hours, and with the worst jitter 72.
inline constexpr int64_t webhook_first_pause_ms = 1'000;
inline constexpr int64_t webhook_longest_pause_ms = 4 * 3'600'000LL;
inline constexpr uint32_t webhook_retries = 33;

/// Reads Knative's DeliverySpec. If it is absent, no option is set.
delivery_fields read_delivery(strict_reader fields,
                              std::string_view own_namespace);

/// The annotations that ask Knative's Brokers for ordered delivery.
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

/// Returns the options that apply to a Subscription. These are its own if it
/// sets any, and otherwise the Channel's. If it has no dead letter sink or no
/// ordering of its own, it gets the Channel's in either case.
delivery_fields inherit(const delivery_fields& subscription,
                        const delivery_fields& channel);

} // namespace eventd::actors
