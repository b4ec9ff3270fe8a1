// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/lineage.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE("a lineage is read back from its text", "[actors][lineage]") {
  for (const auto* text : {"0 0 0 0", "ffffffffffffffff 2 a0 3e8 1 b"})
    CHECK(lineage::parse(text).text() == text);
  auto x = lineage::parse("1 2 3 10 5");
  CHECK(x.replies == 16);
  CHECK(x.visits == std::vector<uint64_t>{5});
  for (const auto* text : {"", "x y"})
    CHECK(lineage::parse(text).text() == "0 0 0 0");
}

TEST_CASE("the marks of a lineage differ, and are the same in every build",
          "[actors][lineage]") {
  CHECK(lineage_hash(0, {}) == 0xe220a8397b1dcdaf);
  CHECK(lineage_hash(1, {"u-1"}) == 0x52f89aab0f87a76d);
  CHECK(visit_mark("a", "bc", false) != visit_mark("ab", "c", false));
  CHECK(visit_mark("a", "b", false) != visit_mark("a", "b", true));
}
