// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/http/answer_budget.hpp"

#include <vector>

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::answer_budget, eventd::runtime::answer_stage;

namespace {

struct crowded_budget {
  /// Takes shares of this size until one is refused, and returns their sum.
  size_t fill(const char* caller, const char* route, size_t bytes,
              answer_stage stage = answer_stage::built) {
    for (size_t sum = 0;; sum += bytes) {
      shares.push_back({caller, route});
      if (!budget.resize(shares.back(), bytes, stage))
        return sum;
    }
  }

  answer_budget budget{800};
  std::vector<answer_budget::share> shares;
};

} // namespace

TEST_CASE_METHOD(crowded_budget,
                 "a crowd leaves room for smaller answers, routes and callers",
                 "[gateway][answer_budget]") {
  CHECK(fill("a", "/x", 100) == 300);
  CHECK(fill("a", "/x", 10) == 90);
  CHECK(fill("a", "/y", 10) == 200);
  CHECK(fill("a", "/z", 10) == 10);
  CHECK(fill("b", "/x", 10) == 90);
  CHECK(budget.is_scarce());
  for (auto& x : shares)
    CHECK(budget.resize(x, 0));
  CHECK(budget.used() == 0);
  CHECK_FALSE(budget.is_scarce());
  CHECK(fill("a", "/x", 100) == 300);
}

TEST_CASE_METHOD(crowded_budget,
                 "answers that have begun leave an eighth for other callers",
                 "[gateway][answer_budget]") {
  CHECK(fill("a", "/x", 10, answer_stage::sending) == 700);
  CHECK(fill("b", "/x", 10) == 40);
}

TEST_CASE_METHOD(crowded_budget, "a caller's only answer may take all room",
                 "[gateway][answer_budget]") {
  answer_budget::share x{"a", "/x"};
  CHECK(budget.resize(x, 10, answer_stage::planned));
  CHECK(budget.built() == 0);
  CHECK(budget.resize(x, 800));
  CHECK_FALSE(budget.is_scarce());
  CHECK_FALSE(budget.resize(x, 801));
  CHECK(budget.built() == 800);
}
