// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/workloads.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE("only the exact host of a Service leads to its workload",
          "[workload]") {
  served_hosts hosts;
  const std::string host = "a.shop.svc.cluster.local";
  hosts.set(host, "services./shop/a", {"deployment", "shop", "a", ""});
  auto key_of = [&](const char* url) {
    return hosts.find_url(url).value_or(served_host{}).key;
  };
  for (const auto* url :
       {"http://a.shop.svc.cluster.local", "http://A.shop.svc:80/x?y",
        "http://a.shop.svc.cluster.local./", "http://a.shop.svc?x"})
    CHECK(key_of(url) == "deployment");
  for (const auto* url :
       {"https://a.shop.svc", "http://b.shop.svc", "http://a.shop.svc.example",
        "http://example/a.shop.svc"})
    CHECK(key_of(url).empty());

  const std::string knative = "services.serving.knative.dev/shop/a";
  hosts.set(host, knative, {knative, "shop", "a", ""});
  CHECK(key_of("http://a.shop.svc") == knative);
  hosts.erase(host, knative);
  CHECK(key_of("http://a.shop.svc") == "deployment");
}

TEST_CASE("a host that is gone lingers, but only for deliveries",
          "[workload]") {
  served_hosts hosts;
  hosts.linger("a.shop.svc.cluster.local", {"key", "shop", "a", ""}, 10);
  hosts.sweep(9);
  CHECK(hosts.find_target("http://a.shop.svc/x"));
  CHECK(!hosts.find("a.shop.svc"));
  hosts.sweep(10);
  CHECK(!hosts.find_target("http://a.shop.svc/x"));
}
