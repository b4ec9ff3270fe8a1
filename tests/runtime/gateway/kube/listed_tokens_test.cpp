// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/node/gateway_fixture.hpp"

using eventd::tests::gateway_fixture;

TEST_CASE_METHOD(gateway_fixture, "a token is listed, but not its text",
                 "[gateway][access]") {
  const std::string type = "Content-Type: application/json\r\n";
  const std::string accounts = "/api/v1/namespaces/default/serviceaccounts";
  REQUIRE(post(accounts, type,
               R"({"apiVersion":"v1","kind":"ServiceAccount",)"
               R"("metadata":{"name":"shop"}})")
            .status
          == 201);
  auto issued = post(accounts + "/shop/token", type, R"({"spec":{}})");
  INFO(issued.body);
  REQUIRE(issued.status == 201);
  auto listed = get("/apis/eventd.dev/v1/namespaces/default/tokens").body;
  CHECK(listed.contains(R"("serviceAccount":"shop")"));
  CHECK(issued.body.contains(R"("eyJ)"));
  CHECK_FALSE(listed.contains(R"("eyJ)"));
}
