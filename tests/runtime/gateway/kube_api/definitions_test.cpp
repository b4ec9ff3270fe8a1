// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/definitions.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"

namespace eventd::runtime {

TEST_CASE("each definition names a kind that Kubernetes does not have",
          "[api][definitions]") {
  REQUIRE(!definitions().empty());
  std::string before;
  for (const auto& x : definitions()) {
    INFO(x->key);
    CHECK(before < x->key); // Pages of a list need this order.
    before = x->key;
    auto document = actors::parse_document(x->document()).value();
    auto group = actors::string_at(document, "spec.group");
    const auto* kind = actors::kind_of_key(std::string{x->name()} + "/a/b");
    REQUIRE(kind);
    CHECK(kind->group == group);
    CHECK(kind->name == actors::string_at(document, "spec.names.kind"));
    CHECK((group.ends_with(".knative.dev") || group == "eventd.dev"));
  }
}

} // namespace eventd::runtime
