// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/old_calls.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

object_request change_of(object_verb verb, patch_kind patch) {
  object_request x;
  x.verb = verb;
  x.patch = patch;
  x.group = "messaging.knative.dev";
  x.version = "v1";
  x.plural = "channels";
  x.namespace_name = "prod";
  x.name = "orders";
  x.body = verb == object_verb::remove ? "" : "{}";
  return x;
}

} // namespace

TEST_CASE("a change goes to an old node and back as it was",
          "[controller][old_calls]") {
  for (auto verb : {object_verb::create, object_verb::replace,
                    object_verb::patch, object_verb::remove}) {
    auto x = change_of(verb, patch_kind::manifest);
    auto old = as_old_call(x);
    REQUIRE(old);
    CHECK(as_change(*old) == x);
  }
}

TEST_CASE("an old node is not asked for what it does not know",
          "[controller][old_calls]") {
  CHECK_FALSE(as_old_call(change_of(object_verb::patch, patch_kind::merge)));
  auto status = change_of(object_verb::replace, patch_kind::manifest);
  status.subresource = "status";
  CHECK_FALSE(as_old_call(status));
  auto unknown = change_of(object_verb::create, patch_kind::manifest);
  unknown.plural = "things";
  CHECK_FALSE(as_old_call(unknown));
}

TEST_CASE("what is removed is answered to an old node as a Status",
          "[controller][old_calls]") {
  object_response x;
  x.gone = true;
  x.body = R"({"apiVersion":"messaging.knative.dev/v1","kind":"Channel",
    "metadata":{"name":"orders","uid":"u"}})";
  auto answer = as_old_answer(x);
  REQUIRE(answer.has_value());
  CHECK(answer->body.find("\"Success\"") != std::string::npos);
  auto back = from_old_answer(*answer);
  REQUIRE(back.has_value());
  CHECK(back->gone);
}

} // namespace eventd::actors
