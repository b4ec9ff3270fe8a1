// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/registry/channel_target.hpp"

#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("only the two cluster host forms name a channel", "[delivery]") {
  CHECK(channel_of_host("a-kn-channel.b.svc.cluster.local") == "b/a");
  CHECK(channel_of_host("a-kn-channel.b.svc.cluster.local:8080") == "b/a");
  CHECK(channel_of_host("a-channel.b.svc.cluster.local") == "b/a");
  for (const char* bad :
       {"", "a.b.svc.cluster.local", "a-kn-channel.b.svc",
        "-kn-channel.b.svc.cluster.local", "a-kn-channel..svc.cluster.local",
        "a-kn-channel.b.c.svc.cluster.local",
        "a-kn-channel.b.svc.cluster.local.evil.org"})
    CHECK_FALSE(channel_of_host(bad).has_value());
}

TEST_CASE("a URL names a channel by its host or by its address", "[delivery]") {
  const std::vector<std::string> own{"http://127.0.0.1:8080",
                                     "https://example.com/events"};
  const std::string host = "orders-kn-channel.prod.svc.cluster.local";
  const std::vector<std::pair<std::string, std::string>> cases{
    {"http://" + host, "prod/orders /"},
    {"HTTPS://" + host + ":8443?a=b", "prod/orders /?a=b"},
    {"http://" + host + "/audit", "prod/orders /audit"},
    {"http://Orders%2DChannel.prod.SVC.cluster.local/", "prod/orders /"},
    {"http://a-kn-queue.prod.svc.cluster.local", "prod/queues/a /"},
    {"http://a-kn-broker.prod.svc.cluster.local", "prod/brokers/a /"},
    {own[0] + "/prod/orders", "prod/orders /"},
    {own[1] + "/prod/orders/", "prod/orders /"},
    {own[0] + "/prod/channels/orders", "prod/orders /"},
    {own[0] + "/prod/brokers/a", "prod/brokers/a /"},
    {"http://a-kn-kafkasink.prod.svc.cluster.local", "prod/kafkasinks/a /"},
    {own[0] + "/prod/rabbitmqsinks/a", "prod/rabbitmqsinks/a /"},
    {own[0] + "/prod/kafkachannels/a", "prod/a /"},
    {"http://broker-ingress.knative-eventing.svc.cluster.local/prod/a",
     "prod/brokers/a /"},
    {"http://kafka-broker-ingress.knative-eventing:80/prod/a/",
     "prod/brokers/a /"},
    {"http://broker-ingress.knative-eventing.svc/prod", ""},
    {"http://broker-ingress.knative-eventing.svc/prod/a/b", ""},
    {"http://my-broker-ingress.knative-eventing/prod/a", ""},
    {"http://broker-ingress.knative-eventing.example/prod/a", ""},
    {"ftp://" + host, ""},
    {"http://me@" + host, ""},
    {"http://" + host + ":70000", ""},
    {"http://a/prod/orders", ""},
    {"", ""},
    {own[0], ""},
    {own[0] + "/", ""},
    {own[0] + "/prod", ""},
    {own[0] + "/prod//orders", ""},
    {own[0] + "/prod/orders/more", ""},
    {own[0] + "/prod/orders?a=b", ""},
    {own[0] + "/metrics", ""},
    {own[0] + "/v1/cluster", ""},
    {own[0] + "0/prod/orders", ""},
    {own[0] + ".evil/orders", ""},
  };
  for (const auto& [url, expected] : cases) {
    INFO(url);
    auto found = channel_target_of(url, own);
    CHECK((found ? found->key + ' ' + found->path : "") == expected);
    CHECK((!found || may_be_channel(url, own)));
  }
  CHECK(channel_target_of(own[0] + "/prod/sequences/a", own).has_value());
  CHECK_FALSE(may_be_channel("http://shop.prod.svc.cluster.local/a%20b", own));
}

} // namespace eventd::actors
