// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/api_call.hpp"

#include "tests/actors/source/apiserver/watch_world.hpp"
#include "tests/fixtures/print.hpp"

namespace eventd::actors {

using namespace tests;

TEST_CASE("calls have the paths, queries and headers of Kubernetes",
          "[source][apiserver][call]") {
  auto order = pods_in_shop();
  order.labels = "app in (a,b)";
  order.access.api.token = "secret";
  CHECK(discovery_call(order).url == "http://api/api/v1");
  auto list = list_call(order, {"pods", true}, "", 5, false);
  CHECK(list.url
        == "http://api/api/v1/namespaces/shop/pods?limit=5"
           "&labelSelector=app%20in%20%28a%2Cb%29");
  CHECK(list.is_stream);
  CHECK(list.headers
        == header_list{{"Accept", "application/json"},
                       {"Authorization", "Bearer secret"}});
  order.access.api.token_file = "/run/token";
  CHECK(discovery_call(order).token_file == "/run/token");
  order.pattern.api_version = "apps/v1";
  CHECK(discovery_call(order).url == "http://api/apis/apps/v1");
  CHECK(list_call(order, {"nodes", false}, "", 5, true)
          .url.starts_with("http://api/apis/apps/v1/nodes?limit=5"));
  order.namespace_name.clear();
  auto watch = watch_call(order, {"pods", true}, "7");
  CHECK(watch.url.starts_with("http://api/apis/apps/v1/pods?watch=true"));
  // A reference needs no more than the metadata.
  CHECK(watch.headers.front().second
        == "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1, "
           "application/json");
}

TEST_CASE("a kind is found by its name, unless it does not exist or cannot be "
          "watched",
          "[source][apiserver][call]") {
  auto order = pods_in_shop();
  auto found = find_resource(order, watch_world::pods_of_core);
  REQUIRE(found);
  CHECK(found->plural == "pods");
  CHECK(found->is_namespaced);
  auto node = find_resource(
    order, R"({"resources":[{"name":"p","kind":"Pod","namespaced":false}]})");
  REQUIRE(node);
  CHECK_FALSE(node->is_namespaced);
  auto none = find_resource(order, R"({"resources":[]})");
  CHECK(none.error().detail == "there is no kind v1 Pod at http://api");
  CHECK(
    find_resource(
      order, R"({"resources":[{"name":"pods","kind":"Pod","verbs":["get"]}]})")
      .error()
      .detail
    == "v1 Pod cannot be watched");
}

} // namespace eventd::actors
