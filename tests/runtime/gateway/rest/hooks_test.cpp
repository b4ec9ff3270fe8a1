// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using tests::gateway_fixture;

TEST_CASE_METHOD(gateway_fixture,
                 "a source gets the requests to its address as they came",
                 "[gateway][hooks]") {
  // The first kind with this name has no such object; the one of 2019 has.
  hooks->key = "githubsources.sources.eventing.knative.dev/prod/octo";
  auto out = post("/prod/githubsources/octo", "X-GitHub-Event: ping\r\n", "{}");
  CHECK(out.status == 202);
  CHECK(out.body.empty());
  REQUIRE(hooks->requests.size() == 1);
  const auto& request = hooks->requests[0];
  CHECK(request.body == "{}");
  CHECK(std::ranges::count(
          request.headers,
          std::pair<std::string, std::string>{"X-GitHub-Event", "ping"})
        == 1);
}

TEST_CASE_METHOD(gateway_fixture, "a source says why it refuses a request",
                 "[gateway][hooks]") {
  hooks->key = "githubsources.sources.knative.dev/prod/octo";
  hooks->answer = {401, "the signature is wrong"};
  auto out = post("/prod/githubsources/octo", "", "{}");
  CHECK(out.status == 401);
  CHECK(out.header("content-type") == "text/plain; charset=utf-8");
  CHECK(out.body == "the signature is wrong\n");
}

TEST_CASE_METHOD(gateway_fixture, "a source that does not exist gets nothing",
                 "[gateway][hooks]") {
  hooks->key = "githubsources.sources.knative.dev/prod/octo";
  CHECK(post("/prod/githubsources/other", "", "{}").status == 404);
  CHECK(post("/prod/pingsources/octo", "", "{}").status == 404);
  CHECK(hooks->requests.empty());
}

TEST_CASE_METHOD(gateway_fixture,
                 "a source hears of a webhook that is too large",
                 "[gateway][hooks]") {
  hooks->key = "githubsources.sources.knative.dev/prod/octo";
  std::string large(limits::body_bytes_default + 1, 'a');
  CHECK(post("/prod/githubsources/octo", "", large).status == 413);
  REQUIRE(hooks->requests.size() == 1);
  CHECK(hooks->requests.front().body == "");
}

TEST_CASE_METHOD(gateway_fixture, "a webhook waits for a node that lags",
                 "[gateway][hooks]") {
  objects->put(
    **actors::find_kind("sources.knative.dev", "v1alpha1", "githubsources"),
    "prod", "octo");
  hooks->key = "githubsources.sources.knative.dev/prod/octo";
  hooks->lag = 5;
  CHECK(post("/prod/githubsources/octo", "", "{}").status == 202);
  CHECK(hooks->requests.size() == 1);
}
