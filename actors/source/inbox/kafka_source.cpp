// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <utility>

#include "actors/base/text/parsing.hpp"
#include "actors/kind/engines/access.hpp"
#include "actors/source/inbox/inbox_reader.hpp"
#include "actors/source/kinds.hpp"
#include "actors/source/secret_value.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace kafka_source_parts {

/// Each topic has a row in the status. A source with more is refused.
constexpr size_t topics_max = 100;

constexpr object_schema selector(shapes::secret_key,
                                 {{"optional", &schemas::boolean,
                                   "If true, the value may be missing."}});
constexpr object_schema secret({
  {"secretKeyRef", &selector, "A value of a Secret in the same namespace."},
});

constexpr std::string_view no_oauth
  = "Stored, but has no effect: eventd does not support OAUTHBEARER.";
constexpr object_schema sasl({
  {"enable", &schemas::boolean, "Whether to log in with SASL."},
  {"user", &secret, "The name of the user."},
  {"password", &secret, "The password of the user."},
  {"type", &secret,
   "The mechanism: PLAIN, which is the default, SCRAM-SHA-256 or "
   "SCRAM-SHA-512."},
  {"tokenProvider", &secret, no_oauth},
  {"roleARN", &secret, no_oauth},
  {"awsRegion", &secret, no_oauth},
});
constexpr object_schema tls({
  {"enable", &schemas::boolean, "Whether to connect with TLS."},
  {"caCert", &secret,
   "The certificates to trust, in PEM form. The default is those of the "
   "system."},
  {"cert", &secret, "The client certificate, in PEM form."},
  {"key", &secret, "The private key of the client certificate, in PEM form."},
});
constexpr object_schema net({
  {"sasl", &sasl, "How to log in."},
  {"tls", &tls, "How to encrypt the connections."},
});

constexpr word_schema offset({"earliest", "latest"});
constexpr word_schema ordering({"ordered", "unordered"});

constexpr object_schema spec({
  {"bootstrapServers", &schemas::texts,
   "The Kafka bootstrap servers, each as host:port. They must pass "
   "--allow-target.",
   0, true},
  {"topics", &schemas::texts, "The topics to read, at most 100.", 0, true},
  {"consumerGroup", &schemas::text,
   "The consumer group that the source joins. The default is "
   "knative-kafka-source- and the uid of the source."},
  {"consumers", &schemas::integer,
   "0 pauses the source. Other numbers have no effect, because one consumer "
   "reads all partitions."},
  {"initialOffset", &offset,
   "Where a new consumer group begins: earliest, or latest, which is the "
   "default."},
  {"ordering", &ordering,
   "With ordered, the default, a URL gets the events of a partition one after "
   "another. With unordered, it gets up to 16 at once."},
  {"net", &net, "How to connect to Kafka."},
  shapes::inbox_delivery,
  shapes::sink,
  shapes::overrides,
});
constexpr shapes::spec_and_status
  whole(spec, "Which records come in, and where they go.",
        shapes::inbox_status);

} // namespace kafka_source_parts

std::vector<std::string> read_source_topics(strict_reader& spec) {
  std::vector<std::string> topics;
  // Knative also accepts several comma-separated names in one element.
  for (const auto& text : strings_in(spec.any("topics")))
    for (auto part : split_at(text, ", ")) {
      if (part.empty() || std::ranges::find(topics, part) != topics.end())
        continue;
      if (!is_alnum_or(part, "._-", 249))
        spec.refuse("topics", "'" + std::string{part}
                                + "' is not the name of a topic: use at most "
                                  "249 letters, digits, '.', '_' and '-'");
      if (topics.size() <= kafka_source_parts::topics_max)
        topics.emplace_back(part);
    }
  if (topics.empty() || topics.size() > kafka_source_parts::topics_max)
    spec.refuse("topics", "must name 1 to 100 topics");
  return topics;
}

void check_source_net(const json::object& document, strict_reader net) {
  auto sasl = net.object("sasl");
  auto tls = net.object("tls");
  for (const auto* key : {"user", "password"})
    if (is_true_at(document, "spec.net.sasl.enable")
        && !sasl.object("tokenProvider").has("secretKeyRef")
        && !sasl.object(key).has("secretKeyRef"))
      sasl.refuse(key, "needs a secretKeyRef, because SASL is enabled");
  if (is_true_at(document, "spec.net.tls.enable")
      && tls.object("cert").has("secretKeyRef")
           != tls.object("key").has("secretKeyRef"))
    tls.refuse("must have both cert and key, or neither");
}

/// Reads everything except the Secrets.
result<inbox_order> read_kafka_source(const json::object& document) {
  std::optional<failure> problem;
  inbox_order order;
  auto& inbox = order.inbox;
  auto spec = strict_reader{document, /*path=*/"", problem}.object("spec");
  inbox.access.kind = engine_kind::kafka;
  if (auto servers = read_kafka_servers(spec.any("bootstrapServers")))
    inbox.access.servers = std::move(*servers);
  else
    spec.refuse("bootstrapServers", servers.error().detail);
  inbox.names = read_source_topics(spec);
  inbox.group = spec.string("consumerGroup").value_or("");
  if (inbox.group.empty())
    inbox.group = "knative-kafka-source-"
                  + std::string{string_at(document, "metadata.uid")};
  if (inbox.group.size() > 255 || inbox.group.find('\0') != std::string::npos)
    spec.refuse("consumerGroup", "must be a name of at most 255 bytes");
  inbox.from_earliest = spec.string("initialOffset") == "earliest";
  inbox.source = path_of_source(document, "kafkasources");
  check_source_net(document, spec.object("net"));
  order.is_ordered = spec.string("ordering") != "unordered";
  order.delivery = read_delivery(spec.object("delivery"),
                                 string_at(document, "metadata.namespace"));
  auto consumers = spec.integer("consumers").value_or(1);
  order.is_paused = consumers == 0;
  if (consumers < 0)
    spec.refuse("consumers", "cannot be negative");
  if (consumers > 1)
    order.warnings.emplace_back("spec.consumers has no effect, because one "
                                "consumer reads all partitions");
  const std::string label = "kafkasources.sources.knative.dev/key-type";
  if (const auto* x = object_at(document, "metadata.labels").if_contains(label);
      x && *x != "string")
    order.warnings.push_back("the label " + label
                             + " has no effect: a key is text, or else base64");
  for (const auto& topic : inbox.names)
    order.attributes.emplace_back("dev.knative.kafka.event",
                                  inbox.source + '#' + topic);
  order.status["consumerGroup"] = inbox.group;
  if (problem)
    return *problem;
  return order;
}

result<void> read_source_net(const json::object& document,
                             const source_context& in, engine_access& access) {
  std::optional<failure> problem;
  auto value = [&](const std::string& path) -> std::string {
    const auto& ref = object_at(document, "spec.net." + path + ".secretKeyRef");
    if (ref.empty())
      return {};
    auto found = secret_value(in, string_at(document, "metadata.namespace"),
                              {std::string{string_at(ref, "name")},
                               std::string{string_at(ref, "key")}});
    if (!found && !problem && !is_true_at(ref, "optional"))
      problem = found.error();
    return found ? std::move(*found) : std::string{};
  };
  access.has_tls = is_true_at(document, "spec.net.tls.enable");
  if (access.has_tls) {
    access.ca = value("tls.caCert");
    access.certificate = value("tls.cert");
    access.key = value("tls.key");
  }
  if (is_true_at(document, "spec.net.sasl.enable")) {
    access.user = value("sasl.user");
    access.password = value("sasl.password");
    auto mechanism = EVENTD_TRY(read_sasl_mechanism(value("sasl.type")));
    access.mechanism = std::move(mechanism);
  }
  if (problem)
    return *problem;
  return {};
}

result<std::shared_ptr<const source_plan>>
plan_kafka_source(const json::object& document, const source_context& in) {
  auto order = EVENTD_TRY(read_kafka_source(document));
  EVENTD_TRY(read_source_net(document, in, order.inbox.access));
  return plan_inbox(std::move(order));
}

std::vector<std::string> warn_of_kafka_source(const json::object& document) {
  auto order = read_kafka_source(document);
  if (!order)
    return {};
  auto warnings = std::move(order->warnings);
  for (const auto* path : {"spec.net.sasl", "spec.net.tls"}) {
    const auto& part = object_at(document, path);
    if (!is_true_at(part, "enable")
        && std::ranges::any_of(part, [](const auto& x) {
             return x.value().is_object() && !x.value().get_object().empty();
           }))
      warnings.push_back(std::string{path}
                         + " has no effect: enable is not true");
  }
  return warnings;
}

} // namespace

const resource_kind kafka_source_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1",
  .name = "KafkaSource",
  .plural = "kafkasources",
  .about = "Sends an event for each record of one or more Kafka topics.",
  .aliases = v1beta1_alias,
  .since = feature::engines,
  .fields = &kafka_source_parts::whole,
  .admit = admit_after<read_kafka_source>,
  .warn = warn_of_kafka_source,
  .read_source = plan_kafka_source,
});

} // namespace eventd::actors
