// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/json_equality.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

using eventd::actors::are_equal_json;

TEST_CASE("JSON texts are equal if their values are", "[actors][text]") {
  auto [left, right,
        are_equal] = GENERATE(table<std::string, std::string, bool>({
    {R"({"a":1,"b":[true,null]})", R"( {"b": [ true, null ], "a": 1} )", true},
    {R"({"\u00fc":"\/"})", R"({"ü":"/"})", true},
    {"[1, 100, 0.5, 0]", "[1.0, 1E+2, 50e-2, -0.0]", true},
    {"1e400", "10e399\n", true},
    {"{}", "{ }", true},
    {"[1,2]", "[2,1]", false},
    {"[[1],2]", "[[1,2]]", false},
    {"1", R"("1")", false},
    {"1", "-1", false},
    {"10", "1", false},
    {"true", "false", false},
    {R"("a b")", R"("a  b")", false},
    {"9007199254740993", "9007199254740992", false},
    {"0.10000000000000000001", "0.1", false},
    {R"({"a":null})", "{}", false},
    {R"({"a":1,"a":2})", R"({"a":2,"a":1})", false},
    // These are not JSON.
    {"7", "007", false},
    {"1", "1 2", false},
    {"1,2", "1, 2", false},
    {"1", "1][2", false},
    {"1", "1]", false},
    {"[1]", "[1", false},
    {"", " ", false},
  }));
  CAPTURE(left, right);
  CHECK(are_equal_json(left, right) == are_equal);
  CHECK(are_equal_json(right, left) == are_equal);
}

TEST_CASE("JSON is compared only up to its greatest depth", "[actors][text]") {
  auto nested = [](size_t depth) {
    return std::string(depth, '[') + '1' + std::string(depth, ']');
  };
  CHECK(are_equal_json(nested(64), nested(64) + ' '));
  CHECK_FALSE(are_equal_json(nested(100'000), nested(100'000) + ' '));
}
