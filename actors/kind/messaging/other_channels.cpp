// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/other_channels.hpp"

#include <array>

#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace other_channel_parts {

constexpr field delivery{
  "delivery", &shapes::delivery,
  "The default delivery options for the Subscriptions of this channel."};
constexpr auto in_memory_spec_fields
  = std::to_array<field>({delivery, shapes::subscribers});
constexpr schema in_memory_spec{value_type::object, in_memory_spec_fields};
constexpr auto in_memory_fields = shapes::spec_and_status(
  in_memory_spec, "The settings of the channel.", shapes::addressable);
constexpr schema in_memory{value_type::object, in_memory_fields};

constexpr auto kafka_spec_fields = std::to_array<field>({
  {"numPartitions", &schemas::integer, "Number of partitions."},
  {"replicationFactor", &schemas::integer,
   "Number of replicas of each partition."},
  {"retentionDuration", &schemas::duration, "How long events are kept."},
  delivery,
  shapes::subscribers,
});
constexpr schema kafka_spec{value_type::object, kafka_spec_fields};
constexpr auto kafka_fields = shapes::spec_and_status(
  kafka_spec, "Stored, but has no effect.", shapes::addressable);
constexpr schema kafka{value_type::object, kafka_fields};

constexpr auto nats_spec_fields = std::to_array<field>({
  {"stream", &schemas::open_object, "Options for the JetStream stream."},
  {"consumerConfigTemplate", &schemas::open_object,
   "Options for its consumers."},
  {"deploymentSpecTemplate", &schemas::open_object,
   "Options for Knative's dispatcher."},
  delivery,
  shapes::subscribers,
});
constexpr schema nats_spec{value_type::object, nats_spec_fields};
constexpr auto nats_fields = shapes::spec_and_status(
  nats_spec, "Stored, but has no effect.", shapes::addressable);
constexpr schema nats{value_type::object, nats_fields};

constexpr auto in_memory_names = std::to_array<std::string_view>({"imc"});
constexpr auto kafka_names = std::to_array<std::string_view>({"kc"});
constexpr auto nats_names = std::to_array<std::string_view>({"natsjsmc"});

constexpr auto condition_names = std::to_array<resource_kind::renamed>({
  {"BackingChannelReady", "DispatcherReady"},
  {"BackingChannelReady", "ServiceReady"},
  {"BackingChannelReady", "EndpointsReady"},
  {"BackingChannelReady", "ChannelServiceReady"},
});

} // namespace other_channel_parts

resolution find_no_backend(const json::object& document, const service_map&) {
  return {{},
          "BackendNotSupported",
          "eventd has no backend for a "
            + std::string{string_at(document, "kind")}
            + " yet; use a Channel or an InMemoryChannel, which eventd stores "
              "itself"};
}

standing judge_no_backend(const json::object& document,
                          const service_map& services) {
  auto why = find_no_backend(document, services);
  return {{{"Addressable", condition_status::no, why.reason, why.message}}, {}};
}

} // namespace

const resource_kind in_memory_channel_kind{
  .group = "messaging.knative.dev",
  .version = "v1",
  .name = "InMemoryChannel",
  .plural = "inmemorychannels",
  .singular = "inmemorychannel",
  .about = "Another name for a Channel. Despite the name, eventd stores its "
           "events on disk by default.",
  .short_names = other_channel_parts::in_memory_names,
  .categories = shapes::channel_categories,
  .aliases = v1beta1_alias,
  .names = name_form::label,
  .fields = &other_channel_parts::in_memory,
  .columns = shapes::channel_columns,
  .role = kind_role::log,
  .rank = 1,
  .admit = admit_log,
  .complete = drop_exported,
  .read_log = read_channel,
  .condition_names = other_channel_parts::condition_names,
};

const resource_kind kafka_channel_kind{
  .group = "messaging.knative.dev",
  .version = "v1",
  .name = "KafkaChannel",
  .plural = "kafkachannels",
  .singular = "kafkachannel",
  .about = "A channel in Apache Kafka. eventd accepts it, but it does not "
           "become ready yet.",
  .short_names = other_channel_parts::kafka_names,
  .categories = shapes::channel_categories,
  .aliases = v1beta1_alias,
  .names = name_form::label,
  .fields = &other_channel_parts::kafka,
  .columns = shapes::channel_columns,
  .admit = admit_log,
  .complete = drop_exported,
  .judge = judge_no_backend,
  .address = find_no_backend,
};

const resource_kind nats_jet_stream_channel_kind{
  .group = "messaging.knative.dev",
  .version = "v1alpha1",
  .name = "NatsJetStreamChannel",
  .plural = "natsjetstreamchannels",
  .singular = "natsjetstreamchannel",
  .about = "A channel in NATS JetStream. eventd accepts it, but it does not "
           "become ready yet.",
  .short_names = other_channel_parts::nats_names,
  .categories = shapes::channel_categories,
  .names = name_form::label,
  .fields = &other_channel_parts::nats,
  .columns = shapes::channel_columns,
  .admit = admit_log,
  .complete = drop_exported,
  .judge = judge_no_backend,
  .address = find_no_backend,
};

} // namespace eventd::actors
