// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/definitions.hpp"

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/object/schema_types.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::runtime {

namespace {

/// Named, because the files of a folder may be compiled as one.
namespace definition_parts {

namespace json = boost::json;
using actors::resource_kind;

constexpr actors::object_schema whole({
  {"spec", &actors::schemas::open_object, "The names and versions of a kind."},
  {"status", &actors::schemas::open_object, "It is always established."},
});

constexpr auto columns = std::to_array<actors::column>({
  actors::name_column,
  {"Kind", "spec.names.kind", "The kind that it defines."},
  {"Versions", "spec.versions[*].name", "The versions that eventd serves."},
});
constexpr auto short_names = std::to_array<std::string_view>({"crd", "crds"});

/// Returns Knative's labels, which say what the objects of a kind can do.
json::object labels_of(const resource_kind& x) {
  json::object made;
  if (x.role == actors::kind_role::source
      || std::ranges::count(x.categories, "sources") > 0)
    made["duck.knative.dev/source"] = "true";
  if (x.name == "SinkBinding")
    made["duck.knative.dev/binding"] = "true";
  if (x.address || x.has_log())
    made["duck.knative.dev/addressable"] = "true";
  if (x.has_log() && x.group == "messaging.knative.dev")
    made["messaging.knative.dev/subscribable"] = "true";
  return made;
}

json::object version_entry(const resource_kind& x, std::string_view name) {
  // The fields are in the OpenAPI documents.
  json::object open{{"type", "object"},
                    {"description", x.about},
                    {"x-kubernetes-preserve-unknown-fields", true}};
  json::object made{
    {"name", name}, {"served", true}, {"storage", name == x.version}};
  made["schema"].emplace_object()["openAPIV3Schema"] = std::move(open);
  return made;
}

json::object document_of(const resource_kind& x, const std::string& name) {
  json::object names{
    {"kind", x.name},
    {"listKind", std::string{x.name} + "List"},
    {"plural", x.plural},
    {"singular", x.singular()},
    {"shortNames", json::array(x.short_names.begin(), x.short_names.end())},
    {"categories", json::array(x.categories.begin(), x.categories.end())}};
  json::array versions; // `kn` takes the first.
  versions.push_back(version_entry(x, x.version));
  for (auto alias : x.aliases)
    versions.push_back(version_entry(x, alias));
  json::array conditions;
  for (const auto* type : {"NamesAccepted", "Established"})
    conditions.push_back(json::object{{"type", type}, {"status", "True"}});
  json::object made{{"apiVersion", definition_kind.api_version()},
                    {"kind", definition_kind.name}};
  made["metadata"] = json::object{{"name", name}, {"labels", labels_of(x)}};
  made["spec"]
    = json::object{{"group", x.group},
                   {"names", names},
                   {"scope", x.is_namespaced ? "Namespaced" : "Cluster"},
                   {"versions", versions}};
  made["status"]
    = json::object{{"acceptedNames", names},
                   {"conditions", conditions},
                   {"storedVersions", json::array(1, json::string{x.version})}};
  return made;
}

std::vector<actors::object_ptr> make_all() {
  std::vector<actors::object_ptr> made;
  for (const auto* x : actors::kinds()) {
    if (x->group.find('.') == x->group.npos || x->group.ends_with(".k8s.io"))
      continue;
    auto name = std::string{x->plural} + '.' + std::string{x->group};
    auto text
      = std::make_shared<std::string>(json::serialize(document_of(*x, name)));
    made.push_back(
      std::make_shared<actors::stored_object>(actors::stored_object{
        definition_kind.key("", name), &definition_kind, std::move(text), 1}));
  }
  std::ranges::sort(made, {}, &actors::stored_object::key);
  return made;
}

} // namespace definition_parts

} // namespace

const actors::resource_kind definition_kind{
  .group = "apiextensions.k8s.io",
  .version = "v1",
  .name = "CustomResourceDefinition",
  .plural = "customresourcedefinitions",
  .about = "Describes a kind that eventd has, and Kubernetes does not.",
  .short_names = definition_parts::short_names,
  .is_namespaced = false,
  .fields = &definition_parts::whole,
  .columns = definition_parts::columns,
};

const std::vector<actors::object_ptr>& definitions() {
  static const auto all = definition_parts::make_all();
  return all;
}

} // namespace eventd::runtime
