// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>
#include <string>

#include <boost/json/serialize.hpp>

#include "actors/kind/check.hpp"
#include "actors/kind/engines/access.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace broker_parts {

constexpr object_schema spec({
  {"config", &shapes::reference,
   "For a Broker of class Kafka, the ConfigMap with its servers and the "
   "defaults for its topic. Other classes ignore it. It cannot be changed."},
  {"delivery", &shapes::delivery,
   "The default delivery options for the Triggers of this Broker."},
  {"channelTemplate", &schemas::open_object,
   "Stored, but has no effect: the class says where the events are."},
  {"channelTemplateSpec", &schemas::open_object,
   "Stored, but has no effect: the class says where the events are."},
  {"generation", &schemas::integer, "Not used.", 0, false, true},
});
constexpr shapes::spec_and_status whole(spec, "The settings of the Broker.",
                                        shapes::addressable);

constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"BackingChannelReady", "IngressReady"},
  {"BackingChannelReady", "TriggerChannelReady"},
  {"BackingChannelReady", "FilterReady"},
});

constexpr object_schema rabbitmq_spec({
  {"rabbitmqClusterReference", &schemas::open_object, "Where RabbitMQ is."},
  {"queueType", &shapes::queue_type, "The type of the queues."},
  {"vhost", &schemas::text, "The virtual host."},
});
constexpr object_schema rabbitmq({
  {"spec", &rabbitmq_spec,
   "Stored, but has no effect: a Broker of the class RabbitMQBroker keeps its "
   "events in eventd's own log."},
});
constexpr auto rabbitmq_names
  = std::to_array<std::string_view>({"rmqbrokerconfig"});
constexpr auto rabbitmq_columns
  = std::to_array<column>({name_column, age_column});

} // namespace broker_parts

std::string class_of_broker(const json::object& document) {
  return annotation_of(document, "eventing.knative.dev/broker.class",
                       "MTChannelBasedBroker");
}

result<void> admit_broker(const json::object& given,
                          const json::object* current) {
  if (!current)
    return admit_log(given, current);
  if (class_of_broker(*current) != class_of_broker(given))
    return immutable("metadata.annotations[eventing.knative.dev/broker.class]",
                     class_of_broker(*current), class_of_broker(given));
  const auto& was = object_at(*current, "spec.config");
  const auto& is = object_at(given, "spec.config");
  if (was != is)
    return immutable("spec.config", json::serialize(was), json::serialize(is));
  return admit_log(given, current);
}

} // namespace

const resource_kind broker_kind = as_log({
  .group = "eventing.knative.dev",
  .version = "v1",
  .name = "Broker",
  .plural = "brokers",
  .about = "Receives and stores events. Its Triggers select and deliver them.",
  .categories = shapes::eventing_categories,
  .aliases = broker_aliases,
  .since = feature::filters,
  .fields = &broker_parts::whole,
  .has_own_names = true,
  .admit = admit_broker,
  .warn = warn_of_backend,
  .read_log = read_channel,
  .condition_names = broker_parts::condition_names,
  .address = log_address,
});

const resource_kind rabbitmq_broker_config_kind{
  .group = "eventing.knative.dev",
  .version = "v1alpha1",
  .name = "RabbitmqBrokerConfig",
  .plural = "rabbitmqbrokerconfigs",
  .about
  = "The settings of Knative's RabbitMQ Broker. eventd only stores them.",
  .short_names = broker_parts::rabbitmq_names,
  .categories = shapes::eventing_categories,
  .since = feature::rabbitmq_config,
  .fields = &broker_parts::rabbitmq,
  .columns = broker_parts::rabbitmq_columns,
};

} // namespace eventd::actors
