// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "actors/kind/kind.hpp"

/// Shapes that several kinds share, as Knative defines them.
namespace eventd::actors::shapes {

inline constexpr auto reference_fields = std::to_array<field>({
  {"apiVersion", &schemas::text, "Version of the object, such as v1.", 5, true},
  {"kind", &schemas::text, "Kind of the object, such as Service.", 1, true},
  {"name", &schemas::text, "Name of the object.", 3, true},
  {"namespace", &schemas::text,
   "Namespace of the object. It must be the one of the referring object, which "
   "is the default.",
   2},
});
inline constexpr schema reference{value_type::object, reference_fields};

inline constexpr auto destination_fields = std::to_array<field>({
  {"ref", &reference, "An object of the same namespace that takes events."},
  {"uri", &schemas::uri,
   "An absolute URL; or, beside ref, a path that is added to its address."},
  {"CACerts", &schemas::text,
   "Who signs the certificate of an https server, in PEM form. The "
   "authorities that the system trusts count too."},
  {"audience", &schemas::text,
   "Audience of an OIDC token. Such tokens are not supported yet."},
});
inline constexpr schema destination{value_type::object, destination_fields};

inline constexpr auto backoff_policies
  = std::to_array<std::string_view>({"exponential", "linear"});
inline constexpr schema backoff_policy{
  value_type::text, {}, nullptr, {}, backoff_policies};
inline constexpr auto delivery_formats
  = std::to_array<std::string_view>({"binary", "json"});
inline constexpr schema delivery_format{
  value_type::text, {}, nullptr, {}, delivery_formats};

inline constexpr auto delivery_fields = std::to_array<field>({
  {"deadLetterSink", &destination,
   "Where events are sent that could not be delivered."},
  {"retry", &schemas::integer,
   "How often to try again after the first attempt. Without it, and without a "
   "dead letter sink, eventd tries until the event leaves the retention."},
  {"backoffPolicy", &backoff_policy,
   "How the pause between two attempts grows."},
  {"backoffDelay", &schemas::duration,
   "The pause before the second attempt, such as PT0.5S."},
  {"timeout", &schemas::duration,
   "How long one attempt may take, such as PT30S."},
  {"retryAfterMax", &schemas::duration,
   "The longest pause that a subscriber may ask for with Retry-After."},
  {"format", &delivery_format,
   "How events are sent: binary or json. By default, as they came."},
});
inline constexpr schema delivery{value_type::object, delivery_fields};

/// Of the spec of a channel.
inline constexpr field subscribers{
  "subscribers", &schemas::any,
  "Must be empty: create Subscriptions instead. Those of an object that was "
  "exported from a cluster are left out."};

inline constexpr auto condition_fields = std::to_array<field>({
  {"type", &schemas::text, "Name of the condition.", 1, true},
  {"status", &schemas::text, "True, False or Unknown.", 2, true},
  {"severity", &schemas::text,
   "Empty if Ready depends on the condition; Info if it does not."},
  {"lastTransitionTime", &schemas::time, "When the status changed last."},
  {"reason", &schemas::text, "Why it is not True, in one word."},
  {"message", &schemas::text, "Why it is not True, in one sentence."},
});
inline constexpr schema condition{value_type::object, condition_fields};
inline constexpr schema conditions{
  value_type::list, {}, &condition, {}, {}, "type"};

inline constexpr auto address_fields = std::to_array<field>({
  {"url", &schemas::uri, "Where events are sent: POST them there."},
});
inline constexpr schema address{value_type::object, address_fields};

/// The status of whatever takes events.
inline constexpr auto addressable_fields = std::to_array<field>({
  {"address", &address, "Where the object takes events."},
  {"conditions", &conditions, "What is ready, and what is not."},
  {"deadLetterSinkUri", &schemas::uri,
   "Where events go that could not be delivered."},
  {"observedGeneration", &schemas::integer,
   "The newest metadata.generation that was carried out."},
  {"eventd", &schemas::open_object,
   "Figures of the log: offsets, size, counts."},
});
inline constexpr schema addressable{value_type::object, addressable_fields};

inline constexpr auto judged_fields = std::to_array<field>({
  {"conditions", &conditions, "What is ready, and what is not."},
  {"observedGeneration", &schemas::integer,
   "The newest metadata.generation that was looked at."},
});
/// The status of an object that has nothing but conditions.
inline constexpr schema judged{value_type::object, judged_fields};

/// The status of a Subscription.
inline constexpr auto physical_fields = std::to_array<field>({
  {"subscriberUri", &schemas::uri, "Where the events are sent."},
  {"replyUri", &schemas::uri, "Where the answers are sent."},
  {"deadLetterSinkUri", &schemas::uri,
   "Where events go that could not be delivered."},
});
inline constexpr schema physical{value_type::object, physical_fields};
inline constexpr auto followed_fields = std::to_array<field>({
  {"conditions", &conditions, "What is ready, and what is not."},
  {"physicalSubscription", &physical, "The addresses behind the references."},
  {"observedGeneration", &schemas::integer,
   "The newest metadata.generation that was carried out."},
  {"eventd", &schemas::open_object,
   "Figures of the delivery: offset, lag, counts."},
});
inline constexpr schema followed{value_type::object, followed_fields};

/// The field in which the server says what became of an object.
constexpr field status(const schema& type, uint8_t number = 0) {
  return {"status", &type, "What became of it, written by the server.",
          number,   false, true};
}

inline constexpr auto knative_columns = std::to_array<column>(
  {name_column, age_column, ready_column, reason_column});
inline constexpr auto channel_columns = std::to_array<column>(
  {name_column, url_column, age_column, ready_column, reason_column});

/// Knative also has the category `channel`. With it, kubectl takes the word for
/// all kinds of channels, and refuses `kubectl get channel orders`.
inline constexpr auto channel_categories
  = std::to_array<std::string_view>({"all", "knative", "messaging"});
inline constexpr auto eventing_categories
  = std::to_array<std::string_view>({"all", "knative", "eventing"});

} // namespace eventd::actors::shapes
