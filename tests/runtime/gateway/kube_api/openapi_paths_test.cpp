// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi_paths.hpp"

#include <algorithm>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include <boost/json/array.hpp>

#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/kube_api/discovery.hpp"

namespace eventd::tests {

namespace {

namespace json = boost::json;
using runtime::openapi;

json::object all_paths(openapi form) {
  json::object made;
  for (const auto& group : runtime::api_groups())
    for (const auto& at : group.versions)
      runtime::add_paths(made, at, form);
  return made;
}

bool has_parameter(const json::value& operation, std::string_view name) {
  const auto& all = operation.at("parameters").as_array();
  return std::ranges::any_of(all, [&](const json::value& x) {
    return x.at("name").as_string() == name;
  });
}

TEST_CASE("kubectl sees that the server checks and tries every kind's patches",
          "[runtime][api][openapi]") {
  for (auto form : {openapi::v2, openapi::v3}) {
    auto paths = all_paths(form);
    for (const auto* kind : actors::kinds()) {
      auto path = (kind->group.empty() ? "/api/" : "/apis/")
                  + kind->api_version()
                  + (kind->is_namespaced ? "/namespaces/{namespace}/" : "/")
                  + std::string{kind->plural} + "/{name}";
      INFO(path);
      if (kind->is_derived) {
        CHECK(!paths.at(path).as_object().contains("patch"));
        continue;
      }
      const auto& patch = paths.at(path).at("patch");
      CHECK(has_parameter(patch, "fieldValidation"));
      CHECK(has_parameter(patch, "dryRun"));
      CHECK(patch.at("x-kubernetes-group-version-kind").at("kind")
            == json::string{kind->name});
    }
  }
}

TEST_CASE("strategic patches are offered for Kubernetes' own kinds only",
          "[runtime][api][openapi]") {
  auto paths = all_paths(openapi::v3);
  auto is_offered = [&](const std::string& path) {
    return paths.at(path)
      .at_pointer("/patch/requestBody/content")
      .as_object()
      .contains("application/strategic-merge-patch+json");
  };
  CHECK(is_offered("/api/v1/namespaces/{namespace}/configmaps/{name}"));
  CHECK(!is_offered("/apis/messaging.knative.dev/v1/namespaces/{namespace}"
                    "/channels/{name}"));
}

TEST_CASE("a path offers what discovery says, and nothing else",
          "[runtime][api][openapi]") {
  auto paths = all_paths(openapi::v3);
  auto methods = [&](const std::string& path) {
    std::string made;
    for (const auto& [name, x] : paths.at(path).as_object())
      if (name != "parameters")
        made += (made.empty() ? "" : " ") + std::string{name};
    return made;
  };
  const std::string messaging = "/apis/messaging.knative.dev/v1/";
  const auto channels = messaging + "namespaces/{namespace}/channels";
  CHECK(methods(messaging + "channels") == "get");
  CHECK(methods(channels) == "get post delete");
  CHECK(methods(channels + "/{name}") == "get put patch delete");
  CHECK(methods(channels + "/{name}/status") == "get put patch");
  const std::string questions
    = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
  CHECK(methods(questions) == "post");
  CHECK_FALSE(paths.contains(questions + "/{name}"));
}

} // namespace

} // namespace eventd::tests
