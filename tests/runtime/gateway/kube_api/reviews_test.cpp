// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/reviews.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("a question is found only at its exact path", "[api][reviews]") {
  const auto* found
    = find_review("/api/v1/namespaces/prod/serviceaccounts/robot/token");
  REQUIRE(found);
  CHECK(found->topic == review_topic::token);
  for (std::string_view path :
       {"", "/", "/api/v1/namespaces/prod/serviceaccounts/robot",
        "/api/v1/namespaces/prod/serviceaccounts//token",
        "/api/v1/namespaces/prod/serviceaccounts/robot/token/more",
        "/apis/authorization.k8s.io/v2/selfsubjectaccessreviews"}) {
    INFO(path);
    CHECK(!find_review(path));
  }
}
