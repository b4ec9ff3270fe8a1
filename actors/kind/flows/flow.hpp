// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <string>
#include <vector>

#include "actors/kind/shapes.hpp"

/// Sequence and Parallel of `flows.knative.dev`. Nothing runs a flow: it stands
/// for Channels and Subscriptions, its parts. Pure; never blocks.
namespace eventd::actors {

extern const resource_kind sequence_kind;
extern const resource_kind parallel_kind;

/// Steps or branches of one flow, which its status lists. More are refused.
inline constexpr size_t flow_steps_max = 100;

/// The name of a Channel has at most 63 characters, and "-kn-sequence-99" takes
/// 15 of them. A longer name is refused.
inline constexpr size_t flow_name_max = 48;

/// What may be copied into each part: the reply, the template and the options.
/// That is room for a chain of certificates. More is refused.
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
  std::string field; ///< What it serves, for messages: "spec.steps[1]".
  status_slot slot;
  json::object options = {}; ///< The annotations that it gets from the flow.
  json::object spec = {};
  /// It shares its Channel with other Subscriptions. If it is added later, the
  /// older events in that Channel are not meant for it.
  bool is_fork = false;
};

/// The names of the parts of a flow begin with this: "orders-kn-sequence".
std::string stem_of_parts(const json::object& flow);

flow_part channel_part(const json::object& flow, std::string name,
                       std::string field, status_slot slot);

/// What a Subscription of a flow does. An empty object is not set.
struct flow_link {
  std::string channel;
  json::object subscriber;
  json::object reply;
  json::object delivery;
};

flow_part subscription_part(const json::object& flow, std::string name,
                            std::string field, status_slot slot,
                            flow_link link);

/// A Destination that names a Channel.
json::object to_channel(const std::string& name);

/// The steps or branches in `spec.<list>`.
std::vector<json::object> steps_of(const json::object& flow,
                                   std::string_view list);

/// Checks the Destinations of one step or branch.
using step_check = void (*)(strict_reader& step, std::string_view space);

/// The rules of both kinds.
/// @errors `ec::invalid_resource`, `ec::immutable_field` with the field's path
result<void> admit_flow(const json::object& given, const json::object* current,
                        std::string_view list, step_check check_step);

/// The address of the first Channel, once the flow owns it.
resolution flow_address(const json::object& flow, const service_map& services);

/// The parts, as references.
std::vector<reference> flow_references(const json::object& flow);

namespace flow_shapes {

inline constexpr auto template_spec_fields = std::to_array<field>({
  {"delivery", &shapes::delivery,
   "Applies to each step or branch that has no delivery of its own."},
});
inline constexpr schema template_spec{
  .type = value_type::object, .fields = template_spec_fields, .is_open = true};
inline constexpr auto template_fields = std::to_array<field>({
  {"apiVersion", &schemas::text, "Version of the kind.", 0, true},
  {"kind", &schemas::text, "Kind of channel that Knative would make.", 0, true},
  {"spec", &template_spec, "Its options."},
});
inline constexpr schema template_type{value_type::object, template_fields};
inline constexpr field channel_template{
  "channelTemplate", &template_type,
  "Only its delivery has an effect: eventd always creates Channels."};

inline constexpr auto part_fields = std::to_array<field>({
  {"channel", &shapes::reference, "Which Channel it is, if it is one."},
  {"subscription", &shapes::reference, "Which Subscription, if it is one."},
  {"ready", &shapes::condition, "Whether it is ready, or why not."},
});
inline constexpr schema part{value_type::object, part_fields};

inline constexpr auto categories
  = std::to_array<std::string_view>({"all", "knative", "flows"});
inline constexpr auto aliases = std::to_array<std::string_view>({"v1beta1"});

} // namespace flow_shapes

} // namespace eventd::actors
