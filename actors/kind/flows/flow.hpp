// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <string>
#include <vector>

#include "actors/kind/shapes.hpp"

/// Sequence and Parallel of `flows.knative.dev`. No actor runs a flow. eventd
/// creates Channels and Subscriptions for it, which are called its parts. Pure;
/// never blocks.
namespace eventd::actors {

extern const resource_kind sequence_kind;
extern const resource_kind parallel_kind;

/// The most steps or branches in one flow, because its status lists them all. A
/// flow with more is refused.
inline constexpr size_t flow_steps_max = 100;

/// The longest name of a flow. A Channel's name has at most 63 characters, and
/// "-kn-sequence-99" takes 15 of them. A longer name is refused.
inline constexpr size_t flow_name_max = 48;

/// The most bytes that may be copied into each part: the reply, the template
/// and the options. A chain of certificates fits. A larger flow is refused.
inline constexpr size_t flow_shared_bytes_max = size_t{32} << 10;

/// Where the status of a flow shows a part: at `list[index].member`. Either
/// name may be empty.
struct status_slot {
  std::string_view list;
  size_t index = 0;
  std::string_view member = {};
};

/// A Channel or Subscription that a flow needs.
struct flow_part {
  const resource_kind* kind = nullptr;
  std::string name;
  std::string field; ///< Its origin, for messages: "spec.steps[1]".
  status_slot slot;
  json::object options = {}; ///< The annotations that it gets from the flow.
  json::object spec = {};
  /// True if it shares its Channel with other Subscriptions. If it is added
  /// later, it must not get the events that the Channel already has.
  bool is_fork = false;
};

/// Returns the prefix of the names of all parts: "orders-kn-sequence".
std::string stem_of_parts(const json::object& flow);

/// Whether its `channelTemplate` asks for Kafka or NATS.
bool has_engine_template(const json::object& flow);

flow_part channel_part(const json::object& flow, std::string name,
                       std::string field, status_slot slot);

/// The spec of one Subscription of a flow. An empty object means not set.
struct flow_link {
  std::string channel;
  json::object subscriber;
  json::object reply;
  json::object delivery;
};

flow_part subscription_part(const json::object& flow, std::string name,
                            std::string field, status_slot slot,
                            flow_link link);

/// Returns a Destination that refers to this Channel.
json::object to_channel(const std::string& name);

/// Returns the steps or branches in `spec.<list>`.
std::vector<json::object> steps_of(const json::object& flow,
                                   std::string_view list);

/// Checks the Destinations of one step or branch.
using step_check = void (*)(strict_reader& step, std::string_view space);

/// Checks the rules that Sequences and Parallels share.
/// @errors `ec::invalid_resource`, `ec::immutable_field` with the field's path
result<void> admit_flow(const json::object& given, const json::object* current,
                        std::string_view list, step_check check_step);

/// Checks only the name, and the annotations that the parts get.
result<void> admit_name_and_options(const json::object& given,
                                    const json::object* current);

/// Returns the address of the first Channel, once the flow owns that Channel.
resolution flow_address(const json::object& flow, const service_map& services);

/// Returns a reference to each part.
std::vector<reference> flow_references(const json::object& flow);

namespace flow_shapes {

inline constexpr open_schema template_spec({
  {"delivery", &shapes::delivery,
   "The default delivery options for all steps or branches."},
});
inline constexpr object_schema template_type({
  {"apiVersion", &schemas::text,
   "API group and version of that kind of channel.", 0, true},
  {"kind", &schemas::text, "The kind of channel that Knative would create.", 0,
   true},
  {"spec", &template_spec, "The options for those channels."},
});
inline constexpr field channel_template{
  "channelTemplate", &template_type,
  "A template for the channels of the flow. eventd creates objects of the kind "
  "Channel, which are in Kafka or NATS if the template names such a kind."};

inline constexpr object_schema part({
  {"channel", &shapes::reference, "The Channel, if this part is a Channel."},
  {"subscription", &shapes::reference,
   "The Subscription, if this part is a Subscription."},
  {"ready", &shapes::condition, "Whether the part is ready, and if not, why."},
});

inline constexpr auto categories
  = std::to_array<std::string_view>({"all", "knative", "flows"});

} // namespace flow_shapes

} // namespace eventd::actors
