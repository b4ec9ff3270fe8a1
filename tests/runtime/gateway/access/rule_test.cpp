// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/rule.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::runtime::access;

TEST_CASE("a rule names resources and subresources as in Kubernetes",
          "[access]") {
  auto covers = [](std::string written, const char* resource,
                   const char* below) {
    return rule{{"get"}, {""}, {written}}.allows({"get", "", resource, below});
  };
  CHECK(covers("*", "channels", "events"));
  CHECK(covers("*/events", "channels", "events"));
  CHECK(covers("channels/events", "channels", "events"));
  CHECK(!covers("channels", "channels", "events"));
  CHECK(!covers("channels/events", "channels", ""));
  CHECK(!covers("channels/*", "channels", "events"));
  CHECK(!covers("channels/", "channels", ""));
  CHECK(!covers("channels", "*", ""));
}

TEST_CASE("a rule with names allows nothing else, and no whole list",
          "[access]") {
  rule x{{"*"}, {"*"}, {"*"}, {"a", "*", ""}};
  CHECK(x.allows({"get", "", "secrets", "", "shop", "a"}));
  CHECK(!x.allows({"get", "", "secrets", "", "shop", "b"}));
  CHECK(!x.allows({"list", "", "secrets", "", "shop", ""}));
  CHECK(!x.allows({.verb = "get", .path = "/metrics"}));
}
