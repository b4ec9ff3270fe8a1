// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/metadata.hpp"

#include "tests/actors/kind/manifests.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("an object that the server creates names its controller",
          "[object][owner]") {
  auto made = controlled_by(tests::subscription());
  CHECK(controller_of(made) == tests::document(R"({
    "apiVersion": "messaging.knative.dev/v1", "kind": "Subscription",
    "name": "audit", "uid": "u-1", "controller": true,
    "blockOwnerDeletion": true})"));
}

TEST_CASE("only an owner with controller: true is the controller",
          "[object][owner]") {
  struct row {
    std::string owners;
    std::string uid;
  };
  for (const auto& x : {
         row{R"([{"uid": "a"}, {"uid": "b", "controller": true}])", "b"},
         row{R"([1, {"uid": "a", "controller": true}])", "a"},
         row{R"([{"uid": "a", "controller": false}])", ""},
         row{R"([{"uid": "a", "controller": "true"}])", ""},
         row{R"({"uid": "a", "controller": true})", ""},
         row{"null", ""},
       }) {
    INFO(x.owners);
    auto owned = tests::document(R"({"metadata": {"ownerReferences": )"
                                 + x.owners + "}}");
    CHECK(string_at(controller_of(owned), "uid") == x.uid);
  }
}
