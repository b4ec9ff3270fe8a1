// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/identity.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("a user's name decides which groups are added", "[access]") {
  using names = std::vector<std::string>;
  CHECK(identity_of("ann", {"a"}).groups == names{"a", "system:authenticated"});
  CHECK(identity_of("system:anonymous").groups
        == names{"system:unauthenticated"});
  CHECK(identity_of(account_user("shop", "ci")).groups
        == names{"system:serviceaccounts", "system:serviceaccounts:shop",
                 "system:authenticated"});
  CHECK(identity_of("ann", {"system:masters"}).is_master());
  CHECK(!identity_of("system:masters").is_master());
}

TEST_CASE("a refusal has the words of Kubernetes", "[access]") {
  auto ann = identity_of("ann");
  CHECK(cannot(ann, {.verb = "get", .path = "/metrics"})
        == R"(User "ann" cannot get path "/metrics")");
  CHECK(cannot(ann, {"list", "", "namespaces"})
        == R"(User "ann" cannot list resource "namespaces" )"
           R"(in API group "" at the cluster scope)");
  CHECK(
    cannot(ann, on_group("create", "calls", "shop/g"))
    == R"("g" is forbidden: User "ann" cannot create resource )"
       R"("groups/calls" in API group "eventd.dev" in the namespace "shop")");
}

} // namespace eventd::runtime::access
