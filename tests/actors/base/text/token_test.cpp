// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/token.hpp"

#include <set>

#include <catch2/catch_test_macros.hpp>

TEST_CASE("no token is generated twice", "[text]") {
  std::set<std::string> seen;
  for (int i = 0; i < 1'000; ++i)
    seen.insert(eventd::actors::new_token());
  CHECK(seen.size() == 1'000);
  CHECK(seen.begin()->size() == 32);
}
