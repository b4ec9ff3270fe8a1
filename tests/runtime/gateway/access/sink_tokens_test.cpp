// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/sink_tokens.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::access {

TEST_CASE("a sink's token holds its grant, and nobody can change it",
          "[access]") {
  sink_tokens node;
  auto token = node.sign({"shop", "https://a.example/x y?z"});
  CHECK(token == node.sign({"shop", "https://a.example/x y?z"}));
  auto grant = node.verify(token).value_or(sink_grant{});
  CHECK(grant.namespace_name == "shop");
  CHECK(grant.target == "https://a.example/x y?z");

  auto other = node.sign({"web", "https://a.example/x y?z"});
  auto dot = token.find('.');
  CHECK(!node.verify(other.substr(0, other.find('.')) + token.substr(dot)));
  for (size_t size = 0; size < token.size(); ++size)
    CHECK(!node.verify(token.substr(0, size)));
  CHECK(!sink_tokens{}.verify(token));
}

} // namespace eventd::runtime::access
