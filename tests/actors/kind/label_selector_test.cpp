// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/label_selector.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

namespace eventd::actors {

namespace {

/// Returns the selector, or the path of the wrong field.
std::string selector_of(std::string_view text) {
  std::optional<failure> problem;
  auto document = parse_document(text);
  REQUIRE(document);
  auto made
    = read_label_selector(strict_reader{*document, "selector", problem});
  return problem ? "refused: " + problem->field : made;
}

std::string expression(const std::string& members) {
  return R"({"matchExpressions": [{)" + members + "}]}";
}

} // namespace

TEST_CASE("a LabelSelector becomes a query, or is refused with its field",
          "[source][apiserver][labels]") {
  const std::string rules = "refused: selector.matchExpressions[0].";
  for (const auto& [given, wanted] :
       std::vector<std::pair<std::string, std::string>>{
         {"{}", ""},
         {R"({"matchLabels": {"app": "shop", "example.com/a": ""}})",
          "app=shop,example.com/a="},
         {expression(R"("key": "a", "operator": "In", "values": ["b", "c"])"),
          "a in (b,c)"},
         {expression(R"("key": "a", "operator": "NotIn", "values": ["b"])"),
          "a notin (b)"},
         {expression(R"("key": "a", "operator": "Exists")"), "a"},
         {expression(R"("key": "a", "operator": "DoesNotExist", "values": [])"),
          "!a"},
         {R"({"matchLabels": {"a": "b,c"}})", "refused: selector.matchLabels"},
         {R"({"matchLabels": {"a,b": "c"}})", "refused: selector.matchLabels"},
         {expression(R"("key": "", "operator": "Exists")"), rules + "key"},
         {expression(R"("key": "a", "operator": "Has")"), rules + "operator"},
         {expression(R"("key": "a", "operator": "In")"), rules + "values"},
         {expression(R"("key": "a", "operator": "In", "values": ["b;c"])"),
          rules + "values"},
         {expression(R"("key": "a", "operator": "Exists", "values": ["b"])"),
          rules + "values"},
       }) {
    INFO(given);
    CHECK(selector_of(given) == wanted);
  }
}

} // namespace eventd::actors
