// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/caller.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/gateway/access/checking_node.hpp"

namespace eventd::runtime::access {

TEST_CASE_METHOD(checking_node,
                 "a caller has the rights of its token until that expires",
                 "[access]") {
  node.set_policy({});
  caller client{node, "127.0.0.1", "127.0.0.1", nullptr};
  auto publish = on_events("create", "shop/orders");
  credentials shown;
  REQUIRE(client.identify(shown).has_value());
  CHECK(client.check(publish).error() == ec::unauthorized);

  shown.decoded = token_for(identity_of("ann"));
  REQUIRE(client.identify(shown).has_value());
  CHECK(client.check(publish).error() == ec::forbidden);
  shown.as_user = "root";
  CHECK(client.identify(shown).error() == ec::forbidden);

  shown.as_user = "";
  shown.decoded = token_for(identity_of("root", {"system:masters"}));
  REQUIRE(client.identify(shown).has_value());
  CHECK(client.check(publish).has_value());
  now_ms += 60'000;
  CHECK(client.check_again(publish).error() == ec::unauthorized);
}

TEST_CASE_METHOD(checking_node, "a source's token does not pass a proxy",
                 "[access][proxies]") {
  caller client{node, "127.0.0.1", "127.0.0.1", nullptr};
  credentials shown;
  shown.decoded = token_for(identity_of("root", {"system:masters"}));
  for (auto is_forwarded : {false, true, false}) {
    client.set_address("127.0.0.1", "127.0.0.1", is_forwarded);
    CHECK(client.identify(shown).has_error() == is_forwarded);
  }
}

} // namespace eventd::runtime::access
