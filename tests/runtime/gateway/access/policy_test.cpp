// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/policy.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/kind/rbac/rbac.hpp"
#include "runtime/gateway/access/caller.hpp"

using namespace eventd;
using namespace eventd::runtime::access;

namespace {

/// Gives a ClusterRole to a ServiceAccount in its own namespace.
void bind_account(policy_parts& to, const std::string& space,
                  const std::string& account, const std::string& role) {
  auto x = std::make_shared<actors::stored_object>();
  x->kind = &actors::role_binding_kind;
  x->key = x->kind->key(space, account);
  x->text = std::make_shared<std::string>(
    R"({"subjects":[{"kind":"ServiceAccount","name":")" + account
    + R"("}],"roleRef":{"kind":"ClusterRole","name":")" + role + "\"}}");
  to[x->key] = read_part(x);
}

void add_cluster_role(policy_parts& to, const std::string& name,
                      const std::string& fields) {
  auto x = std::make_shared<actors::stored_object>();
  x->kind = &actors::cluster_role_kind;
  x->key = x->kind->key("", name);
  x->text = std::make_shared<std::string>('{' + fields + '}');
  to[x->key] = read_part(x);
}

} // namespace

TEST_CASE("labels aggregate roles into view, edit and admin", "[access]") {
  const std::string label = R"({"rbac.authorization.k8s.io/aggregate-to-)";
  policy_parts parts;
  for (std::string to : {"view", "edit", "admin"})
    add_cluster_role(parts, "for-" + to,
                     R"("metadata": {"labels": )" + label + to
                       + R"(": "true"}}, "rules": [{"verbs": ["get"],
                       "apiGroups": [""], "resources": [")"
                       + to + R"("]}])");
  const std::string selects = R"("aggregationRule": {"clusterRoleSelectors": )";
  add_cluster_role(parts, "all", selects + "[{}]}");
  auto readable_with = [&](const std::string& role) {
    bind_account(parts, "shop", "a", role);
    std::string made;
    for (const auto* x : {"view", "edit", "admin", "configmaps", "secrets"})
      if (policy{parts}.allows(identity_of(account_user("shop", "a")),
                               {"get", "", x, "", "shop"}))
        made.append(" ").append(x);
    return made;
  };
  CHECK(readable_with("view") == " view configmaps");
  CHECK(readable_with("edit") == " view edit configmaps secrets");
  CHECK(readable_with("admin") == " view edit admin configmaps secrets");
  CHECK(readable_with("all") == " view edit admin");
  add_cluster_role(parts, "own",
                   selects + R"([{"matchLabels": )" + label
                     + R"(view": "true"}}]})");
  CHECK(readable_with("own") == " view configmaps");
  add_cluster_role(parts, "view", R"("rules": [])");
  CHECK(readable_with("view") == "");
}

TEST_CASE("a RoleBinding holds only in its namespace", "[access]") {
  policy_parts parts;
  bind_account(parts, "shop", "a", "cluster-admin");
  policy x{parts};
  auto who = identity_of(account_user("shop", "a"));
  CHECK(x.allows(who, on_events("create", "shop/orders")));
  CHECK(!x.allows(who, on_events("create", "bank/orders")));
  CHECK(!x.allows(who, {"list", "", "secrets"}));
  CHECK(!x.allows(
    who, {.verb = "get", .namespace_name = "shop", .path = "/metrics"}));
  CHECK(!x.allows(identity_of(account_user("bank", "a")),
                  on_events("create", "shop/orders")));
}
