// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/clock.hpp"

#include <set>
#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime;

TEST_CASE("the steady clock never goes back", "[runtime][clock]") {
  auto before = steady_us();
  for (int i = 0; i < 1'000; ++i) {
    auto now = steady_us();
    CHECK(now >= before);
    before = now;
  }
}

TEST_CASE("UUIDs are of version 4 and differ", "[runtime][clock]") {
  std::set<std::string> seen;
  for (int i = 0; i < 1'000; ++i) {
    auto x = new_uuid();
    REQUIRE(x.size() == 36);
    CHECK(x[14] == '4');
    CHECK(seen.insert(x).second);
  }
}

TEST_CASE("a clock that is set back is noticed once, one that runs is not",
          "[runtime][clock]") {
  clock_watch watch;
  CHECK(watch.went_back(5'000'000, 1'000) == 0);
  CHECK(watch.went_back(5'001'000, 2'000) == 0);
  // Trimmed by half a second, then set back by an hour, then ahead.
  CHECK(watch.went_back(5'001'500, 3'000) == 0);
  CHECK(watch.went_back(1'402'500, 4'000) == 3'600'000);
  CHECK(watch.went_back(1'403'500, 5'000) == 0);
  CHECK(watch.went_back(9'000'000, 6'000) == 0);
}
