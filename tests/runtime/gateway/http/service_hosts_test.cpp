// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/http/service_hosts.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("only the exact host of a running Service leads to it", "[http]") {
  auto running = std::make_shared<actors::served_hosts>();
  for (std::string name :
       {"hello.shop", "events.shop", "a-channel.shop", "a-kn-broker.shop",
        "broker-ingress.knative-eventing", "job.shop"})
    running->set(name + ".svc.cluster.local", name,
                 {name, "shop", name, "", name == "job.shop"});
  service_hosts hosts{running, "example.com", {"events.shop.example.com"}};
  auto key_of = [&](std::string_view host) {
    return hosts.find(host).value_or(actors::served_host{}).key;
  };
  for (const auto* host :
       {"hello.shop.example.com", "Hello.Shop.Example.COM.:8080",
        "hello.shop.svc.cluster.local:80"})
    CHECK(key_of(host) == "hello.shop");
  CHECK(key_of("a-channel.shop.example.com") == "a-channel.shop");
  for (const auto* host :
       {"", ".", "127.0.0.1:8080", "[::1]:8080", "example.com", "..example.com",
        "hello.shop", "hello.shop.svc", "hello.shop.myexample.com",
        "www.hello.shop.example.com", "hello.shop.example.com.evil",
        "other.shop.example.com", "job.shop.example.com",
        "EVENTS.shop.example.com.:1", "a-channel.shop.svc.cluster.local",
        "a-KN-broker.shop.svc.cluster.local",
        "broker-ingress.knative-eventing.svc.cluster.local"}) {
    CAPTURE(host);
    CHECK(key_of(host).empty());
  }
}

} // namespace eventd::runtime
