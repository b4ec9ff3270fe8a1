// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <string>

#include "actors/base/protocol/partition.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/engines/draft.hpp"
#include "actors/kind/messaging/channel.hpp"

namespace eventd::actors {

namespace {

namespace engine_sink_parts {

constexpr word_schema mode({"binary", "structured"});
constexpr field content_mode{
  "contentMode", &mode,
  "How events are written: binary puts their attributes in headers, and "
  "structured writes JSON. The default is binary."};

constexpr object_schema secret({
  {"ref", &shapes::secret_name,
   "A Secret with the key protocol, and as needed sasl.mechanism, user, "
   "password, ca.crt, user.crt and user.key."},
});
constexpr object_schema auth({
  {"secret", &secret, "Where the credentials are."},
});
constexpr object_schema kafka_spec({
  {"topic", &schemas::text,
   "The topic that receives the events. It cannot be changed.", 0, true},
  {"bootstrapServers", &schemas::texts,
   "The Kafka bootstrap servers, each as host:port.", 0, true},
  {"numPartitions", &schemas::integer,
   "Number of partitions. If this or replicationFactor is set, eventd creates "
   "the topic. Otherwise it must exist."},
  {"replicationFactor", &schemas::integer,
   "Number of replicas of each partition of a new topic. The default is 1."},
  content_mode,
  {"auth", &auth, "How to authenticate to Kafka."},
});
constexpr shapes::spec_and_status
  kafka(kafka_spec, "Where to write the events.", shapes::addressable);

constexpr object_schema rabbitmq_spec({
  {"rabbitmqClusterReference", &shapes::rabbitmq_reference,
   "Where RabbitMQ is, and how to log in.", 0, true},
  {"vhost", &schemas::text, "The virtual host. The default is /."},
  {"exchange", &schemas::text,
   "The exchange that receives the events. It must exist, and cannot be "
   "changed. If it is not set, routingKey names a queue."},
  {"routingKey", &schemas::text,
   "The routing key of the messages. It cannot be changed."},
  content_mode,
});
constexpr shapes::spec_and_status
  rabbitmq(rabbitmq_spec, "Where to publish the events.", shapes::addressable);

/// AMQP's limit for a short string.
constexpr size_t amqp_name_max = 255;

} // namespace engine_sink_parts

result<channel_manifest> read_engine_sink(const json::object& document) {
  auto made = read_engine_log(document, string_at(document, "kind")
                                            == kafka_sink_kind.name
                                          ? engine_kind::kafka
                                          : engine_kind::rabbitmq);
  if (made)
    made->is_sink = true;
  return made;
}

result<void> admit_engine_sink(const json::object& given,
                               const json::object* current) {
  for (const auto* path : {"spec.topic", "spec.exchange", "spec.routingKey"})
    if (current && string_at(*current, path) != string_at(given, path))
      return immutable(path, std::string{string_at(*current, path)},
                       std::string{string_at(given, path)});
  return admit_log(given, current);
}

result<void> admit_kafka_sink(const json::object& given,
                              const json::object* current) {
  if (auto why
      = engines::problem_of_kafka_topic(string_at(given, "spec.topic"));
      !why.empty())
    return invalid_field("spec.topic", why);
  if (auto ok = read_kafka_servers(find_path(given, "spec.bootstrapServers"));
      !ok)
    return invalid_field("spec.bootstrapServers", ok.error().detail);
  for (const auto* path : {"spec.numPartitions", "spec.replicationFactor"})
    if (const auto* x = find_path(given, path);
        x && x->is_int64()
        && (x->get_int64() < 1 || x->get_int64() > partitions_max))
      return invalid_field(path,
                           "must be 1 to " + std::to_string(partitions_max));
  return admit_engine_sink(given, current);
}

result<void> admit_rabbitmq_sink(const json::object& given,
                                 const json::object* current) {
  const std::string path = "spec.rabbitmqClusterReference";
  const auto& cluster = object_at(given, path);
  if (string_at(cluster, "name").empty()
      && string_at(cluster, "connectionSecret.name").empty())
    return invalid_field(path, "must have a connectionSecret or a name");
  if (auto space = string_at(cluster, "namespace");
      !space.empty() && space != string_at(given, "metadata.namespace"))
    return invalid_field(path + ".namespace",
                         "a reference cannot point to another namespace");
  if (string_at(given, "spec.exchange").empty()
      && string_at(given, "spec.routingKey").empty())
    return invalid_field("spec.exchange",
                         "is required, unless routingKey names a queue");
  for (const auto* name : {"spec.vhost", "spec.exchange", "spec.routingKey"})
    if (string_at(given, name).size() > engine_sink_parts::amqp_name_max)
      return invalid_field(name, "must have at most 255 bytes");
  return admit_engine_sink(given, current);
}

} // namespace

const resource_kind kafka_sink_kind = as_log({
  .group = "eventing.knative.dev",
  .version = "v1alpha1",
  .name = "KafkaSink",
  .plural = "kafkasinks",
  .about = "Writes the events that it receives to an Apache Kafka topic.",
  .categories = shapes::eventing_categories,
  .since = feature::engines,
  .fields = &engine_sink_parts::kafka,
  .has_own_names = true,
  .admit = admit_kafka_sink,
  .read_log = read_engine_sink,
  .address = log_address,
});

const resource_kind rabbitmq_sink_kind = as_log({
  .group = "eventd.dev",
  .version = "v1",
  .name = "RabbitmqSink",
  .plural = "rabbitmqsinks",
  .about = "Publishes the events that it receives to a RabbitMQ exchange.",
  .categories = std::span{shapes::eventing_categories}.first(1),
  .since = feature::engines,
  .fields = &engine_sink_parts::rabbitmq,
  .has_own_names = true,
  .admit = admit_rabbitmq_sink,
  .read_log = read_engine_sink,
  .address = log_address,
});

} // namespace eventd::actors
