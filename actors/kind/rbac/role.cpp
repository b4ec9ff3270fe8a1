// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/rbac/rbac.hpp"

namespace eventd::actors {

namespace {

namespace role_parts {

constexpr object_schema rule({
  {"verbs", &schemas::texts,
   "The allowed verbs, such as get, list or create. * allows all.", 1, true},
  {"apiGroups", &schemas::texts,
   "The API groups of the resources. An empty string is the core group.", 2},
  {"resources", &schemas::texts,
   "The resources, by their plural names, such as channels or secrets.", 3},
  {"resourceNames", &schemas::texts,
   "If set, the rule applies only to the objects with these names.", 4},
  {"nonResourceURLs", &schemas::texts,
   "URL paths that do not belong to a resource. Only a ClusterRole can have "
   "them.",
   5},
});
constexpr schema rules{value_type::list, {}, &rule};

constexpr object_schema whole({
  {"rules", &rules, "What the Role allows.", 2},
});
constexpr object_schema cluster_whole({
  {"rules", &rules, "What the ClusterRole allows.", 2},
  {"aggregationRule", &schemas::open_object,
   "Selects other ClusterRoles by label. Their rules are added to this one.",
   3},
});

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Created At", "metadata.creationTimestamp", "When it was created."},
});

} // namespace role_parts

bool has_items(const json::object& rule, std::string_view key) {
  return !array_at(rule, key).empty();
}

/// Returns the wrong field of a rule and the reason, or two empty texts.
std::pair<std::string_view, std::string_view>
problem_of_rule(const json::object& rule, bool is_namespaced) {
  auto has_urls = has_items(rule, "nonResourceURLs");
  if (!has_items(rule, "verbs"))
    return {"verbs", "must have at least one verb"};
  if (has_urls && is_namespaced)
    return {"nonResourceURLs", "is allowed only in a ClusterRole"};
  if (has_urls)
    return {};
  if (!has_items(rule, "apiGroups"))
    return {"apiGroups",
            "must have at least one group; \"\" is the core group"};
  if (!has_items(rule, "resources"))
    return {"resources", "must have at least one resource, such as channels"};
  return {};
}

result<void> admit_rules(const json::object& given, const json::object*) {
  auto is_namespaced = string_at(given, "kind") == "Role";
  size_t i = 0;
  for (const auto& rule : array_at(given, "rules")) {
    auto [key, why] = problem_of_rule(rule.get_object(), is_namespaced);
    if (!why.empty())
      return invalid_field(path_to("rules[" + std::to_string(i) + ']', key),
                           std::string{why});
    ++i;
  }
  return {};
}

} // namespace

const resource_kind role_kind{
  .group = "rbac.authorization.k8s.io",
  .version = "v1",
  .name = "Role",
  .plural = "roles",
  .about = "A set of permissions in one namespace.",
  .aliases = v1beta1_alias,
  .names = name_form::segment,
  .fields = &role_parts::whole,
  .columns = role_parts::columns,
  .admit = admit_rules,
};

const resource_kind cluster_role_kind{
  .group = "rbac.authorization.k8s.io",
  .version = "v1",
  .name = "ClusterRole",
  .plural = "clusterroles",
  .about
  = "A set of permissions that can be granted in any namespace, or in all.",
  .aliases = v1beta1_alias,
  .is_namespaced = false,
  .names = name_form::segment,
  .fields = &role_parts::cluster_whole,
  .columns = role_parts::columns,
  .admit = admit_rules,
};

} // namespace eventd::actors
