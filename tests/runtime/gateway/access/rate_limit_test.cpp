// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/rate_limit.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime::access;

TEST_CASE("each name gets a second's worth of requests at once", "[access]") {
  rate_limit x{4, 0};
  auto passing = [&](const std::string& name, double now_s) {
    int n = 0;
    while (n < 100 && x.admit(name, 1'000, now_s))
      ++n;
    return n;
  };
  CHECK(passing("ann", 10) == 4);
  CHECK(passing("bob", 10) == 4);
  CHECK(passing("ann", 10.5) == 2);
  CHECK(passing("ann", 500) == 4);
}

TEST_CASE("a large body passes, and its sender then waits for it", "[access]") {
  rate_limit x{0, 100};
  CHECK(x.admit("ann", 0, 10));
  x.add("ann", 500, 10);
  CHECK(!x.admit("ann", 0, 13.9));
  CHECK(x.admit("ann", 0, 14.1));
}
