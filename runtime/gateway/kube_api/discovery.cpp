// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/discovery.hpp"

#include <string>

#include <boost/json/array.hpp>

namespace eventd::runtime {

namespace {

namespace json = boost::json;

json::array texts(std::span<const std::string_view> all) {
  return json::array(all.begin(), all.end());
}

json::object version_entry(const api_version& x) {
  return {{"groupVersion", x.name()}, {"version", x.version}};
}

/// What `/apis` and `/apis/{group}` have in common.
json::object group_entry(const api_group& group) {
  json::array versions;
  for (const auto& x : group.versions)
    versions.push_back(version_entry(x));
  return {{"name", group.name},
          {"versions", std::move(versions)},
          {"preferredVersion", version_entry(group.versions.front())}};
}

json::object resource_entry(const api_resource& x) {
  auto path = std::string{x.plural};
  if (!x.below.empty())
    path += '/' + std::string{x.below};
  json::object made{{"name", path},
                    {"singularName", x.singular},
                    {"namespaced", x.is_namespaced}};
  if (!x.body_version.empty()) {
    made["group"] = x.body_group;
    made["version"] = x.body_version;
  }
  made["kind"] = x.name;
  made["verbs"] = texts(x.verbs);
  if (!x.short_names.empty())
    made["shortNames"] = texts(x.short_names);
  if (!x.categories.empty())
    made["categories"] = texts(x.categories);
  return made;
}

json::object aggregated_entry(const api_version& at, const api_resource& x) {
  json::object made{{"resource", x.plural},
                    {"responseKind", body_kind(at, x)},
                    {"scope", x.is_namespaced ? "Namespaced" : "Cluster"},
                    {"singularResource", x.singular},
                    {"verbs", texts(x.verbs)}};
  if (!x.short_names.empty())
    made["shortNames"] = texts(x.short_names);
  if (!x.categories.empty())
    made["categories"] = texts(x.categories);
  json::array below;
  for (const auto& inner : at.resources)
    if (inner.plural == x.plural && !inner.below.empty())
      below.push_back({{"subresource", inner.below},
                       {"responseKind", body_kind(at, inner)},
                       {"verbs", texts(inner.verbs)}});
  if (!below.empty())
    made["subresources"] = std::move(below);
  return made;
}

json::object aggregated_group(const api_group& group) {
  json::array versions;
  for (const auto& at : group.versions) {
    json::array resources;
    for (const auto& x : at.resources)
      if (x.below.empty())
        resources.push_back(aggregated_entry(at, x));
    versions.push_back({{"version", at.version},
                        {"resources", std::move(resources)},
                        {"freshness", "Current"}});
  }
  return {{"metadata", {{"name", group.name}}},
          {"versions", std::move(versions)}};
}

} // namespace

json::object body_kind(const api_version& at, const api_resource& x) {
  bool same = x.body_version.empty();
  return {{"group", same ? at.group : x.body_group},
          {"version", same ? at.version : x.body_version},
          {"kind", x.name}};
}

json::object core_versions_body() {
  return {{"kind", "APIVersions"},
          {"versions", {"v1"}},
          {"serverAddressByClientCIDRs", json::array{}}};
}

json::object groups_body() {
  json::array groups;
  for (const auto& group : api_groups())
    if (!group.name.empty())
      groups.push_back(group_entry(group));
  return {{"kind", "APIGroupList"},
          {"apiVersion", "v1"},
          {"groups", std::move(groups)}};
}

json::object group_body(const api_group& group) {
  json::object made{{"kind", "APIGroup"}, {"apiVersion", "v1"}};
  for (auto& [key, value] : group_entry(group))
    made[key] = std::move(value);
  return made;
}

json::object resources_body(const api_version& version) {
  json::array resources;
  for (const auto& x : version.resources)
    resources.push_back(resource_entry(x));
  return {{"kind", "APIResourceList"},
          {"apiVersion", "v1"},
          {"groupVersion", version.name()},
          {"resources", std::move(resources)}};
}

json::object aggregated_body(std::string_view version, bool core) {
  json::array items;
  for (const auto& group : api_groups())
    if (group.name.empty() == core)
      items.push_back(aggregated_group(group));
  return {{"kind", "APIGroupDiscoveryList"},
          {"apiVersion", "apidiscovery.k8s.io/" + std::string{version}},
          {"metadata", json::object{}},
          {"items", std::move(items)}};
}

} // namespace eventd::runtime
