// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/text/yaml_brackets.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/text/yaml.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

namespace {

constexpr size_t too_many_items = limits::manifest_values_max + 1'000;

} // namespace

TEST_CASE("YAML with too many brackets is refused before its end is read",
          "[gateway][yaml]") {
  for (std::string piece : {"[", "{", "[\"]\",", ","}) {
    INFO(piece);
    std::string text = "a: [[";
    for (size_t i = 0; i < too_many_items; ++i)
      text += piece;
    auto done = check_brackets(text + "\nb: 1\n");
    REQUIRE(done.has_error());
    CHECK(done.error().detail.find("deeper than 64") != std::string::npos);
    CHECK(done.error().field.starts_with("1:"));
  }
}

TEST_CASE("brackets in strings and comments are only text", "[gateway][yaml]") {
  std::string many(too_many_items, '[');
  for (const auto& text :
       {"a: |-\n  " + many + "\nb: [1, 2]", "a: '" + many + "'\nb: [1, 2]",
        "a: x" + many + "\nb: [1, 2]"}) {
    auto all = parse_manifests(text);
    REQUIRE(all.has_value());
    CHECK(all->at(0).at("a").as_string().ends_with(many));
    CHECK(all->at(0).at("b").as_array().size() == 2);
  }
  CHECK(check_brackets("a: 1 # " + many + "\nb: [1, 2]").has_value());
}

} // namespace eventd::runtime
