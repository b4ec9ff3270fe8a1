// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/discovery_groups.hpp"

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"

namespace eventd::tests {

namespace {

using runtime::api_groups;

const runtime::api_resource* find_resource(std::string_view version,
                                           std::string_view plural,
                                           std::string_view below = "") {
  for (const auto& group : api_groups())
    for (const auto& at : group.versions)
      for (const auto& x : at.resources)
        if (at.name() == version && x.plural == plural && x.below == below)
          return &x;
  return nullptr;
}

TEST_CASE("every kind is a resource in each of its versions",
          "[runtime][api][openapi]") {
  for (const auto* kind : actors::kinds()) {
    auto check = [&](std::string_view version) {
      auto group = std::string{kind->group} + (kind->group.empty() ? "" : "/");
      INFO(group << version << ' ' << kind->plural);
      const auto* found
        = find_resource(group + std::string{version}, kind->plural);
      REQUIRE(found);
      CHECK(found->name == kind->name);
      CHECK(found->is_namespaced == kind->is_namespaced);
      // Users cannot create, update or patch a Pod or the like.
      CHECK(found->verbs.size() == (kind->is_derived ? 5U : 8U));
      CHECK(std::ranges::is_sorted(found->verbs));
    };
    check(kind->version);
    for (auto alias : kind->aliases)
      check(alias);
  }
}

TEST_CASE("the first group is the core group, and the others follow the kinds",
          "[runtime][api][openapi]") {
  std::vector<std::string_view> wanted{""};
  for (const auto* kind : actors::kinds())
    if (std::ranges::find(wanted, kind->group) == wanted.end())
      wanted.push_back(kind->group);
  REQUIRE(api_groups().size() > wanted.size());
  for (size_t i = 0; i < wanted.size(); ++i)
    CHECK(api_groups()[i].name == wanted[i]);
  CHECK(api_groups().front().versions.front().path() == "api/v1");
}

TEST_CASE("questions can only be asked, and only a kind with a status has one",
          "[runtime][api][openapi]") {
  constexpr auto access = "authorization.k8s.io/v1";
  const auto* found = find_resource(access, "selfsubjectaccessreviews");
  REQUIRE(found);
  CHECK(found->verbs.size() == 1);
  CHECK(found->verbs.front() == "create");
  CHECK_FALSE(find_resource(access, "subjectaccessreviews"));
  constexpr auto messaging = "messaging.knative.dev/v1";
  CHECK(find_resource(messaging, "channels", "status"));
  CHECK(find_resource("v1", "pods", "log"));
  CHECK_FALSE(find_resource(access, "selfsubjectaccessreviews", "status"));
}

} // namespace

} // namespace eventd::tests
