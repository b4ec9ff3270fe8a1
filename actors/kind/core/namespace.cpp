// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace namespace_parts {

constexpr object_schema spec({
  {"finalizers", &schemas::texts, "Stored, but has no effect.", 1},
});
constexpr object_schema status({
  {"phase", &schemas::text,
   "Active, or Terminating while the namespace is being deleted.", 1},
});
constexpr object_schema whole({
  {"spec", &spec, "Stored, but has no effect.", 2},
  shapes::status(status, 3),
});

constexpr auto short_names = std::to_array<std::string_view>({"ns"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"Status", "status.phase",
   "Active, or Terminating while the namespace is being deleted."},
  age_column,
});

} // namespace namespace_parts

/// A namespace that is named like one of our routes would have unreachable
/// channels.
result<void> admit_namespace(const json::object& given, const json::object*) {
  auto name = std::string{string_at(given, "metadata.name")};
  if (auto type = annotation_of(given, default_type_annotation);
      !type.empty() && type != "classic" && type != "quorum")
    return invalid_field(
      path_to("metadata.annotations", default_type_annotation),
      "must be classic or quorum");
  if (!is_reserved_namespace(name))
    return {};
  return invalid_field("metadata.name",
                       "'" + name + "' is reserved for eventd");
}

result<void> admit_namespace_removal(std::string_view name) {
  if (name == "default")
    return failure{ec::conflict, "the namespace default cannot be deleted; "
                                 "delete the objects in it"};
  return {};
}

computed_status judge_namespace(const json::object& document,
                                const service_map&) {
  auto ends = find_path(document, "metadata.deletionTimestamp") != nullptr;
  return {{}, {{"phase", ends ? "Terminating" : "Active"}}};
}

} // namespace

const resource_kind namespace_kind{
  .group = "",
  .version = "v1",
  .name = "Namespace",
  .plural = "namespaces",
  .about = "A scope for names. eventd creates it with its first object.",
  .short_names = namespace_parts::short_names,
  .is_namespaced = false,
  .names = name_form::label,
  .fields = &namespace_parts::whole,
  .columns = namespace_parts::columns,
  .admit = admit_namespace,
  .judge = judge_namespace,
  .admit_removal = admit_namespace_removal,
  // Anybody who may create namespaces can write the object of one in use.
  .owners = owner_rule::none,
  .contains_objects = true,
};

} // namespace eventd::actors
