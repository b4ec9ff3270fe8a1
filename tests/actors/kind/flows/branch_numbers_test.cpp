// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/branch_numbers.hpp"

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::tests {

namespace {

/// Each letter is a subscriber. A capital has another `delivery`, too.
actors::json::object parallel_with(std::string_view letters) {
  actors::json::array branches;
  for (auto letter : letters) {
    actors::json::object branch;
    branch["subscriber"].emplace_object()["uri"]
      = std::string(1, static_cast<char>(letter | 0x20));
    if (letter < 'a')
      branch["delivery"].emplace_object()["retry"] = 3;
    branches.push_back(branch);
  }
  actors::json::object parallel;
  parallel["spec"].emplace_object()["branches"] = branches;
  return parallel;
}

} // namespace

TEST_CASE("a branch keeps its number when it moves or is edited", "[flow]") {
  struct row {
    const char* before;
    const char* after;
    std::vector<uint64_t> numbers;
  };
  for (const auto& [before, after, numbers] : std::vector<row>{
         {"ab", "ab", {0, 1}},
         {"ab", "abc", {0, 1, 2}},
         {"ab", "xab", {2, 0, 1}},
         {"ab", "ba", {1, 0}},
         {"ab", "BA", {1, 0}},
         {"abc", "bc", {1, 2}},
         {"ab", "ax", {0, 1}},
         {"ab", "xay", {2, 0, 1}},
         {"ab", "bx", {1, 2}},
         {"aa", "xaa", {2, 1, 0}},
         {"aab", "aba", {0, 2, 1}},
       }) {
    INFO(before << " becomes " << after);
    auto next = parallel_with(after);
    actors::carry_branch_numbers(parallel_with(before), next);
    CHECK(actors::branch_numbers_of(next) == numbers);
  }
}

} // namespace eventd::tests
