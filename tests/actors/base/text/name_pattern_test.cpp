// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/name_pattern.hpp"

#include <catch2/catch_test_macros.hpp>

using eventd::actors::name_pattern;

TEST_CASE("a pattern is not anchored, may look ahead, and ends in time",
          "[text]") {
  auto match = [](const std::string& pattern, const std::string& name) {
    return name_pattern::compile(pattern).value().matches(name);
  };
  CHECK(match("job", "my.jobs") == true);
  CHECK(match("^job", "my.jobs") == false);
  CHECK(match(R"(^(?!amq\.))", "jobs") == true);
  CHECK(match(R"(^(?!amq\.))", "amq.topic") == false);
  CHECK(match("^$", "") == true);
  CHECK(match(".*-(a|b)$", std::string(255, '-')) == false);
  CHECK(!match("(a+)+$", std::string(200, 'a') + "b").has_value());
  CHECK(!name_pattern::compile("(").has_value());
}
