// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/net/fair_budget.hpp"

#include <list>

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::fair_budget;

TEST_CASE("each owner of a budget leaves half of the rest to the others",
          "[gateway][fair_budget]") {
  fair_budget budget{64};
  std::list<fair_budget::share> held;
  auto take_all = [&](const char* owner) {
    int count = 0;
    while (held.emplace_back(budget, owner, 1))
      ++count;
    return count;
  };
  CHECK(take_all("a") == 32);
  CHECK(take_all("b") == 16);
  CHECK(take_all("a") == 0);
  held.clear();
  CHECK(!fair_budget::share{budget, "a", 65});
  CHECK(fair_budget::share{budget, "a", 64});
}
