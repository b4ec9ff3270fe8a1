// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/source_claims.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::tests {

TEST_CASE("only the newest claim of a source counts", "[actors][channel]") {
  actors::source_claims claims;
  auto first = claims.grant("a", 1, 1'000);
  auto other = claims.grant("b", 1, 1'000);
  auto second = claims.grant("a", 2, 900);
  CHECK(claims.grant("a", 1, 1'000) == 0);
  CHECK(claims.find("a", first) == nullptr);
  CHECK(claims.find("a", other) == nullptr);
  CHECK(claims.find("b", other) != nullptr);
  claims.release("a", first);
  CHECK(claims.find("a", second) != nullptr);
  claims.release("a", second);
  CHECK(claims.find("a", second) == nullptr);
  CHECK(actors::source_claims{}.grant("a", 1, 1'001) > second);
}

} // namespace eventd::tests
