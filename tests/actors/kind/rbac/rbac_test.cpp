// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/rbac/rbac.hpp"

#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::admitted;
using tests::check_accepted;
using tests::check_refused;
using tests::object_of;

TEST_CASE("a role lists verbs and resources", "[kind][rbac]") {
  constexpr auto rule = R"("rules": [{"verbs": ["get"], "apiGroups": [""],
    "resources": ["secrets"], "resourceNames": ["a"]}])";
  constexpr auto urls
    = R"("rules": [{"verbs": ["get"], "nonResourceURLs": ["/metrics"]}])";
  check_accepted(role_kind, {"", rule, R"("rules": null)"});
  check_accepted(cluster_role_kind,
                 {"", rule, urls, R"("aggregationRule": {"any": 1})"});
  check_refused(role_kind,
                {{urls, "rules[0].nonResourceURLs"},
                 {R"("rules": {})", "rules"},
                 {R"("rules": [{"verbs": ["*"], "apiGroups": ["*"],
                     "resources": ["*"]}, {}])",
                  "rules[1].verbs"},
                 {R"("rules": [{"verbs": []}])", "rules[0].verbs"},
                 {R"("rules": [{"verbs": ["get"]}])", "rules[0].apiGroups"},
                 {R"("rules": [{"verbs": ["get"], "apiGroups": [""]}])",
                  "rules[0].resources"},
                 {R"("rules": [{"verb": ["get"]}])", "rules[0].verb"},
                 {R"("aggregationRule": {})", "aggregationRule"}});
}

TEST_CASE("a binding grants one role, which cannot be changed",
          "[kind][rbac]") {
  constexpr auto role = R"("roleRef": {"kind": "Role", "name": "reader"})";
  constexpr auto cluster_role = R"("roleRef": {"kind": "ClusterRole",
    "apiGroup": "rbac.authorization.k8s.io", "name": "reader"})";
  const auto to = [&](const char* subject) {
    return std::string{cluster_role} + R"(, "subjects": [)" + subject + ']';
  };
  const auto account = to(R"({"kind": "ServiceAccount", "name": "a"})");
  const auto robot = to(R"({"kind": "Robot", "name": "a"})");
  check_accepted(role_binding_kind, {role, cluster_role, account.c_str()});
  check_accepted(cluster_role_binding_kind, {cluster_role});
  check_refused(
    role_binding_kind,
    {{"", "roleRef"},
     {R"("roleRef": {"kind": "Role"})", "roleRef.name"},
     {R"("roleRef": {"kind": "User", "name": "a"})", "roleRef.kind"},
     {robot.c_str(), "subjects[0].kind"}});
  check_refused(
    cluster_role_binding_kind,
    {{role, "roleRef.kind"}, {account.c_str(), "subjects[0].namespace"}});
  auto stored = object_of(role_binding_kind, role);
  CHECK(admitted(role_binding_kind, stored, &stored).has_value());
  check_refused(admitted(role_binding_kind,
                         object_of(role_binding_kind, cluster_role), &stored),
                ec::immutable_field, "roleRef");
}

TEST_CASE("the name of a role may have colons, but no slash", "[kind][rbac]") {
  auto named = [](const char* name) {
    auto given = object_of(cluster_role_kind);
    given["metadata"].get_object()["name"] = name;
    return admitted(cluster_role_kind, given);
  };
  CHECK(named("system:Node-reader").has_value());
  for (const auto* name : {"", ".", "..", "a/b", "a%2Fb"})
    check_refused(named(name), ec::invalid_resource, "metadata.name");
}

} // namespace eventd::actors
