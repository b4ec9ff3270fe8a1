// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi_schema.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <boost/json/array.hpp>

#include "actors/base/object/object_meta.hpp"
#include "actors/base/object/schema_types.hpp"
#include "actors/kind/shapes.hpp"
#include "runtime/gateway/kube_api/discovery.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;

/// Named, because the files of a folder may be compiled as one.
namespace openapi_parts {

using actors::object_schema;
using actors::schema;
using actors::value_type;
namespace schemas = actors::schemas;

constexpr object_schema list_metadata({
  {"resourceVersion", &schemas::text,
   "Version of the list. A watch that begins there misses nothing."},
  {"continue", &schemas::text,
   "Where the next page begins. It is empty on the last page."},
  {"remainingItemCount", &schemas::integer,
   "How many objects follow on other pages."},
});

constexpr object_schema every_list({
  {"apiVersion", &schemas::text, "Group and version of the kind."},
  {"kind", &schemas::text, "The kind of the objects, followed by List."},
  {"metadata", &list_metadata, "Version and pages."},
});

// DeleteOptions can also come as protobuf, so its fields have numbers.
constexpr object_schema preconditions({
  {"uid", &schemas::text, "The uid that the object must have.", 1},
  {"resourceVersion", &schemas::text, "The version that the object must have.",
   2},
});

constexpr object_schema delete_options({
  {"apiVersion", &schemas::text, "v1"},
  {"kind", &schemas::text, "DeleteOptions"},
  {"propagationPolicy", &schemas::text,
   "What happens to the objects that belong to this one: Background, "
   "Foreground or Orphan.",
   4},
  {"preconditions", &preconditions,
   "Preconditions. If they do not hold, nothing is deleted.", 2},
  {"dryRun", &schemas::texts, "With All, nothing is deleted.", 5},
  {"gracePeriodSeconds", &schemas::integer, "Accepted, but has no effect.", 1},
  {"orphanDependents", &schemas::boolean, "Use propagationPolicy instead.", 3},
});

constexpr object_schema status({
  {"apiVersion", &schemas::text, "v1"},
  {"kind", &schemas::text, "Status"},
  {"metadata", &list_metadata, "Empty."},
  {"status", &schemas::text, "Success or Failure."},
  {"message", &schemas::text, "A human-readable description of the error."},
  {"reason", &schemas::text, "What was wrong, in one word: NotFound."},
  {"details", &schemas::open_object,
   "The object and the fields that the error is about."},
  {"code", &schemas::integer, "The HTTP status."},
});

constexpr schema patch{value_type::map, {}, &schemas::any};

constexpr std::string_view number_or_text
  = "io.k8s.apimachinery.pkg.util.intstr.IntOrString";

/// Each comes before those that it refers to.
constexpr auto all_common = std::to_array<common_schema>({
  {&schemas::object_meta, "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta",
   "The metadata of an object of any kind."},
  {&schemas::owner, "io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference",
   "An object that another one belongs to."},
  {&list_metadata, "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta",
   "The metadata of a list."},
  {&delete_options, schema_names::delete_options, "How to delete an object."},
  {&status, schema_names::status, "The result of a request."},
  {&patch, schema_names::patch,
   "Changes of an object, in the form that the content type names."},
  {&actors::shapes::addressable, "dev.knative.duck.v1.ChannelableStatus",
   "The status of an object that accepts events."},
  {&actors::shapes::followed, "dev.knative.messaging.v1.SubscriptionStatus",
   "The status of an object that delivers events."},
  {&actors::shapes::delivery, "dev.knative.duck.v1.DeliverySpec",
   "How events are delivered."},
  {&actors::shapes::destination, "dev.knative.duck.v1.Destination",
   "Where events are sent: an object, or a URL."},
  {&actors::shapes::reference, "dev.knative.duck.v1.KReference",
   "The name of another object."},
  {&actors::shapes::condition, "dev.knative.pkg.apis.Condition",
   "One aspect of an object's state, and whether it is true."},
});

} // namespace openapi_parts

using openapi_parts::schema;
using openapi_parts::value_type;

json::object schema_of(const schema& x, openapi form);

/// Returns a reference if the schema has a name, and otherwise the schema.
json::object schema_or_reference(const schema& x, openapi form) {
  if (x.type == value_type::number_or_text)
    return schema_reference(openapi_parts::number_or_text, form);
  for (const auto& row : openapi_parts::all_common)
    if (row.fields == &x)
      return schema_reference(row.name, form);
  return schema_of(x, form);
}

json::object property(const actors::field& x, openapi form) {
  json::object made{{"description", x.about}};
  if (x.read_only)
    made["readOnly"] = true;
  // kubectl 1.20 refuses fields that are not in the schema, even where the
  // server ignores them, as in the status of a manifest from another cluster.
  bool is_open
    = form == openapi::v2 && x.read_only && x.type->type == value_type::object;
  auto type = schema_or_reference(
    is_open ? actors::schemas::open_object : *x.type, form);
  if (form == openapi::v3 && type.contains("$ref")) {
    // OpenAPI 3.0 ignores the siblings of a reference.
    made["allOf"] = json::array{std::move(type)};
    return made;
  }
  for (auto& [key, value] : type)
    made[key] = std::move(value);
  return made;
}

/// Adds the fields to those that `out` has.
void add_fields(json::object& out, const schema& x, openapi form) {
  json::object properties;
  json::array required;
  if (auto* present = out.if_contains("properties"))
    properties = std::move(present->as_object());
  if (auto* present = out.if_contains("required"))
    required = std::move(present->as_array());
  for (const auto& row : x.fields) {
    properties[row.name] = property(row, form);
    if (row.required)
      required.push_back(json::string{row.name});
  }
  out["properties"] = std::move(properties);
  if (!required.empty())
    out["required"] = std::move(required);
}

/// Describes how patches merge a list. The first two keys are for
/// `kubectl apply`, the others for server-side apply.
void add_merging(json::object& out, const schema& x) {
  if (x.merge_key.empty() && !x.is_set)
    return;
  out["x-kubernetes-patch-strategy"] = "merge";
  if (!x.merge_key.empty())
    out["x-kubernetes-patch-merge-key"] = x.merge_key;
  out["x-kubernetes-list-type"] = x.is_set ? "set" : "map";
  if (!x.merge_key.empty())
    out["x-kubernetes-list-map-keys"] = json::array{x.merge_key};
}

std::string_view type_name(value_type x) {
  switch (x) {
  case value_type::text:
    return "string";
  case value_type::integer:
    return "integer";
  case value_type::boolean:
    return "boolean";
  case value_type::list:
    return "array";
  case value_type::object:
  case value_type::map:
    return "object";
  case value_type::any:
  case value_type::number_or_text:
    break; // They have no single type.
  }
  return {};
}

json::object schema_of(const schema& x, openapi form) {
  json::object made;
  if (auto name = type_name(x.type); !name.empty())
    made["type"] = name;
  if (!x.format.empty())
    made["format"] = x.format;
  if (!x.words.empty())
    made["enum"] = json::array(x.words.begin(), x.words.end());
  bool takes_anything
    = x.type == value_type::any
      || (x.type == value_type::map && x.items->type == value_type::any);
  // With version 2, kubectl refuses every field that is not described.
  if (form == openapi::v2 && x.is_open)
    takes_anything = true;
  if (takes_anything || x.is_open)
    made["x-kubernetes-preserve-unknown-fields"] = true;
  if (takes_anything)
    return made;
  if (x.type == value_type::map)
    made["additionalProperties"] = schema_or_reference(*x.items, form);
  else if (x.type == value_type::list)
    made["items"] = schema_or_reference(*x.items, form);
  else if (x.type == value_type::object)
    add_fields(made, x, form);
  add_merging(made, x);
  return made;
}

json::object kind_schema(const api_version& at, const api_resource& x,
                         openapi form) {
  json::object made{{"description", x.about}, {"type", "object"}};
  add_fields(made, actors::schemas::every_object, form);
  if (x.fields)
    add_fields(made, *x.fields, form);
  made["x-kubernetes-group-version-kind"] = json::array{body_kind(at, x)};
  return made;
}

json::object list_schema(const api_version& at, const api_resource& x,
                         openapi form) {
  json::object made{
    {"description", "Several objects of the kind " + std::string{x.name} + '.'},
    {"type", "object"}};
  add_fields(made, openapi_parts::every_list, form);
  made["properties"].as_object()["items"]
    = {{"description", "The objects."},
       {"type", "array"},
       {"items", schema_reference(schema_name(at, x), form)}};
  auto kind = body_kind(at, x);
  kind["kind"] = std::string{x.name} + "List";
  made["x-kubernetes-group-version-kind"] = json::array{std::move(kind)};
  return made;
}

} // namespace

std::span<const common_schema> common_schemas() {
  return openapi_parts::all_common;
}

std::string schema_name(const api_version& at, const api_resource& x) {
  bool same = x.body_version.empty();
  auto group = same ? at.group : x.body_group;
  std::string made = group.empty() ? "io.k8s.api.core." : "";
  while (!group.empty()) {
    auto dot = group.rfind('.');
    auto begin = dot == group.npos ? 0 : dot + 1;
    made.append(group.substr(begin)) += '.';
    group = group.substr(0, begin ? dot : 0);
  }
  made.append(same ? at.version : x.body_version);
  return made.append(".").append(x.name);
}

json::object schema_reference(std::string_view name, openapi form) {
  std::string_view place
    = form == openapi::v2 ? "#/definitions/" : "#/components/schemas/";
  return {{"$ref", std::string{place}.append(name)}};
}

void add_schemas(json::object& out, const api_version& at, openapi form) {
  for (const auto& x : at.resources) {
    if (x.below == "status")
      continue;
    auto name = schema_name(at, x);
    out[name] = kind_schema(at, x, form);
    if (std::ranges::find(x.verbs, "list") != x.verbs.end())
      out[name + "List"] = list_schema(at, x, form);
  }
}

void add_common_schemas(json::object& out, openapi form) {
  for (const auto& row : openapi_parts::all_common) {
    json::object made{{"description", row.about}};
    for (auto& [key, value] : schema_of(*row.fields, form))
      made[key] = std::move(value);
    out[row.name] = std::move(made);
  }
  // OpenAPI 2.0 cannot say that a value has one of two types.
  json::object either{{"format", "int-or-string"}};
  if (form == openapi::v2)
    either["type"] = "string";
  else
    either["oneOf"] = {{{"type", "integer"}}, {{"type", "string"}}};
  out[openapi_parts::number_or_text] = std::move(either);
}

} // namespace eventd::runtime
