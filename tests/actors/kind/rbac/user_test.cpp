// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/rbac/user.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("the manifest of a user keeps all of it", "[users]") {
  amqp_user user{"My App",
                 "hash",
                 {"monitoring"},
                 true,
                 {{"/", "a", "b", "c"}},
                 {{"/", "x", "d", "e"}}};
  CHECK(read_user(user_manifest(user)) == user);
}

TEST_CASE("a tag includes only the lower ones", "[users]") {
  auto includes = [](const char* own, const char* tag) {
    return amqp_user{"ann", "", {own}}.has_tag(tag);
  };
  CHECK(includes("administrator", "policymaker"));
  CHECK(includes("monitoring", "management"));
  CHECK_FALSE(includes("monitoring", "policymaker"));
  CHECK_FALSE(includes("management", "monitoring"));
  CHECK_FALSE(includes("administrator", "impersonator"));
}

} // namespace eventd::actors
