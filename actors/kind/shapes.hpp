// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/kind.hpp"

/// Schemas that several kinds share, as Knative defines them.
namespace eventd::actors::shapes {

inline constexpr object_schema reference({
  {"apiVersion", &schemas::text,
   "API group and version of the object, such as v1.", 5, true},
  {"kind", &schemas::text, "Kind of the object, such as Service.", 1, true},
  {"name", &schemas::text, "Name of the object.", 3, true},
  {"namespace", &schemas::text,
   "Namespace of the object. It defaults to that of the referring object. Only "
   "a destination and the config of a Broker can name another one.",
   2},
  {"group", &schemas::text,
   "Stored, but has no effect: apiVersion names the group."},
  {"address", &schemas::text,
   "Stored, but has no effect: each object has one address."},
});

inline constexpr object_schema destination({
  {"ref", &reference, "An object that receives the events."},
  {"uri", &schemas::uri,
   "An absolute URL. If ref is also set, a relative one, which is resolved "
   "against the address of that object."},
  {"CACerts", &schemas::text,
   "CA certificates in PEM form that eventd trusts for this https server, in "
   "addition to those of the system."},
  {"audience", &schemas::text,
   "The audience of an OIDC token. eventd does not support such tokens yet."},
});

inline constexpr word_schema backoff_policy({"exponential", "linear"});
inline constexpr word_schema delivery_format({"binary", "json"});

inline constexpr object_schema delivery({
  {"deadLetterSink", &destination,
   "The dead letter sink (DLQ), which receives the events that could not be "
   "delivered."},
  {"retry", &schemas::integer,
   "How many times to retry after the first attempt. If neither this nor a "
   "dead letter sink is set, eventd retries until retention removes the "
   "event."},
  {"backoffPolicy", &backoff_policy,
   "The backoff between retries: linear or exponential."},
  {"backoffDelay", &schemas::duration,
   "The base delay from which the backoff is computed, such as PT0.5S."},
  {"backoffMax", &schemas::duration,
   "Stored, but has no effect: the backoff keeps growing."},
  {"timeout", &schemas::duration,
   "The timeout of each attempt. The default is PT30S, or the timeoutSeconds "
   "of a Knative Service that eventd runs."},
  {"retryAfterMax", &schemas::duration,
   "The longest delay that a subscriber may ask for with Retry-After. The "
   "default is PT1H. If set, it also limits how long a member of a group may "
   "postpone an event."},
  {"format", &delivery_format,
   "How events are sent: binary for binary mode, json for structured mode. The "
   "default is binary, unless deliveries are signed or an event's attributes "
   "do not fit into headers."},
});

/// A field in the spec of a channel.
inline constexpr field subscribers{
  "subscribers", &schemas::any,
  "Leave this empty, and create Subscriptions instead. eventd drops the list "
  "from an object that was exported from a cluster."};

inline constexpr object_schema condition({
  {"type", &schemas::text, "Name of the condition.", 1, true},
  {"status", &schemas::text, "True, False or Unknown.", 2, true},
  {"severity", &schemas::text,
   "Empty if Ready depends on this condition, and Info if it does not."},
  {"lastTransitionTime", &schemas::time, "When the status last changed."},
  {"reason", &schemas::text, "Why the status is not True, in one word."},
  {"message", &schemas::text, "Why the status is not True, in one sentence."},
});
inline constexpr schema conditions{
  value_type::list, {}, &condition, {}, {}, "type"};

inline constexpr object_schema address({
  {"url", &schemas::uri, "The URL to which you can POST events."},
});

/// Several kinds have these fields in their status.
inline constexpr field dead_letter_uri{
  "deadLetterSinkUri", &schemas::uri,
  "The URL that receives the events that could not be delivered."};
inline constexpr field applied_generation{
  "observedGeneration", &schemas::integer,
  "The latest metadata.generation that eventd has applied."};

/// The status of an object that receives events.
inline constexpr object_schema addressable({
  {"address", &address, "Where to send events for this object."},
  {"conditions", &conditions, "Whether the object is ready, and if not, why."},
  dead_letter_uri,
  applied_generation,
  {"subscribers", &schemas::any,
   "Whether each Subscription of a channel is ready. It is shown only if you "
   "ask for the channel by name, and has at most 100 entries."},
  {"eventd", &schemas::open_object,
   "The state of the log: offsets, size and counters."},
});

/// The status of an object that has nothing but conditions.
inline constexpr object_schema judged({
  {"conditions", &conditions, "Whether the object is ready, and if not, why."},
  {"observedGeneration", &schemas::integer,
   "The latest metadata.generation that eventd has seen."},
});

/// The status of a Subscription.
inline constexpr object_schema physical({
  {"subscriberUri", &schemas::uri, "The URL to which the events are sent."},
  {"replyUri", &schemas::uri, "The URL to which the replies are sent."},
  dead_letter_uri,
});
inline constexpr object_schema followed({
  {"conditions", &conditions,
   "Whether the Subscription is ready, and if not, why."},
  {"physicalSubscription", &physical,
   "The URLs to which the references resolve."},
  applied_generation,
  {"eventd", &schemas::open_object,
   "The progress of the delivery: offset, lag and counters."},
});

/// Returns the field `status`, which only the server writes.
constexpr field status(const schema& type, uint8_t number = 0) {
  return {
    "status", &type, "The current state of the object. The server writes it.",
    number,   false, true};
}

/// The top-level fields of a kind that has a `spec` and a `status`.
struct spec_and_status : object_schema<2> {
  constexpr spec_and_status(const schema& spec, std::string_view about,
                            const schema& state)
    : object_schema({{"spec", &spec, about}, status(state)}) {}
};

inline constexpr auto knative_columns = std::to_array<column>(
  {name_column, age_column, ready_column, reason_column});
inline constexpr auto channel_columns = std::to_array<column>(
  {name_column, url_column, age_column, ready_column, reason_column});

/// Knative also has the category `channel`. We leave it out, because kubectl
/// would take that word for all kinds of channels, and refuse `kubectl get
/// channel orders`.
inline constexpr auto channel_categories
  = std::to_array<std::string_view>({"all", "knative", "messaging"});
inline constexpr auto eventing_categories
  = std::to_array<std::string_view>({"all", "knative", "eventing"});

} // namespace eventd::actors::shapes
