// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/discovery_groups.hpp"

#include <algorithm>
#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/kube_api/definitions.hpp"
#include "runtime/gateway/kube_api/reviews.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

/// Named, because the files of a folder may be compiled as one.
namespace verbs {

constexpr auto all = std::to_array<std::string_view>(
  {"create", "delete", "deletecollection", "get", "list", "patch", "update",
   "watch"});
constexpr auto of_status
  = std::to_array<std::string_view>({"get", "patch", "update"});
constexpr auto of_pods = std::to_array<std::string_view>(
  {"delete", "deletecollection", "get", "list", "watch"});
constexpr auto get = std::to_array<std::string_view>({"get"});
constexpr auto create = std::to_array<std::string_view>({"create"});
constexpr auto read = std::to_array<std::string_view>({"get", "list"});

} // namespace verbs

constexpr actors::object_schema scale_shape({
  {"spec", &actors::schemas::open_object, "Its replicas: how many should run."},
  {"status", &actors::schemas::open_object,
   "Its replicas and selector: how many there are, and their labels."},
});

api_version& version_of(std::vector<api_group>& groups, std::string_view group,
                        std::string_view version) {
  auto at = std::ranges::find(groups, group, &api_group::name);
  if (at == groups.end())
    at = groups.insert(at, {group, {}});
  auto& versions = at->versions;
  auto found = std::ranges::find(versions, version, &api_version::version);
  if (found == versions.end())
    found = versions.insert(found, {group, version, {}});
  return *found;
}

bool has_status(const actors::resource_kind& kind) {
  return std::ranges::find(kind.fields->fields, "status", &actors::field::name)
         != kind.fields->fields.end();
}

void add_kind(api_version& to, const actors::resource_kind& kind) {
  api_resource made{
    .plural = kind.plural,
    .below = "",
    .singular = kind.singular(),
    .name = kind.name,
    .about = kind.about,
    .is_namespaced = kind.is_namespaced,
    .verbs = verbs::all,
    .short_names = kind.short_names,
    .categories = kind.categories,
    .fields = kind.fields,
  };
  if (kind.is_derived)
    made.verbs = verbs::of_pods;
  to.resources.push_back(made);
  if (!has_status(kind))
    return;
  made.below = "status";
  made.singular = "";
  made.verbs = verbs::of_status;
  made.short_names = made.categories = {};
  if (kind.is_derived)
    made.verbs = verbs::get;
  if (&kind == &actors::pod_kind) {
    to.resources.push_back(made);
    to.resources.back().below = "log";
  }
  to.resources.push_back(made);
  if (&kind != &actors::deployment_kind)
    return;
  made.below = "scale";
  made.name = "Scale";
  made.about = "How many Pods a Deployment has.";
  made.body_group = "autoscaling";
  made.body_version = "v1";
  made.fields = &scale_shape;
  to.resources.push_back(made);
}

/// Adds a review. Its path has all that clients learn about it:
/// "/api/v1/namespaces/*/serviceaccounts/*/token".
void add_review(std::vector<api_group>& groups, const review& x) {
  auto path = x.path.substr(1);
  auto group = take_word(path, '/') == "api" ? "" : take_word(path, '/');
  auto version = take_word(path, '/');
  bool is_namespaced = path.starts_with("namespaces/*/");
  if (is_namespaced)
    path = path.substr(path.find('*') + 2);
  api_resource made{.plural = take_word(path, '/'),
                    .below = path.substr(std::min<size_t>(path.size(), 2)),
                    .singular = "",
                    .name = x.kind,
                    .about = x.about,
                    .is_namespaced = is_namespaced,
                    .verbs = verbs::create,
                    .fields = x.fields};
  auto body_version = x.api_version;
  if (auto body_group = take_word(body_version, '/'); body_group != group) {
    made.body_group = body_group;
    made.body_version = body_version;
  }
  version_of(groups, group, version).resources.push_back(made);
}

std::vector<api_group> make_groups() {
  std::vector<api_group> made;
  version_of(made, "", "v1"); // The core group always comes first.
  for (const auto* kind : actors::kinds())
    add_kind(version_of(made, kind->group, kind->version), *kind);
  // The main version of every kind comes before all aliases.
  for (const auto* kind : actors::kinds())
    for (auto alias : kind->aliases)
      add_kind(version_of(made, kind->group, alias), *kind);
  for (const auto& x : reviews())
    add_review(made, x);
  auto& last = version_of(made, definition_kind.group, definition_kind.version);
  add_kind(last, definition_kind);
  last.resources.resize(1); // Its status has no path of its own.
  last.resources[0].verbs = verbs::read;
  return made;
}

} // namespace

std::string api_version::name() const {
  return (group.empty() ? "" : std::string{group} + '/') + std::string{version};
}

std::string api_version::path() const {
  return (group.empty() ? "api/" : "apis/") + name();
}

const std::vector<api_group>& api_groups() {
  static const auto groups = make_groups();
  return groups;
}

} // namespace eventd::runtime
