// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/delivery.hpp"

#include <string>

#include "actors/base/object/duration.hpp"
#include "actors/kind/shapes.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Reads a duration of at least `least_ms`.
std::optional<int64_t> read_duration(strict_reader& fields,
                                     std::string_view key, int64_t least_ms) {
  auto ms = parse_duration(fields.string(key).value_or(""));
  if (!ms)
    return {};
  if (*ms < least_ms)
    fields.refuse(key, "must be longer than zero");
  return *ms;
}

/// Returns an annotation in lower case, as Knative compares it; empty if there
/// is none.
std::string order_annotation(const json::object& document,
                             std::string_view key) {
  return ascii::lower(annotation_of(document, key));
}

/// Returns none if the annotation `key` cannot have this value.
std::optional<delivery_ordering> ordering_of(std::string_view key,
                                             std::string_view value) {
  auto is_kafka = key == kafka_order_key;
  auto workers = parse_number(value).value_or(0);
  if (is_kafka ? value == "ordered" : workers == 1)
    return delivery_ordering::ordered;
  if (is_kafka ? value == "unordered" : workers > 1)
    return delivery_ordering::unordered;
  return {};
}

} // namespace

std::optional<delivery_ordering>
knative_ordering(const json::object& document) {
  std::optional<delivery_ordering> made;
  for (auto key : {kafka_order_key, rabbitmq_parallelism_key})
    if (auto asked = ordering_of(key, order_annotation(document, key));
        asked && made != delivery_ordering::ordered)
      made = asked;
  return made;
}

result<void> admit_knative_ordering(const json::object& given,
                                    const json::object* current) {
  std::optional<failure> problem;
  strict_reader annotations{object_at(given, "metadata.annotations"),
                            "metadata.annotations", problem};
  for (auto key : {kafka_order_key, rabbitmq_parallelism_key}) {
    auto value = order_annotation(given, key);
    if (!value.empty() && !ordering_of(key, value)
        && !(current && order_annotation(*current, key) == value))
      annotations.refuse(key, key == kafka_order_key
                                ? "must be ordered or unordered"
                                : "must be a whole number, at least 1");
  }
  if (problem)
    return *problem;
  return {};
}

delivery_fields read_delivery(strict_reader fields,
                              std::string_view own_namespace) {
  delivery_fields made;
  for (const auto& x : shapes::delivery.fields)
    made.any = made.any || (fields.has(x.name) && x.name != "backoffMax");
  if (auto sink = fields.object("deadLetterSink"); sink.present())
    made.dead_letter = read_destination(sink, own_namespace);
  auto& policy = made.policy;
  if (auto n = fields.integer("retry")) {
    if (*n < 0)
      fields.refuse("retry", "must be 0 to 2147483647");
    policy.retry = static_cast<uint32_t>(*n);
  }
  if (auto word = fields.string("backoffPolicy"))
    policy.backoff = *word == "linear" ? backoff_policy::linear
                                       : backoff_policy::exponential;
  policy.backoff_delay_ms = read_duration(fields, "backoffDelay", 0);
  policy.timeout_ms = read_duration(fields, "timeout", 1)
                        .value_or(delivery_policy{}.timeout_ms);
  policy.has_own_timeout = fields.has("timeout");
  policy.retry_after_max_ms = read_duration(fields, "retryAfterMax", 0);
  if (auto word = fields.string("format"))
    policy.format
      = *word == "json" ? delivery_format::structured : delivery_format::binary;
  return made;
}

delivery_fields inherit(const delivery_fields& subscription,
                        const delivery_fields& channel) {
  auto made = subscription.any ? subscription : channel;
  if (!made.dead_letter)
    made.dead_letter = channel.dead_letter;
  made.ordering
    = subscription.ordering ? subscription.ordering : channel.ordering;
  return made;
}

} // namespace eventd::actors
