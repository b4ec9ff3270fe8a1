// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/sink.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

namespace eventd::tests {

using namespace eventd::actors;

namespace {

result<source_manifest> read(const std::string& spec) {
  return read_sink(*parse_document(
    R"({"metadata": {"namespace": "shop", "name": "a"}, "spec": )" + spec
    + "}"));
}

} // namespace

TEST_CASE("a sink is an object or a URL, in the form of today or of 2019",
          "[actors][source]") {
  constexpr auto ref
    = R"({"apiVersion": "messaging.knative.dev/v1", "kind": "Channel",
            "name": "a"})";
  auto today = read(R"({"sink": {"ref": )" + std::string{ref} + "}}");
  auto old = read(R"({"sink": )" + std::string{ref} + "}");
  auto url = read(R"({"sink": {"uri": "http://a.example/b"}})");
  REQUIRE((today.has_value() && old.has_value() && url.has_value()));
  CHECK(today->sink.ref->name == "a");
  CHECK(old->sink.ref->name == "a");
  CHECK(old->sink.ref->namespace_name == "shop");
  CHECK(url->sink.uri == "http://a.example/b");
}

TEST_CASE("a source without a good sink is refused by name",
          "[actors][source]") {
  struct row {
    const char* spec;
    const char* field;
  };
  for (const auto& [spec, field] : {
         row{R"({})", "spec.sink"},
         row{R"({"sink": {}})", "spec.sink"},
         row{R"({"sink": {"uri": "orders"}})", "spec.sink.uri"},
         row{R"({"sink": {"uri": "http://a/"},
                 "ceOverrides": {"extensions": {"Big": "x"}}})",
             "spec.ceOverrides.extensions"},
         row{R"({"sink": {"uri": "http://a/"},
                 "ceOverrides": {"extensions": {"id": "x"}}})",
             "spec.ceOverrides.extensions"},
         row{R"({"sink": {"uri": "http://a/"}, "nodeName": "worker-1"})",
             "spec.nodeName"},
       }) {
    INFO(spec);
    auto x = read(spec);
    REQUIRE(x.has_error());
    CHECK(x.error().field == field);
  }
}

} // namespace eventd::tests
