// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using tests::gateway_fixture;

TEST_CASE_METHOD(gateway_fixture,
                 "what the server can do is sent once, until it changes",
                 "[gateway][discovery]") {
  for (const char* path :
       {"/api", "/apis", "/api/v1", "/apis/messaging.knative.dev",
        "/apis/messaging.knative.dev/v1", "/openapi/v2", "/openapi/v3",
        "/openapi/v3/apis/messaging.knative.dev/v1", "/version"}) {
    INFO(path);
    auto first = get(path);
    CHECK(first.status == 200);
    CHECK(first.header("vary") == "Accept");
    auto etag = first.header("etag");
    REQUIRE(etag.size() > 2);
    // A second request on the same connection shows where the first ended.
    auto client = connect();
    auto again = "GET " + std::string{path}
                 + " HTTP/1.1\r\nHost: x\r\nIf-None-Match: " + etag
                 + "\r\n\r\n";
    client.send(again + again);
    for (int i = 0; i < 2; ++i) {
      auto out = client.read_head();
      CHECK(out.status == 304);
      CHECK(out.header("etag") == etag);
    }
  }
  CHECK(get("/apis/nothing.example").status == 404);
  CHECK(get("/apis/messaging.knative.dev/v9").status == 404);
}

TEST_CASE_METHOD(gateway_fixture, "a client may ask what it may do",
                 "[gateway][discovery]") {
  const std::string reviews
    = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
  auto out = post(reviews, "Content-Type: application/json\r\n",
                  R"({"spec":{"resourceAttributes":{"verb":"get",)"
                  R"("resource":"channels"}}})");
  CHECK(out.status == 201);
  CHECK(out.body.find("\"allowed\":true") != std::string::npos);
  CHECK(get(reviews).status == 405);
  // kubectl looks there when it does not know a kind.
  auto kinds = get("/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
                   "?limit=500");
  CHECK(kinds.status == 200);
  CHECK(kinds.body.find("brokers.eventing.knative.dev") != std::string::npos);
}
