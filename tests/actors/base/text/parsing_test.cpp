// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/parsing.hpp"

#include <optional>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/document.hpp"

namespace eventd::actors {

TEST_CASE("a name has only the characters that its source allows",
          "[source][parsing]") {
  CHECK(is_alnum_or("aZ9-", "-_"));
  for (const auto* text : {"", "a.b", "a b", "é"})
    CHECK_FALSE(is_alnum_or(text, "-_"));
  CHECK(is_printable_word("a.~", 3));
  for (const auto* text : {"", "abcd", "a b", "\x7f", "é"})
    CHECK_FALSE(is_printable_word(text, 3));
}

TEST_CASE("a mark keeps its empty words when it is split",
          "[source][parsing]") {
  CHECK(split_at("a, b,", ", ")
        == std::vector<std::string_view>{"a", "", "b", ""});
}

TEST_CASE("a URL loses only the slashes at its end", "[source][parsing]") {
  CHECK(without_end_slashes("http://a/b//") == "http://a/b");
  CHECK(without_end_slashes("http://a") == "http://a");
  CHECK(without_end_slashes("/") == "");
}

TEST_CASE("a wrong element of a list is refused with its index",
          "[source][parsing]") {
  auto document = *parse_document(R"({"all": [{"name": "a"}, 1]})");
  std::optional<failure> problem;
  strict_reader spec{document, "spec", problem};
  std::string names;
  auto add = [&](strict_reader x) { names += x.string("name").value_or("-"); };
  for_each_object(spec, "missing", add);
  CHECK_FALSE(problem.has_value());
  for_each_object(spec, "all", add);
  CHECK(names == "a-");
  REQUIRE(problem.has_value());
  CHECK(problem->field == "spec.all[1]");
}

} // namespace eventd::actors
