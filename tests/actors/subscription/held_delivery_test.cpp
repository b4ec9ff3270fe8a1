// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/held_delivery.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/node_fixture.hpp"

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("a held delivery returns to its sender, and a plain outcome has none",
          "[subscription]") {
  delivery_request next;
  next.namespace_name = "shop";
  next.target = "http://sink/";
  next.event = tests::node_fixture::events({"a"});
  auto back = held_delivery(hold_delivery(next)).value();
  CHECK(back.target == next.target);
  CHECK(back.event.records() == next.event.records());
  CHECK_FALSE(held_delivery(delivery_outcome{}));
}
