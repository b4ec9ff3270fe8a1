// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/resources.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/document.hpp"

namespace eventd::runtime::rancher {

TEST_CASE("an external handler's patience becomes that of a Subscription",
          "[rancher]") {
  auto x = read_handler(R"({"name":"h","retries":4,"timeoutMillis":1500})");
  REQUIRE(x.has_value());
  CHECK(x->group == "h");
  CHECK(actors::number_at(x->patch, "spec.delivery.retry") == 3);
  CHECK(actors::string_at(x->patch, "spec.delivery.timeout") == "PT2S");
  for (const auto* bad :
       {"{}", R"({"name":"a b"})", R"({"name":"h","retries":0})",
        R"({"name":"h","timeoutMillis":999})", R"({"name":"h","uuid":1})"})
    CHECK_FALSE(read_handler(bad).has_value());
}

TEST_CASE("only an annotated Subscription is an external handler",
          "[rancher]") {
  auto with = [](const std::string& value) {
    return handler_in(
      R"({"metadata":{"annotations":{"rancher.eventd.dev/handler":)" + value
        + "}}}",
      "");
  };
  CHECK(with(R"("{}")").has_value());
  for (const auto* bad : {"null", "1", R"("[")"})
    CHECK_FALSE(with(bad).has_value());
}

} // namespace eventd::runtime::rancher
