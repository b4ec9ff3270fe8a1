// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/engines/topic.hpp"

#include "actors/kind/core/core.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

namespace {

/// ConfigMaps and Secrets by "kind namespace/name".
constexpr auto topic_world = R"({
  "ConfigMap knative-eventing/kafka-channel-config": {
    "bootstrap.servers": "SSL://a:1, b", "auth.secret.ref.name": "login"},
  "Secret knative-eventing/login": {"protocol": "SASL_SSL\n", "user": "op",
    "password": "p\n"},
  "ConfigMap knative-eventing/kafka-broker-config": {
    "default.topic.partitions": "10", "auth.secret.ref.name": "login"},
  "ConfigMap knative-eventing/config-kafka-features": {
    "brokers.topic.template": "b-{{ .Namespace }}.{{.Name}}"},
  "ConfigMap prod/own": {"bootstrap.servers": "own:1"},
  "ConfigMap prod/borrows": {"bootstrap.servers": "own:1",
    "auth.secret.ref.name": "login",
    "auth.secret.ref.namespace": "knative-eventing"},
  "ConfigMap prod/tuned": {"default.topic.config.retention.ms": "5",
    "default.topic.config.delete.retention.ms": "5",
    "default.topic.config.min.insync.replicas": "1"},
  "ConfigMap other/own": {"bootstrap.servers": "other:1"},
  "ConfigMap knative-eventing/config-nats": {"eventing-nats":
"{\"url\":\"nats://n:1\",\"auth\":{\"tls\":{\"secret\":{\"name\":\"n\"}}}}"},
  "Secret knative-eventing/n": {"tls.crt": "c", "tls.key": "k"},
  "Secret prod/oauth": {"protocol": "SASL_SSL",
    "sasl.mechanism": "OAUTHBEARER"},
  "Secret prod/r": {"uri": "https://r:15671", "username": "u", "password": "p"},
  "Secret prod/c-default-user": {"host": "c.prod.svc", "port": "5673",
    "username": "u", "password": "p"}})";

std::optional<json::object> find_in_topic_world(const reference& x) {
  auto all = tests::document(topic_world);
  auto* data = all.if_contains(x.kind + ' ' + x.namespace_name + '/' + x.name);
  if (!data)
    return {};
  json::object made{{x.kind == "Secret" ? "stringData" : "data", *data}};
  if (x.kind == "Secret")
    secret_kind.complete(made);
  return made;
}

std::string summary_of(const topic_order& x) {
  const auto& plan = x.plan;
  if (!plan.problem.empty())
    return plan.problem;
  auto made = x.origin + ' ' + plan.access.servers
              + (plan.access.is_guarded ? " guarded" : "")
              + (plan.access.has_tls ? " tls " : " ") + plan.access.user + ':'
              + plan.access.password + ' ' + plan.name + ' '
              + std::to_string(plan.partitions_min) + '/'
              + std::to_string(plan.partitions)
              + (plan.may_create ? " creates" : "");
  for (const auto& option : plan.options)
    made.append(" ").append(option.first).append("=").append(option.second);
  return made + " warnings=" + std::to_string(x.warnings.size());
}

std::string config_in(const std::string& space, const std::string& name) {
  return R"({"config": {"apiVersion": "v1", "kind": "ConfigMap",
    "namespace": ")"
         + space + R"(", "name": ")" + name + R"("}})";
}

} // namespace

TEST_CASE("an object and the ConfigMaps say which topic it gets", "[kind]") {
  struct row {
    const resource_kind& kind;
    std::string spec;
    std::string_view expected;
    std::optional<std::string> origin = {};
  };
  const auto& nats = nats_jet_stream_channel_kind;
  const std::vector<row> table{
    {kafka_channel_kind, R"({"numPartitions": 3})",
     "config a:1,b:9092 tls op:p knative-messaging-kafka.prod.shop 3/3 "
     "creates"},
    {kafka_channel_kind, "{}", "flag flag:1 : knative-mess", "flag"},
    {kafka_channel_kind, "{}", "is gone", "knative-eventing/gone"},
    {kafka_channel_kind, R"({"numPartitions": -1})", "spec.numPartitions must"},
    {old_channel_kind,
     R"({"provisioner": {"name": "kafka"}, "arguments": {"NumPartitions": 2}})",
     "knative-eventing-channel.prod.shop 2/2"},
    {broker_kind, "{}", "flag flag:1 tls op:p b-prod.shop 1/10 creates"},
    {broker_kind, config_in("prod", "own"),
     "prod/own own:1 guarded : b-prod.shop 1/1"},
    {broker_kind, config_in("prod", "own"), "flag flag:1 tls op:p", "flag"},
    {broker_kind, config_in("prod", "borrows"), "must be 'prod'"},
    {broker_kind, config_in("other", "own"), "only an administrator"},
    {broker_kind, config_in("prod", "tuned"),
     "1/10 creates retention.ms=5 warnings=2"},
    {nats,
     R"({"stream": {"config": {"maxAge": "1h0.5s", "storage": "Memory",
         "additionalSubjects": [">"]}}})",
     "nats://n:1 tls : KN_PROD__SHOP 1/1 creates max_age=3600500000000 "
     "storage=\"memory\" warnings=1"},
    {nats, R"({"stream": {"name": "a"}})", "creates warnings=1"},
    {nats, R"({"stream": {"config": {"retention": "Work"}}})", "be Limits"},
    {nats, R"({"stream": {"config": {"maxAge": "7d"}}})", "be a duration"},
    {nats, R"({"stream": {"overrideName": "a.>"}})", "overrideName must"},
    {nats, R"({"stream": {"overrideName": "KN_A__B"}})", "an administrator"},
    {nats, R"({"stream": {"overrideName": "KN_PROD__SHOP"}})",
     ": KN_PROD__SHOP 1/1"},
    {old_channel_kind, R"({"provisioner": {"name": "gcp-pubsub"}})",
     "Secret knative-sources/gcppubsub-channel-key does not exist"},
    {kafka_sink_kind, R"({"topic": "t", "bootstrapServers": ["[::1]:2"]})",
     "spec [::1]:2 guarded : t 1/1 warnings=0"},
    {kafka_sink_kind, R"({"topic": "t", "bootstrapServers": ["s:1"],
                          "auth": {"secret": {"ref": {"name": "oauth"}}}})",
     "prod/oauth: eventd does not support OAUTHBEARER"},
    {rabbitmq_sink_kind, R"({"exchange": "e",
       "rabbitmqClusterReference": {"connectionSecret": {"name": "r"}}})",
     "spec r:5671 guarded tls u:p e"},
    {rabbitmq_sink_kind,
     R"({"exchange": "e", "rabbitmqClusterReference": {"name": "c"}})",
     "spec c.prod.svc:5673 guarded u:p e"},
  };
  const engine_flags flags{"flag:1", "", "project", "", ""};
  for (const auto& x : table) {
    INFO(x.kind.name << ' ' << x.spec);
    auto given
      = tests::object_of(x.kind, "\"spec\": " + x.spec,
                         R"({"eventing.knative.dev/broker.class": "Kafka"})");
    REQUIRE(tests::admitted(x.kind, given).has_value());
    auto engine = x.kind.read_log(given)->engine;
    auto order = read_topic(engine, given,
                            {flags, find_in_topic_world, false, x.origin});
    REQUIRE(order.has_value());
    INFO(summary_of(*order));
    CHECK(summary_of(*order).find(x.expected) != std::string::npos);
    auto find_nothing = [](const reference&) { return std::nullopt; };
    CHECK(read_topic(engine, given, {engine_flags{}, find_nothing}).has_value()
          == order->plan.is_sink);
  }
}

} // namespace eventd::actors
