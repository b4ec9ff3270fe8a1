// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/version.hpp"

#include <catch2/catch_test_macros.hpp>

#include <boost/json/parse.hpp>

#include "runtime/base/config/config.hpp"

namespace eventd::tests {

namespace {

TEST_CASE("the version is one of Kubernetes, and has all that eventd says",
          "[runtime][api][openapi]") {
  auto body = runtime::version_body();
  CHECK(body.at("major") == "1");
  CHECK(body.at("gitVersion")
          .as_string()
          .starts_with("v1." + std::string{runtime::kubernetes_minor}
                       + ".0+eventd."));
  // The client for Python refuses an answer that lacks any of these.
  for (auto name : {"buildDate", "compiler", "gitCommit", "gitTreeState",
                    "gitVersion", "goVersion", "major", "minor", "platform"})
    CHECK(body.at(name).is_string());
  auto own = boost::json::parse(runtime::version_json()).as_object();
  for (const auto& [key, value] : own)
    CHECK(body.at(key) == value);
}

} // namespace

} // namespace eventd::tests
