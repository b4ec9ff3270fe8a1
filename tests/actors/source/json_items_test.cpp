// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/json_items.hpp"

#include <array>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

constexpr auto listed_keys = std::to_array<std::string_view>({"items", "id"});

json_items read_in_pieces(std::string_view text, size_t piece_bytes) {
  json_items made{3, listed_keys, 2'000};
  for (size_t i = 0; i < text.size(); i += piece_bytes)
    made.add(text.substr(i, piece_bytes));
  return made;
}

} // namespace

TEST_CASE("an item that cannot be read keeps its key members, and spoils no "
          "other",
          "[source][items]") {
  struct row {
    std::string value;
    std::string problem;
  };
  auto nested
    = [](size_t n) { return std::string(n, '[') + std::string(n, ']'); };
  const row table[]{
    {R"("}\"]\\")", ""},
    {nested(61), ""},
    {nested(62), "it is nested deeper than 62 levels"},
    {'"' + std::string(2'000, 'a') + '"', "it is too large"},
    {"\"\xff\"", "it is not valid JSON"},
    {R"({"id":oops})", "it is not valid JSON"},
  };
  for (const auto& x : table)
    for (size_t piece_bytes : {1U, 7U, 10'000U}) {
      INFO(x.value << " in pieces of " << piece_bytes);
      auto first = R"({"a":)" + x.value + R"(,"id":1})";
      auto read = read_in_pieces(R"( {"other":[{}],"items":[)" + first
                                   + R"(, {"id":2}],"id":3})",
                                 piece_bytes);
      CHECK(json::serialize(read.frame().value())
            == R"({"other":null,"items":[null,null],"id":3})");
      REQUIRE(read.items().size() == 2);
      CHECK(read.items()[0].problem == x.problem);
      CHECK(json::serialize(read.items()[0].value)
            == (x.problem.empty() ? first : R"({"a":null,"id":1})"));
      CHECK(read.items()[1].problem == "");
    }
}

TEST_CASE("a document that is cut off or has no end of items is refused",
          "[source][items]") {
  std::string many = R"({"items":[{})";
  for (int i = 0; i < 200; ++i)
    many += ",{}";
  for (const auto& text : std::vector<std::string>{
         "", "<html>", "]}", R"({"items":[{"id":1})", many + "]}"})
    CHECK(read_in_pieces(text, 5).frame().has_error());
}

} // namespace eventd::actors
