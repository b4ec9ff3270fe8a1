// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/discovery_answer.hpp"

#include <catch2/catch_test_macros.hpp>

#include <boost/json/parse.hpp>

namespace eventd::tests {

namespace {

using runtime::discovery_answer;

TEST_CASE("Accept chooses the form of discovery, and Content-Type names it",
          "[runtime][api][openapi]") {
  constexpr auto json = "application/json";
  const std::string v2
    = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  const std::string v2beta1 = "application/json;g=apidiscovery.k8s.io;"
                              "v=v2beta1;as=APIGroupDiscoveryList";
  struct row {
    std::string accept;
    std::string content_type;
  };
  for (const auto& x : {
         row{"", json},
         {"*/*", json},
         {json, json},
         {v2 + ',' + v2beta1 + ',' + json, v2},
         {v2beta1 + ", " + json, v2beta1},
         {"application/json;as=APIGroupDiscoveryList;v=v2;"
          "g=apidiscovery.k8s.io",
          v2},
         {"application/json;g=apidiscovery.k8s.io;v=v9;"
          "as=APIGroupDiscoveryList,application/json",
          json},
         {"application/vnd.kubernetes.protobuf", json},
       })
    for (auto path : {"/api", "/apis"}) {
      INFO(path << " for " << x.accept);
      auto answer = discovery_answer(path, x.accept);
      REQUIRE(answer);
      CHECK(answer->content_type == x.content_type);
      auto kind = boost::json::parse(answer->body).at("kind").as_string();
      CHECK((kind == "APIGroupDiscoveryList") == (x.content_type != json));
    }
}

TEST_CASE("OpenAPI 2 is protobuf for kubectl, and JSON for all others",
          "[runtime][api][openapi]") {
  auto type_for = [](std::string_view accept) {
    return discovery_answer("/openapi/v2", accept)->content_type;
  };
  CHECK(type_for("application/com.github.proto-openapi.spec.v2@v1.0+protobuf")
        == "application/com.github.proto-openapi.spec.v2.v1.0+protobuf");
  CHECK(type_for("application/json") == "application/json");
  CHECK(type_for("") == "application/json");
}

TEST_CASE("a client may keep a document for the hash that the index has",
          "[runtime][api][openapi]") {
  auto index = boost::json::parse(discovery_answer("/openapi/v3", "")->body);
  for (const auto& [path, x] : index.at("paths").as_object()) {
    std::string url{x.at("serverRelativeURL").as_string()};
    INFO(url);
    auto answer = discovery_answer(url, "application/json");
    REQUIRE(answer);
    CHECK(answer->cache_control.starts_with("public, immutable"));
    CHECK(discovery_answer(url + "0", "")->cache_control == "");
    CHECK(
      discovery_answer("/openapi/v3/" + std::string{path}, "")->cache_control
      == "");
  }
}

TEST_CASE("a path is answered if it is no object's, with or without a query",
          "[runtime][api][openapi]") {
  for (auto path : {"/api", "/apis", "/api/v1", "/apis/messaging.knative.dev",
                    "/apis/messaging.knative.dev/v1", "/apis/",
                    "/apis?timeout=32s", "/version", "/version/"})
    CHECK(discovery_answer(path, ""));
  for (auto path : {"", "/", "/apis/none", "/apis/messaging.knative.dev/v9",
                    "/apis/messaging.knative.dev/v1/channels", "/v1"})
    CHECK_FALSE(discovery_answer(path, ""));
}

TEST_CASE("two answers have the same ETag only if they are the same",
          "[runtime][api][openapi]") {
  auto first = discovery_answer("/apis", "");
  CHECK(first->etag == discovery_answer("/apis", "*/*")->etag);
  CHECK(first->etag != discovery_answer("/api", "")->etag);
  CHECK(first->etag.size() == 18);
}

} // namespace

} // namespace eventd::tests
