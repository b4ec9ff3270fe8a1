// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/channel.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <string>

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/partition.hpp"
#include "actors/kind/annotations.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/warnings.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// The namespace has a name because a folder may be compiled as one unit.
namespace channel_parts {

constexpr object_schema channel_template({
  {"apiVersion", &schemas::text,
   "API group and version of that kind of channel.", 0, true},
  {"kind", &schemas::text, "The kind of channel, such as KafkaChannel.", 0,
   true},
  {"spec", &schemas::open_object, "The options for that channel."},
});

constexpr object_schema channel_spec({
  {"channelTemplate", &channel_template,
   "Where the events are stored. A KafkaChannel or a NatsJetStreamChannel puts "
   "them in that engine, if it is configured. Otherwise eventd stores them "
   "itself, on disk. The default is an InMemoryChannel, or what the ConfigMap "
   "default-ch-webhook says."},
  {"delivery", &shapes::delivery,
   "The default delivery options for the Subscriptions of this Channel."},
  shapes::subscribers,
});
constexpr shapes::spec_and_status
  channel_fields(channel_spec,
                 "The settings of the Channel. They cannot be changed.",
                 shapes::addressable);

constexpr auto short_names = std::to_array<std::string_view>({"ch"});

} // namespace channel_parts

channel_settings read_settings(annotation_reader& own) {
  channel_settings made;
  constexpr auto most = std::numeric_limits<int64_t>::max();
  auto age_ms = own.duration("retention-age", "forever");
  made.retention_age_ms = age_ms.value_or(default_retention_ms);
  made.is_age_default = !age_ms;
  auto bytes = own.number("retention-bytes", 0, most);
  made.retention_bytes = bytes.value_or(0);
  made.is_size_default = !bytes;
  made.retention_events = own.number("retention-events", 0, most).value_or(0);
  auto window_ms = own.duration("dedup-window");
  // Times begin in 1970, and a window must not reach back further.
  constexpr int64_t fifty_years_ms = 50 * 365 * 86'400'000LL;
  made.dedup_window_ms
    = std::min(window_ms.value_or(made.dedup_window_ms), fifty_years_ms);
  made.is_dedup_window_set = window_ms.has_value();
  return made;
}

/// Returns the engine that a Broker's class or a Channel's template names.
engine_kind preferred_engine(const json::object& document) {
  auto name = string_at(document, "kind") == "Broker"
                ? annotation_of(document, "eventing.knative.dev/broker.class")
                : std::string{string_at(document, "spec.channelTemplate.kind")};
  name = ascii::lower(name);
  if (name == "kafka" || name == "kafkanamespaced" || name == "kafkachannel")
    return engine_kind::kafka;
  if (name == "natsjetstreambroker" || name == "natsjetstreamchannel")
    return engine_kind::jetstream;
  return engine_kind::none;
}

/// Returns a field of the spec; null if it is missing or changes nothing.
json::value spec_field(const json::object& document, std::string_view key) {
  auto* x = find_path(document, "spec." + std::string{key});
  if (!x || x->is_null() || *x == json::object{} || *x == plain_template())
    return nullptr;
  return *x;
}

result<void> admit_channel(const json::object& given,
                           const json::object* current) {
  for (auto key : {"channelTemplate", "delivery"}) {
    auto was = current ? spec_field(*current, key) : nullptr;
    auto is = spec_field(given, key);
    if (current && was != is)
      return immutable(std::string{"spec."} + key, json::serialize(was),
                       json::serialize(is));
  }
  return admit_log(given, current);
}

} // namespace

result<channel_manifest> read_channel(const json::object& document) {
  std::optional<failure> problem;
  channel_manifest made;
  strict_reader root{document, "", problem};
  auto spec = root.object("spec");
  made.delivery = read_delivery(spec.object("delivery"),
                                string_at(document, "metadata.namespace"));
  made.delivery.ordering = knative_ordering(document);
  annotation_reader own{object_at(document, "metadata.annotations"), problem};
  made.settings = read_settings(own);
  made.in_memory = own.choice("durability", {"fsync", "memory"}) == size_t{1};
  if (!annotation_of(document, exchange_key("type")).empty())
    add_exchange_retention(document, made);
  if (!made.in_memory)
    made.engine = preferred_engine(document);
  own.choice("protect", {"false", "true"});
  own.number("partitions", 1, partitions_max);
  if (string_at(document, "kind") == "Broker")
    own.choice("event-types", {"false", "true"});
  own.done();
  if (problem)
    return *problem;
  return made;
}

result<channel_manifest> read_engine_log(const json::object& document,
                                         engine_kind engine) {
  auto made = read_channel(document);
  if (made) {
    made->engine = engine;
    made->needs_engine = true;
    made->in_memory = false;
  }
  return made;
}

resolution log_address(const json::object& document, const service_map&) {
  const auto* kind = kind_of_manifest(string_at(document, "apiVersion"),
                                      string_at(document, "kind"));
  if (!kind)
    kind = &channel_kind;
  std::string name{string_at(document, "metadata.name")};
  auto url = channel_url(string_at(document, "metadata.namespace"),
                         kind->run_name(name));
  if (find_path(document, "status.eventd.id"))
    return {url};
  auto manifest = kind->read_log(document);
  if (!manifest || manifest->engine == engine_kind::none)
    return {url};
  auto why = std::string{kind->name} + " '" + name + "' has no address yet";
  for (const auto* x : objects_at(document, "status.conditions"))
    if (string_at(*x, "type") == "Ready" && !string_at(*x, "reason").empty())
      return {{},
              std::string{string_at(*x, "reason")},
              why.append(": ").append(string_at(*x, "message"))};
  return {{}, "AddressUnknown", why};
}

result<void> admit_log(const json::object& given, const json::object* current) {
  auto wanted = EVENTD_TRY(read_channel(given));
  EVENTD_TRY(read_exchange(given));
  EVENTD_TRY(admit_knative_ordering(given, current));
  if (const auto* x = find_path(given, "spec.subscribers");
      x && !x->is_null() && *x != json::array{})
    return invalid_field(
      "spec.subscribers",
      "is filled in by the server; create Subscriptions instead");
  if (!current)
    return {};
  auto stored = read_channel(*current);
  if (stored && stored->in_memory != wanted.in_memory)
    return immutable("metadata.annotations[eventd.dev/durability]",
                     stored->in_memory ? "memory" : "fsync",
                     wanted.in_memory ? "memory" : "fsync");
  return {};
}

json::object plain_template() {
  return {{"apiVersion", "messaging.knative.dev/v1"},
          {"kind", "InMemoryChannel"}};
}

std::vector<std::string> warn_of_backend(const json::object& document) {
  std::vector<std::string> made;
  auto is_own = preferred_engine(document) == engine_kind::none;
  auto note = [&](const std::string& path) {
    made.push_back(path + " has no effect: eventd stores the events itself");
  };
  const std::string class_key = "eventing.knative.dev/broker.class";
  if (auto name = annotation_of(document, class_key);
      is_own && !name.empty() && name != "MTChannelBasedBroker")
    note("the class " + name);
  if (annotation_of(document, class_key) == "RabbitMQBroker"
      && !knative_ordering(document))
    made.push_back("unlike in Knative, its Triggers keep no order by default: "
                   "for that, set the annotation "
                   + std::string{rabbitmq_parallelism_key} + " to 1");
  if (is_own && !object_at(document, "spec.config").empty())
    note("spec.config");
  if (const auto* key = "kafka.eventing.knative.dev/external.topic";
      is_own && !annotation_of(document, key).empty())
    note("the annotation " + std::string{key});
  if (string_at(document, "kind") == "Broker")
    return made;
  if (auto name = string_at(document, "spec.channelTemplate.kind");
      is_own && !name.empty() && name != "InMemoryChannel")
    note("the template " + std::string{name});
  const std::string path = "spec.channelTemplate.spec";
  for (const auto& [key, x] : object_at(document, path))
    if (is_own && key != "delivery" && !says_nothing(x))
      note(path_to(path, key));
  if (const auto* x = find_path(document, path + ".delivery");
      x && !says_nothing(*x) && string_at(document, "kind") == "Channel"
      && *x != spec_field(document, "delivery"))
    made.push_back(path + ".delivery has no effect: only spec.delivery counts");
  return made;
}

void drop_exported(json::object& given) {
  auto* spec = given.if_contains("spec");
  // An empty list stays. Otherwise, writing an object back would change it.
  const auto* list = find_path(given, "spec.subscribers");
  if (list && *list != json::array{} && find_path(given, "metadata.uid"))
    spec->get_object().erase("subscribers");
}

const resource_kind channel_kind = as_log({
  .group = "messaging.knative.dev",
  .version = "v1",
  .name = "Channel",
  .plural = "channels",
  .about = "A named, ordered stream of events.",
  .short_names = channel_parts::short_names,
  .categories = shapes::channel_categories,
  .aliases = v1beta1_alias,
  .since = feature::first_release,
  .fields = &channel_parts::channel_fields,
  .admit = admit_channel,
  .complete = drop_exported,
  .warn = warn_of_backend,
  .read_log = read_channel,
  .address = log_address,
});

} // namespace eventd::actors
