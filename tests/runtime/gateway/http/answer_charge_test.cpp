// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/answer_charge.hpp"

#include <list>

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::answer_charge, eventd::runtime::answer_stage;

namespace {

struct crowded_budget {
  /// Takes shares of this size until one is refused, and returns their sum.
  size_t fill(const char* caller, const char* route, size_t bytes,
              answer_stage stage = answer_stage::built) {
    for (size_t sum = 0;; sum += bytes) {
      shares.emplace_back(budget, totals, caller, route);
      if (!shares.back().resize(bytes, stage))
        return sum;
    }
  }

  eventd::actors::byte_budget budget{800};
  eventd::runtime::answer_totals totals;
  std::list<answer_charge> shares;
};

} // namespace

TEST_CASE_METHOD(crowded_budget,
                 "a crowd leaves room for smaller answers, routes and callers",
                 "[gateway][answer_charge]") {
  CHECK(fill("a", "/x", 100) == 300);
  CHECK(fill("a", "/x", 10) == 90);
  CHECK(fill("a", "/y", 10) == 200);
  CHECK(fill("a", "/z", 10) == 10);
  CHECK(fill("b", "/x", 10) == 90);
  CHECK(shares.back().is_scarce());
  for (auto& x : shares)
    CHECK(x.resize(0));
  CHECK(budget.used() == 0);
  CHECK_FALSE(shares.back().is_scarce());
  CHECK(fill("a", "/x", 100) == 300);
}

TEST_CASE_METHOD(crowded_budget,
                 "answers that have begun leave an eighth for other callers",
                 "[gateway][answer_charge]") {
  CHECK(fill("a", "/x", 10, answer_stage::sending) == 700);
  CHECK(fill("b", "/x", 10) == 40);
}

TEST_CASE_METHOD(crowded_budget, "a caller's only answer may take all room",
                 "[gateway][answer_charge]") {
  auto& x = shares.emplace_back(budget, totals, "a", "/x");
  CHECK(x.resize(10, answer_stage::planned));
  CHECK(totals.built.used() == 0);
  CHECK(x.resize(800));
  CHECK_FALSE(shares.back().is_scarce());
  CHECK_FALSE(x.resize(answer_charge::lone_bytes_max + 1));
  CHECK(totals.built.used() == 800);
  CHECK(x.resize(801));
  CHECK(x.resize(10));
  CHECK(fill("b", "/x", 700) == 700);
  CHECK_FALSE(x.resize(101));
  CHECK_FALSE(x.resize(801));
}
