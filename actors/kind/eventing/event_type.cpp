// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/eventing/event_type.hpp"

#include <array>
#include <charconv>
#include <utility>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace event_type_parts {

constexpr object_schema attribute({
  {"name", &schemas::text, "Name of the attribute, such as type.", 0, true},
  {"required", &schemas::boolean,
   "Whether every event of this type has the attribute."},
  {"value", &schemas::text,
   "The value of the attribute, or a template such as /shops/{id}."},
});
constexpr schema attributes{value_type::list, {}, &attribute};

/// The fields of all API versions together.
constexpr object_schema spec({
  {"type", &schemas::text,
   "The CloudEvents type of the events. Required, unless attributes lists it."},
  {"source", &schemas::text, "The CloudEvents source of the events."},
  {"schema", &schemas::text,
   "The URI of the schema that the data of the events follows."},
  {"schemaData", &schemas::text, "The text of that schema."},
  {"attributes", &attributes,
   "The attributes of the events, as a list. This is the format of v1beta3."},
  {"reference", &shapes::reference,
   "The Broker or Channel that carries the events."},
  {"broker", &schemas::text,
   "The name of the Broker that carries the events. Use this or reference."},
  {"description", &schemas::text, "What the events mean."},
});
constexpr shapes::spec_and_status
  whole(spec, "Describes the events, and says where to find them.",
        shapes::judged);

/// Returns the value of an attribute from its own field at `path`, or else from
/// the list `spec.attributes`.
std::string value_of(const json::object& x, std::string_view path,
                     std::string_view name) {
  if (string_at(x, path).empty())
    for (const auto* entry : objects_at(x, "spec.attributes"))
      if (string_at(*entry, "name") == name)
        return std::string{string_at(*entry, "value")};
  return std::string{string_at(x, path)};
}

std::string type_of(const json::object& x) {
  return value_of(x, "spec.type", "type");
}

std::string source_of(const json::object& x) {
  return value_of(x, "spec.source", "source");
}

std::string schema_of(const json::object& x) {
  return value_of(x, "spec.schema", "dataschema");
}

std::vector<reference> refers_to(const json::object& x) {
  std::optional<failure> problem;
  std::string space{string_at(x, "metadata.namespace")};
  auto given = strict_reader{x, "", problem}.object("spec");
  if (auto to = given.object("reference"); to.present())
    return {read_reference(to, space)};
  if (auto name = given.string("broker"); name && !name->empty())
    return {reference{"eventing.knative.dev/v1", "Broker", space, *name}};
  return {};
}

std::string reference_of(const json::object& x) {
  auto to = refers_to(x);
  return to.empty() ? "" : to[0].kind + '/' + to[0].name;
}

result<void> admit(const json::object& x, const json::object*) {
  std::optional<failure> problem;
  auto given = strict_reader{x, "", problem}.object("spec");
  if (type_of(x).empty())
    given.refuse("type", "is required, unless spec.attributes has a type");
  read_reference(given.object("reference"), string_at(x, "metadata.namespace"));
  if (problem)
    return *problem;
  return {};
}

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Type", "spec.type", "The type of the events.", false, false, type_of},
  {"Source", "spec.source", "The source of the events.", false, false,
   source_of},
  {"Reference", "spec.reference.name",
   "The Broker or Channel that carries the events.", false, false,
   reference_of},
  age_column,
  ready_column,
  reason_column,
  {"Schema", "spec.schema", "The URI of the schema of their data.", true, false,
   schema_of},
  {"Description", "spec.description", "What the events mean.", true},
});

constexpr auto aliases
  = std::to_array<std::string_view>({"v1beta3", "v1beta1"});

} // namespace event_type_parts

} // namespace

std::string event_type_name(std::string_view broker, std::string_view type) {
  std::array<char, 16> hex{};
  auto* end = std::to_chars(hex.begin(), hex.end(), stable_hash(type), 16).ptr;
  return "et-" + std::string{broker} + '-' + std::string{hex.data(), end};
}

json::object event_type_of(const json::object& broker,
                           const event_view& event) {
  auto name = string_at(broker, "metadata.name");
  json::object spec;
  json::array attributes;
  auto add = [&](const char* key, const char* attribute, std::string_view x) {
    if (x.size() > event_type_text_max || !is_utf8(x))
      return;
    spec[key] = x;
    attributes.push_back(
      json::object{{"name", attribute}, {"required", true}, {"value", x}});
  };
  add("type", "type", event.type());
  add("source", "source", event.source());
  if (auto x = event.find("dataschema"))
    add("schema", "dataschema", x->value);
  spec["attributes"] = std::move(attributes);
  spec["reference"] = {{"apiVersion", string_at(broker, "apiVersion")},
                       {"kind", string_at(broker, "kind")},
                       {"name", name}};
  spec["description"] = "Created from the first event of this type.";
  auto made = controlled_by(broker);
  made["metadata"].get_object()["name"] = event_type_name(name, event.type());
  made["spec"] = std::move(spec);
  return made;
}

const resource_kind event_type_kind{
  .group = "eventing.knative.dev",
  .version = "v1beta2",
  .name = "EventType",
  .plural = "eventtypes",
  .about = "Describes one type of event that a Broker or Channel carries.",
  .categories = shapes::eventing_categories,
  .aliases = event_type_parts::aliases,
  .since = feature::flows,
  .fields = &event_type_parts::whole,
  .columns = event_type_parts::columns,
  .admit = event_type_parts::admit,
  .refers_to = event_type_parts::refers_to,
};

} // namespace eventd::actors
