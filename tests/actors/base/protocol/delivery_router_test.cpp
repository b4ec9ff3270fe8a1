// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/delivery_router.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/protocol/workloads.hpp"

namespace eventd::actors {

TEST_CASE("a Service comes before a channel, but only while it is there",
          "[delivery]") {
  auto hosts = std::make_shared<served_hosts>();
  delivery_router router;
  router.hosts = hosts;
  auto resolve = [&] { return router.resolve("shop", "http://a.shop.svc/"); };
  CHECK(std::holds_alternative<url_destination>(resolve()));
  router.may_be_channel = [](std::string_view) { return true; };
  hosts->set("a.shop.svc.cluster.local", "owner", {"key", "shop", "a", ""});
  CHECK(std::get<served_host>(resolve()).key == "key");
  hosts->erase("a.shop.svc.cluster.local", "owner");
  CHECK(std::holds_alternative<channel_destination>(resolve()));
}

} // namespace eventd::actors
