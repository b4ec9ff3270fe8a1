// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/authority.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/gateway/access/checking_node.hpp"

namespace eventd::runtime::access {

TEST_CASE_METHOD(checking_node, "a verified token is forgotten with its key",
                 "[access]") {
  auto token = token_for(identity_of("ann"));
  CHECK(node.identify(*node.now().trusted, token).has_value());
  auto before = node.version();
  node.change_trust([](trust& x) { x.local_key.reset(); });
  CHECK(node.version() > before);
  CHECK(!node.identify(*node.now().trusted, token));
}

TEST_CASE_METHOD(checking_node, "a delivery to another namespace needs a role",
                 "[access]") {
  auto publish = on_events("create", "shop/orders");
  CHECK(node.check_delivery("shop", publish).has_value());
  CHECK(node.check_delivery("web", publish).error() == ec::overloaded);
  node.set_policy({});
  CHECK(node.check_delivery("web", publish).error() == ec::forbidden);
}

} // namespace eventd::runtime::access
