// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using tests::gateway_fixture;

namespace {

const std::string billing = "/v1/namespaces/prod/subscriptions/billing/";

} // namespace

TEST_CASE_METHOD(gateway_fixture, "a subscription is paused and resumed",
                 "[gateway][subscriptions]") {
  objects->put(actors::kind_of(actors::kind_role::subscription), "prod",
               "billing");
  for (const char* verb : {"pause", "resume"}) {
    auto out = post(billing + verb, "");
    CHECK(out.status == 200);
    CHECK(out.body.find("\"name\":\"billing\"") != std::string::npos);
  }
  CHECK(objects->pauses
        == std::vector<std::string>{"prod billing yes", "prod billing no"});
  CHECK(post(billing + "pause?for=1", "").status == 400);
  CHECK(get(billing + "pause").status == 405);
}

TEST_CASE_METHOD(gateway_fixture,
                 "a subscription seeks to an offset, an end or a time",
                 "[gateway][subscriptions]") {
  store(5);
  CHECK(post(billing + "seek?to=3", "").body
        == R"({"offset":3,"previousOffset":0,"skipped":3})");
  CHECK(post(billing + "seek?to=earliest", "").body
        == R"({"offset":0,"previousOffset":0})");
  CHECK(post(billing + "seek?to=latest", "").body
        == R"({"offset":5,"previousOffset":0,"skipped":5})");
  CHECK(post(billing + "seek?to=2026-01-02T03:04:05.680Z", "").body
        == R"({"offset":2,"previousOffset":0,"skipped":2})");
  CHECK(post(billing + "seek", "").status == 400);
  CHECK(post("/v1/namespaces/prod/subscriptions/none/seek?to=1", "").status
        == 404);
}
