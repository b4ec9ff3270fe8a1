// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/characters.hpp"

#include <span>

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/base/filter/samples.hpp"

namespace eventd::actors::cesql {

namespace {

bool is_like_by_definition(std::span<const std::string> text,
                           std::span<const std::string> pattern) {
  if (pattern.empty())
    return text.empty();
  if (pattern[0] == "%")
    return is_like_by_definition(text, pattern.subspan(1))
           || (!text.empty()
               && is_like_by_definition(text.subspan(1), pattern));
  return !text.empty() && (pattern[0] == "_" || pattern[0].ends_with(text[0]))
         && is_like_by_definition(text.subspan(1), pattern.subspan(1));
}

} // namespace

TEST_CASE("LIKE agrees with its definition on random patterns", "[filter]") {
  tests::text_generator generator;
  for (int i = 0; i < 20'000; ++i) {
    std::vector<std::string> characters(generator.next() % 7);
    std::vector<std::string> signs(generator.next() % 7);
    std::string text;
    std::string pattern;
    for (auto& x : characters)
      text += x = generator.one_of({"a", "a", "€", "€", "%", "_"});
    for (auto& x : signs)
      pattern += x
        = generator.one_of({"a", "€", "%", "%", "_", "_", "\\%", "\\_"});
    INFO(text << " LIKE " << pattern);
    size_t steps = 1'000;
    REQUIRE(is_like(text, pieces_of(pattern), steps)
            == is_like_by_definition(characters, signs));
  }
}

} // namespace eventd::actors::cesql
