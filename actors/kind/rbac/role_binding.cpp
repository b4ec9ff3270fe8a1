// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/rbac/rbac.hpp"

namespace eventd::actors {

namespace {

namespace role_binding_parts {

constexpr word_schema subject_kind({"User", "Group", "ServiceAccount"});
constexpr object_schema subject({
  {"kind", &subject_kind, "User, Group or ServiceAccount.", 1, true},
  {"apiGroup", &schemas::text, "API group of the kind. Optional.", 2},
  {"name", &schemas::text, "Name of the user, group or ServiceAccount.", 3,
   true},
  {"namespace", &schemas::text,
   "The namespace, if the subject is a ServiceAccount.", 4},
});
constexpr schema subjects{value_type::list, {}, &subject};

constexpr word_schema role_name({"Role", "ClusterRole"});
constexpr object_schema role({
  {"apiGroup", &schemas::text, "API group of the kind. Optional.", 1},
  {"kind", &role_name, "Role or ClusterRole.", 2, true},
  {"name", &schemas::text, "Name of the role.", 3, true},
});

constexpr object_schema whole({
  {"subjects", &subjects,
   "The users, groups and ServiceAccounts that get the role.", 2},
  {"roleRef", &role, "The role to grant. It cannot be changed.", 3, true},
});

std::string show_role(const json::object& document) {
  return std::string{string_at(document, "roleRef.kind")} + '/'
         + std::string{string_at(document, "roleRef.name")};
}

/// Returns the names of the subjects of one kind: "ann, bob".
std::string names_of(const json::object& document, std::string_view kind) {
  std::string made;
  for (const auto& x : array_at(document, "subjects")) {
    const auto& one = x.get_object();
    if (string_at(one, "kind") != kind)
      continue;
    made += made.empty() ? "" : ", ";
    if (auto space = string_at(one, "namespace"); !space.empty())
      made += std::string{space} + '/';
    made += string_at(one, "name");
  }
  return made;
}

std::string show_users(const json::object& document) {
  return names_of(document, "User");
}

std::string show_groups(const json::object& document) {
  return names_of(document, "Group");
}

std::string show_accounts(const json::object& document) {
  return names_of(document, "ServiceAccount");
}

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Role", "roleRef.name", "The role that is granted.", false, false,
   show_role},
  age_column,
  {"Users", "subjects", "Users who get the role.", true, false, show_users},
  {"Groups", "subjects", "Groups that get the role.", true, false, show_groups},
  {"ServiceAccounts", "subjects", "ServiceAccounts that get the role.", true,
   false, show_accounts},
});

} // namespace role_binding_parts

result<void> admit_binding(const json::object& given,
                           const json::object* current) {
  bool is_namespaced = string_at(given, "kind") == "RoleBinding";
  if (!is_namespaced && string_at(given, "roleRef.kind") != "ClusterRole")
    return invalid_field("roleRef.kind",
                         "a ClusterRoleBinding can only grant a ClusterRole");
  size_t i = 0;
  for (const auto& x : array_at(given, "subjects")) {
    const auto& one = x.get_object();
    if (!is_namespaced && string_at(one, "kind") == "ServiceAccount"
        && string_at(one, "namespace").empty())
      return invalid_field("subjects[" + std::to_string(i) + "].namespace",
                           "is required for a ServiceAccount");
    ++i;
  }
  using role_binding_parts::show_role;
  if (current && show_role(*current) != show_role(given))
    return immutable("roleRef", show_role(*current), show_role(given));
  return {};
}

} // namespace

const resource_kind role_binding_kind{
  .group = "rbac.authorization.k8s.io",
  .version = "v1",
  .name = "RoleBinding",
  .plural = "rolebindings",
  .about = "Grants a role in one namespace.",
  .aliases = v1beta1_alias,
  .names = name_form::segment,
  .fields = &role_binding_parts::whole,
  .columns = role_binding_parts::columns,
  .admit = admit_binding,
};

const resource_kind cluster_role_binding_kind{
  .group = "rbac.authorization.k8s.io",
  .version = "v1",
  .name = "ClusterRoleBinding",
  .plural = "clusterrolebindings",
  .about = "Grants a ClusterRole in all namespaces.",
  .aliases = v1beta1_alias,
  .is_namespaced = false,
  .names = name_form::segment,
  .fields = &role_binding_parts::whole,
  .columns = role_binding_parts::columns,
  .admit = admit_binding,
};

} // namespace eventd::actors
