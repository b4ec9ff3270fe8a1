// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/runtime/gateway/kube_api/openapi_references.hpp"

namespace eventd::tests {

namespace {

TEST_CASE("each document of OpenAPI 3 has all schemas that it refers to",
          "[runtime][api][openapi]") {
  for (const auto& group : runtime::api_groups())
    for (const auto& at : group.versions) {
      auto document = runtime::openapi_v3_document(at);
      const auto& schemas = document.at("components").at("schemas").as_object();
      CHECK(dead_references(document, "#/components/schemas/", schemas) == "");
    }
}

TEST_CASE("the index has every group and version, and the hash of its document",
          "[runtime][api][openapi]") {
  auto index = runtime::openapi_v3_index(
    [](const runtime::api_version& at) { return "of-" + at.name(); });
  const auto& paths = index.at("paths").as_object();
  CHECK(paths.at("api/v1").at("serverRelativeURL")
        == "/openapi/v3/api/v1?hash=of-v1");
  for (const auto* kind : actors::kinds())
    CHECK(paths.contains((kind->group.empty() ? "api/" : "apis/")
                         + kind->api_version()));
}

} // namespace

} // namespace eventd::tests
