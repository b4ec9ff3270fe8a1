// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/group_target.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/kind/destination.hpp"

namespace eventd::actors {

TEST_CASE("a group's URI keeps its mode, and no user can write one",
          "[group]") {
  for (auto mode :
       {group_mode::shared, group_mode::by_key, group_mode::exclusive}) {
    auto uri = to_uri({"shop/a.b", mode});
    CHECK(group_target_of(uri).value().group == "shop/a.b");
    CHECK(group_target_of(uri).value().mode == mode);
    CHECK(problem_of_url(uri) != "");
  }
  CHECK_FALSE(group_target_of("http://group/a"));
}

} // namespace eventd::actors
