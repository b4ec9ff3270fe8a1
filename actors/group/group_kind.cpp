// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_kind.hpp"

#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace group_parts {

constexpr schema spec{value_type::object};

constexpr object_schema status({
  {"conditions", &shapes::conditions,
   "Whether the Group is ready, and if not, why."},
  {"observedGeneration", &schemas::integer,
   "The newest metadata.generation that eventd has handled."},
  {"eventd", &schemas::open_object,
   "The numbers of its members, and of the objects that send events to it."},
});

constexpr shapes::spec_and_status
  whole(spec, "Empty: members bring their own settings when they join.",
        status);

constexpr auto categories = std::to_array<std::string_view>({"all"});
constexpr auto columns = std::to_array<column>({
  name_column,
  age_column,
  ready_column,
  {"Members", "status.eventd.members", "How many members it has."},
  {"Senders", "status.eventd.senders",
   "How many Subscriptions, Triggers and other objects send events to it."},
});

computed_status judge(const json::object&, const service_map&) {
  return {{{"Joinable", condition_status::yes, {}, {}}}, {}};
}

} // namespace group_parts

} // namespace

const resource_kind group_kind{
  .group = "eventd.dev",
  .version = "v1",
  .name = "Group",
  .plural = "groups",
  .about = "A set of members that share events and answer calls.",
  .categories = group_parts::categories,
  .since = feature::groups,
  .fields = &group_parts::whole,
  .columns = group_parts::columns,
  .role = kind_role::group,
  .judge = group_parts::judge,
};

} // namespace eventd::actors
