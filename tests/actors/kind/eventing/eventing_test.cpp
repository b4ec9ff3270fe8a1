// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/eventing/eventing.hpp"

#include "actors/kind/messaging/subscription.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::admitted;
using tests::check_accepted;
using tests::check_refused;
using tests::object_of;

namespace {

constexpr auto channel = R"("channel": {"kind": "Channel", "name": "orders",
  "apiVersion": "eventing.knative.dev/v1alpha1"})";

std::string spec_of(const std::string& more) {
  return R"("spec": {)" + std::string{channel} + more + '}';
}

std::string provisioned(const char* name) {
  return R"("spec": {"provisioner": {"name": ")" + std::string{name} + "\"}}";
}

} // namespace

TEST_CASE("a Channel of 2019 is a log if its provisioner kept events in memory",
          "[kind][eventing]") {
  for (const auto* name : {"in-memory", "in-memory-channel"})
    CHECK(
      old_channel_kind.read_log(object_of(old_channel_kind, provisioned(name)))
        ->no_log.empty());
  CHECK(old_channel_kind.read_log(object_of(old_channel_kind))->no_log.empty());
  for (const auto* name : {"kafka", "natss", "gcp-pubsub"})
    CHECK(
      old_channel_kind.read_log(object_of(old_channel_kind, provisioned(name)))
        ->needs_engine);
  for (const auto* name : {"nats", "rabbitmq"}) {
    INFO(name);
    auto given = object_of(old_channel_kind, provisioned(name));
    CHECK(admitted(old_channel_kind, given).has_value());
    auto why = old_channel_kind.read_log(given)->no_log;
    CHECK(why.find(name) != std::string::npos);
    CHECK(old_channel_kind.address(given, {}).message == why);
  }
}

TEST_CASE("a Channel of 2019 keeps its provisioner", "[kind][eventing]") {
  check_accepted(old_channel_kind,
                 {"", R"("spec": {"arguments": {"NumPartitions": 3}})",
                  R"("spec": {"generation": 1, "subscribable": {"any": 1}})"});
  check_refused(old_channel_kind,
                {{R"("spec": {"provisioner": {}})", "spec.provisioner.name"},
                 {R"("spec": {"provisioner": "kafka"})", "spec.provisioner"},
                 {R"("spec": {"delivery": {}})", "spec.delivery"}});
  auto stored = object_of(old_channel_kind, provisioned("in-memory"));
  CHECK(admitted(old_channel_kind, stored, &stored).has_value());
  check_refused(admitted(old_channel_kind,
                         object_of(old_channel_kind, provisioned("kafka")),
                         &stored),
                ec::immutable_field, "spec.provisioner.name");
}

TEST_CASE("a ClusterChannelProvisioner is ready", "[kind][eventing]") {
  check_accepted(provisioner_kind, {"", R"("spec": {})"});
  check_refused(provisioner_kind, {{R"("data": {})", "data"}});
  auto judged = provisioner_kind.judge(object_of(provisioner_kind), {});
  REQUIRE(judged.conditions.size() == 1);
  CHECK(judged.conditions[0].status == condition_status::yes);
}

TEST_CASE("a Subscription of 2019 names its subscriber in one of three ways",
          "[kind][eventing]") {
  struct row {
    const char* more;
    const char* subscriber_uri;
    const char* reply_uri;
  };
  constexpr auto orders = "http://orders-kn-channel.prod.svc.cluster.local";
  constexpr auto reply = R"(, "reply": {"channel": {"kind": "Channel",
    "apiVersion": "messaging.knative.dev/v1", "name": "orders"}})";
  for (const auto& [more, subscriber_uri, reply_uri] : std::vector<row>{
         {R"(, "subscriber": {"uri": "http://a/in"})", "http://a/in", ""},
         {R"(, "subscriber": {"dnsName": "a.example"})", "http://a.example/",
          ""},
         {R"(, "subscriber": {"dnsName": "https://a:8443/in"})",
          "https://a:8443/in", ""},
         {R"(, "subscriber": {"ref": {"kind": "Service", "name": "shop",
             "apiVersion": "serving.knative.dev/v1alpha1"}})",
          "http://shop.example", ""},
         // Without a subscriber, each event goes to the reply.
         {reply, orders, ""}}) {
    INFO(more);
    auto given = object_of(old_subscription_kind, spec_of(more));
    CHECK(admitted(old_subscription_kind, given).has_value());
    auto manifest = old_subscription_kind.read_subscription(given);
    REQUIRE(manifest.has_value());
    CHECK(manifest->channel.is_channel());
    auto found = resolve(*manifest, nullptr, [](const reference& to) {
      auto document = tests::channel();
      return address_of(to, to.name == "orders" ? &document : nullptr,
                        {{"prod/shop", "http://shop.example"}});
    });
    CHECK(found.spec.subscriber_uri == subscriber_uri);
    CHECK(found.spec.reply_uri == reply_uri);
  }
}

TEST_CASE("a Subscription of 2019 is refused by the path of its wrong field",
          "[kind][eventing]") {
  struct row {
    const char* more;
    const char* field;
  };
  for (const auto& [more, field] : std::vector<row>{
         {"", "spec.subscriber"},
         {R"(, "subscriber": {})", "spec.subscriber"},
         {R"(, "subscriber": {"uri": "http://a", "dnsName": "b"})",
          "spec.subscriber"},
         {R"(, "subscriber": {"uri": "a"})", "spec.subscriber.uri"},
         {R"(, "subscriber": {"dnsName": "a b"})", "spec.subscriber.dnsName"},
         {R"(, "subscriber": {"dnsName": "ftp://a"})",
          "spec.subscriber.dnsName"},
         {R"(, "subscriber": {"ref": {"kind": "Service", "name": "a"}})",
          "spec.subscriber.ref.apiVersion"},
         {R"(, "reply": {})", "spec.reply.channel"},
         {R"(, "delivery": {})", "spec.delivery"}})
    check_refused(admitted(old_subscription_kind,
                           object_of(old_subscription_kind, spec_of(more))),
                  ec::invalid_resource, field);
  auto given = object_of(old_subscription_kind, R"("spec": {})");
  check_refused(admitted(old_subscription_kind, given), ec::invalid_resource,
                "spec.channel");
}

} // namespace eventd::actors
