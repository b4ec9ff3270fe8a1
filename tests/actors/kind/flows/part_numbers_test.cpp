// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/part_numbers.hpp"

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

actors::json::object sequence_with(std::string_view letters) {
  actors::json::array steps;
  auto parallel = parallel_with(letters);
  for (auto step : actors::array_at(parallel, "spec.branches")) {
    auto& fields = step.get_object();
    auto uri = fields.at("subscriber").at("uri");
    fields.erase("subscriber");
    fields["uri"] = uri;
    steps.push_back(step);
  }
  actors::json::object sequence;
  sequence["spec"].emplace_object()["steps"] = steps;
  return sequence;
}

bool has_no_parts(uint64_t) {
  return false;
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
         {"aa", "xaa", {2, 0, 1}},
         {"ab", "axy", {0, 2, 3}},
         {"aab", "aba", {0, 2, 1}},
       }) {
    INFO(before << " becomes " << after);
    auto next = parallel_with(after);
    REQUIRE(
      actors::carry_part_numbers(parallel_with(before), next, has_no_parts)
        .has_value());
    CHECK(actors::part_numbers_of(next) == numbers);
  }
}

TEST_CASE("a step keeps its number unless its events would skip or repeat one",
          "[flow]") {
  struct row {
    const char* before;
    const char* after;
    std::vector<uint64_t> numbers;
    bool replaces_first;
  };
  for (const auto& [before, after, numbers, replaces_first] : std::vector<row>{
         {"ab", "ab", {0, 1}, false},
         {"ab", "AB", {0, 1}, false},
         {"ab", "xy", {0, 1}, false},
         {"ab", "axb", {0, 2, 1}, false},
         {"abc", "ac", {0, 2}, false},
         {"abcd", "acbd", {0, 4, 5, 3}, false},
         {"abc", "ax", {0, 3}, false},
         {"ab", "xab", {0, 2, 1}, true},
         {"ab", "xyz", {0, 2, 3}, true},
         {"abc", "bc", {0, 2}, true},
         {"abc", "cba", {0, 3, 4}, true},
         {"aba", "xaba", {0, 3, 1, 2}, true},
       }) {
    INFO(before << " becomes " << after);
    auto old = sequence_with(before);
    auto next = sequence_with(after);
    REQUIRE(actors::carry_part_numbers(old, next, has_no_parts).has_value());
    CHECK(actors::part_numbers_of(next) == numbers);
    CHECK(actors::replaces_first_step(old, next) == replaces_first);
  }
}

TEST_CASE("a new step gets no number whose parts still exist", "[flow]") {
  auto old = sequence_with("a");
  auto next = sequence_with("ab");
  auto all_exist
    = actors::carry_part_numbers(old, next, [](uint64_t) { return true; });
  CHECK(all_exist.error() == ec::conflict);
  REQUIRE(actors::carry_part_numbers(old, next, [](uint64_t number) {
            return number < 3;
          }).has_value());
  CHECK(actors::part_numbers_of(next) == std::vector<uint64_t>{0, 3});
}

} // namespace eventd::tests
