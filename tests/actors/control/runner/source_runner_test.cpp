// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/source_runner.hpp"

#include <string>

#include "tests/actors/control/controller/resources_fixture.hpp"

using namespace eventd;
using namespace eventd::actors;
using namespace eventd::tests;

namespace {

/// A PingSource `prod/tick`.
json::object tick(const std::string& spec) {
  return *parse_document(
    R"({"apiVersion": "sources.knative.dev/v1", "kind": "PingSource",
        "metadata": {"namespace": "prod", "name": "tick"}, "spec": )"
    + spec + "}");
}

class sources_fixture : public resources_fixture {
public:
  result<json::object> call(resource_verb verb, const json::object& body = {}) {
    auto x = request(verb, "pingsources", "tick", body);
    x.group = "sources.knative.dev";
    return ask(std::move(x));
  }
  std::string condition(std::string_view type) {
    auto shown = call(resource_verb::get);
    REQUIRE(shown.has_value());
    return condition_of(*shown, type);
  }
};

} // namespace

TEST_CASE_METHOD(sources_fixture,
                 "a source gets ready, and its position goes with it",
                 "[actors][controller][source]") {
  REQUIRE(call(resource_verb::apply,
               tick(R"({"sink": {"uri": "http://shop.example/"}})"))
            .has_value());
  advance(3'000);
  CHECK(condition("Ready") == "True");
  CHECK(condition("SinkProvided") == "True");
  REQUIRE(call(resource_verb::remove).has_value());
  advance(1'000);
  CHECK(world->count("cursor uid-1 removed") == 1);
  CHECK(world->count("cursor changes/uid-1 removed") == 1);
  CHECK(world->count("cursor position/uid-1 removed") == 2);
  CHECK(call(resource_verb::get).error() == ec::not_found);
}

TEST_CASE_METHOD(sources_fixture, "a source waits for its sink, and names it",
                 "[actors][controller][source]") {
  REQUIRE(call(resource_verb::apply,
               tick(R"({"sink": {"ref": {"apiVersion": "v1", "kind": "Service",
                        "name": "shop"}}})"))
            .has_value());
  advance(3'000);
  CHECK(condition("SinkProvided") == "False/RefNotFound");
  CHECK(condition("Ready") == "False/RefNotFound");
  auto service = request(resource_verb::apply, "services", "shop",
                         *parse_document(R"({"apiVersion": "v1",
      "kind": "Service", "metadata": {"namespace": "prod", "name": "shop",
      "annotations": {"eventd.dev/url": "http://shop.example/"}}})"));
  service.group.clear();
  REQUIRE(ask(service).has_value());
  advance(3'000);
  CHECK(condition("Ready") == "True");
}

TEST_CASE_METHOD(sources_fixture,
                 "a source that is bound to another node does not run here",
                 "[actors][controller][source]") {
  REQUIRE(call(resource_verb::apply, tick(R"({"nodeName": "7",
                        "sink": {"uri": "http://shop.example/"}})"))
            .has_value());
  advance(3'000);
  CHECK(condition("Deployed") == "Unknown/Starting");
}
