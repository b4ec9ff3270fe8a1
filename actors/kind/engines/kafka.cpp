// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "actors/base/object/duration.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/base/text/parsing.hpp"
#include "actors/kind/engines/draft.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors::engines {

namespace {

/// Kafka counts replicas in 16 bits.
constexpr uint32_t kafka_replicas_max = INT16_MAX;

/// The settings of a topic that users may choose on the operator's servers.
/// Others name brokers or replicas, or can exhaust a broker's files.
constexpr auto harmless_settings = std::to_array<std::string_view>(
  {"cleanup.policy", "compression.type", "max.compaction.lag.ms",
   "max.message.bytes", "min.compaction.lag.ms", "retention.bytes",
   "retention.ms"});

bool is_of_operator(const entry_map& map) {
  return map.namespace_name == operator_namespace;
}

std::string servers_in(const entry_map& map) {
  return map.word(
    {"bootstrap.servers", "bootstrap_servers", "bootstrapServers"});
}

result<std::string> checked_servers(const json::value& text,
                                    const std::string& where) {
  auto servers = read_kafka_servers(&text);
  if (!servers)
    return invalid_config(where + ": " + servers.error().detail);
  return servers;
}

result<std::string> checked_servers(const entry_map& map) {
  return checked_servers(json::string{servers_in(map)},
                         "bootstrap.servers in " + map.title);
}

void log_in(topic_draft& draft, const entry_map& map) {
  auto name = map.word({"auth.secret.ref.name"});
  auto space = map.word({"auth.secret.ref.namespace"});
  if (space.empty() || name.empty())
    space = map.namespace_name;
  if (space != map.namespace_name && !is_of_operator(map))
    return draft.refuse("auth.secret.ref.namespace in " + map.title
                        + " must be '" + map.namespace_name + "'");
  log_in_to_kafka(draft, space, name);
}

/// Returns the ConfigMaps that may speak for the object, the first one first.
std::vector<entry_map> find_maps(topic_draft& draft) {
  std::vector<entry_map> maps;
  auto add = [&](std::string_view space, std::string_view name) {
    for (const auto& map : maps)
      if (map.namespace_name == space && map.name == name)
        return;
    auto path = std::string{space} + '/' + std::string{name};
    if (space != operator_namespace && space != draft.namespace_name
        && !draft.in.is_by_administrator)
      draft.refuse("spec.config names the ConfigMap " + path
                   + "; only an administrator can use one outside '"
                   + draft.namespace_name + "' and 'knative-eventing'");
    else if (auto map = find_config_map(space, name, draft.in.find))
      maps.push_back(std::move(*map));
    else if (space != operator_namespace)
      draft.warn("the ConfigMap " + path + " does not exist");
  };
  const auto& config = object_at(draft.document, "spec.config");
  if (string_at(config, "kind") == "ConfigMap") {
    auto space = string_at(config, "namespace");
    add(space.empty() ? draft.namespace_name : space,
        string_at(config, "name"));
  } else if (!config.empty()) {
    draft.warn("spec.config has no effect: it must name a ConfigMap");
  }
  if (draft.is_of_2019)
    add(operator_namespace, "kafka-channel-controller-config");
  add(operator_namespace,
      draft.is_broker ? "kafka-broker-config" : "kafka-channel-config");
  // The log may have its origin from another object with the same name.
  if (auto origin = draft.in.origin.value_or("");
      draft.is_bound_to_map()
      && origin.starts_with(std::string{operator_namespace} + '/'))
    add(operator_namespace, origin.substr(operator_namespace.size() + 1));
  return maps;
}

std::string origin_of(const entry_map& map) {
  return map.namespace_name + '/' + map.name;
}

/// Returns the ConfigMap whose servers count, or null.
const entry_map* choose_map(const topic_draft& draft,
                            const std::vector<entry_map>& maps) {
  const auto& origin = draft.in.origin;
  for (const auto& map : maps)
    if (!servers_in(map).empty()
        && (!origin || *origin == origin_of(map)
            || (*origin == "flag" && draft.in.flags.kafka_servers.empty()
                && is_of_operator(map))))
      return &map;
  return nullptr;
}

void use_flag(topic_draft& draft, const std::vector<entry_map>& maps) {
  auto& servers = draft.made.plan.access.servers;
  draft.made.origin = "flag";
  servers = draft.take(checked_servers(
    json::string{draft.in.flags.kafka_servers}, "--kafka-servers"));
  for (const auto& map : maps) {
    if (!is_of_operator(map))
      continue;
    auto named = checked_servers(map);
    if (!servers_in(map).empty() && (!named || *named != servers))
      draft.warn("bootstrap.servers in " + map.title
                 + " has no effect: the events stay on --kafka-servers");
    else if (!map.word({"auth.secret.ref.name"}).empty())
      return log_in(draft, map);
  }
}

void read_topic_defaults(topic_draft& draft, const entry_map& map,
                         bool is_trusted) {
  auto& plan = draft.made.plan;
  auto read = [&](const std::string& key, uint32_t most, uint32_t& number) {
    auto text = map.word({key});
    if (auto x = parse_number(text).value_or(0); x >= 1 && x <= most)
      number = static_cast<uint32_t>(x);
    else if (!text.empty())
      draft.refuse(key + " in " + map.title
                   + " must be a whole number from 1 to "
                   + std::to_string(most));
  };
  read("default.topic.partitions", partitions_max, plan.partitions);
  read("default.topic.replication.factor", kafka_replicas_max, plan.replicas);
  constexpr std::string_view prefix = "default.topic.config.";
  for (const auto& entry : map.values) {
    if (!entry.first.starts_with(prefix))
      continue;
    auto key = entry.first.substr(prefix.size());
    if (key == "delete.retention.ms")
      draft.warn(entry.first + " in " + map.title
                 + " has no effect: eventd marks its topics with this setting");
    else if (is_trusted
             || std::ranges::find(harmless_settings, key)
                  != harmless_settings.end())
      plan.options[key] = trimmed(entry.second);
    else
      draft.warn(entry.first + " in " + map.title
                 + " has no effect: only the operator can set it");
  }
}

void warn_of_keys(topic_draft& draft, const entry_map& map) {
  constexpr auto known = std::to_array<std::string_view>(
    {"_example", "auth.secret.ref.name", "auth.secret.ref.namespace",
     "bootstrap.servers", "bootstrapServers", "bootstrap_servers"});
  for (const auto& [key, value] : map.values) {
    auto is_default = key == "default.topic.partitions"
                      || key == "default.topic.replication.factor"
                      || key.starts_with("default.topic.config.");
    if (is_default ? !draft.is_broker : std::ranges::count(known, key) == 0)
      draft.warn(
        key + " in " + map.title + " has no effect: "
        + (is_default ? "it is for Brokers" : "eventd does not read it"));
  }
}

/// Reads the servers, the login and a Broker's defaults from the ConfigMaps.
std::string read_maps(topic_draft& draft) {
  auto maps = find_maps(draft);
  const auto* chosen = choose_map(draft, maps);
  auto& plan = draft.made.plan;
  if (chosen) {
    draft.made.origin = origin_of(*chosen);
    plan.access.is_guarded = !is_of_operator(*chosen);
    plan.access.servers = draft.take(checked_servers(*chosen));
    log_in(draft, *chosen);
  } else if (draft.is_bound_to_map()) {
    return "the events are on the servers of the ConfigMap "
           + draft.in.origin.value_or("")
           + ", which is gone or has no bootstrap.servers";
  } else if (!draft.in.flags.kafka_servers.empty()) {
    use_flag(draft, maps);
  } else {
    return std::string{"Kafka is not configured: start eventd with "
                       "--kafka-servers, or set bootstrap.servers in the "
                       "ConfigMap knative-eventing/kafka-"}
           + (draft.is_broker ? "broker-config" : "channel-config")
           + (plan.problem.empty() ? "" : "; " + plan.problem);
  }
  // Those behind the chosen one describe other servers.
  auto count
    = chosen ? static_cast<size_t>(chosen - maps.data()) + 1 : maps.size();
  while (count-- > 0) {
    const auto& map = maps[count];
    warn_of_keys(draft, map);
    if (!draft.is_broker)
      continue;
    bool is_trusted = is_of_operator(map) || &map == chosen;
    read_topic_defaults(draft, map, is_trusted);
    if (!is_trusted
        && !(servers_in(map) + map.word({"auth.secret.ref.name"})).empty())
      draft.warn("the servers and the Secret of " + map.title
                 + " have no effect: the events are on the operator's servers");
  }
  return {};
}

/// Fills in the simple forms of Go's templates. Returns nothing for others.
std::optional<std::string> expand(std::string_view text,
                                  const topic_draft& draft) {
  std::string made;
  // A longer text is no name of a topic anyway.
  for (auto open = text.find("{{"); open != text.npos && made.size() < 250;
       open = text.find("{{")) {
    auto close = text.find("}}", open);
    if (close == text.npos)
      return {};
    made += text.substr(0, open);
    auto word = trimmed(text.substr(open + 2, close - open - 2));
    if (word == ".Namespace")
      made += draft.namespace_name;
    else if (word == ".Name")
      made += draft.name;
    else if (word == ".UID")
      made += string_at(draft.document, "metadata.uid");
    else
      return {};
    text.remove_prefix(close + 2);
  }
  return made + std::string{text};
}

void name_topic(topic_draft& draft) {
  auto& plan = draft.made.plan;
  const std::string external = "kafka.eventing.knative.dev/external.topic";
  if (draft.has_annotation(external)) {
    draft.choose_name(annotation_of(draft.document, external), external);
    plan.may_create = false;
    if (auto why = problem_of_kafka_topic(plan.name); !why.empty())
      draft.refuse(external + ' ' + why);
    return;
  }
  plan.name = (draft.is_broker    ? "knative-broker-"
               : draft.is_of_2019 ? "knative-eventing-channel."
                                  : "knative-messaging-kafka.")
              + draft.namespace_name + (draft.is_broker ? '-' : '.')
              + draft.name;
  auto features = find_config_map(operator_namespace, "config-kafka-features",
                                  draft.in.find);
  if (!features || draft.is_of_2019)
    return;
  std::string whose = draft.is_broker ? "brokers" : "channels";
  auto key = whose + ".topic.template";
  auto text = features->word({key, whose + "-topic-template"});
  if (text.empty())
    return;
  auto name = expand(text, draft);
  auto why = name ? problem_of_kafka_topic(*name)
                  : "can use only {{ .Namespace }}, {{ .Name }} and {{ .UID }}";
  if (name && why.empty())
    plan.name = *name;
  else if (!draft.in.origin) // A log that has its topic keeps it.
    draft.refuse(key + " in " + features->title + ' ' + why);
}

/// Reads what the object itself says, which wins over the ConfigMaps.
void read_kafka_options(topic_draft& draft) {
  auto& plan = draft.made.plan;
  auto partitions = std::max(
    {draft.count("numPartitions", partitions_max),
     draft.count("NumPartitions", partitions_max),
     static_cast<uint32_t>(std::min<uint64_t>(
       parse_number(annotation_of(draft.document, "eventd.dev/partitions"))
         .value_or(0),
       partitions_max))});
  auto replicas
    = std::max({draft.count("replicationFactor", kafka_replicas_max),
                draft.count("ReplicationFactor", kafka_replicas_max)});
  draft.made.names_partitions = partitions != 0;
  if (partitions != 0)
    plan.partitions = plan.partitions_min = partitions;
  if (replicas != 0)
    plan.replicas = replicas;
  if (draft.has_annotation("eventd.dev/retention-age"))
    plan.options.erase("retention.ms");
  if (draft.has_annotation("eventd.dev/retention-bytes"))
    plan.options.erase("retention.bytes");
  // A ConfigMap must not take away what the channel has kept so far.
  if (has_moved(draft.document))
    for (const auto* key :
         {"retention.ms", "retention.bytes", "cleanup.policy"})
      plan.options.erase(key);
  if (const auto* x = draft.option("retentionDuration")) {
    auto ms = parse_duration(x->is_string() ? x->get_string().subview() : "");
    if (ms)
      plan.retention_age_ms = *ms;
    else
      draft.refuse(draft.spec_path
                   + ".retentionDuration: " + ms.error().detail);
    draft.ignore_annotation("eventd.dev/retention-age",
                            "retentionDuration takes precedence");
  }
  plan.retention_events = 0;
  draft.ignore_annotation("eventd.dev/retention-events",
                          "Kafka limits a topic only by age and size");
}

void read_kafka_sink(topic_draft& draft) {
  const auto& spec = object_at(draft.document, "spec");
  auto& plan = draft.made.plan;
  plan.name = string_at(spec, "topic");
  plan.may_create
    = draft.option("numPartitions") || draft.option("replicationFactor");
  plan.access.servers = draft.take(checked_servers(
    array_at(spec, "bootstrapServers"), "spec.bootstrapServers"));
  log_in_to_kafka(draft, draft.namespace_name,
                  string_at(spec, "auth.secret.ref.name"));
}

} // namespace

std::string problem_of_kafka_topic(std::string_view name) {
  if (is_alnum_or(name, "._-", 249) && name != "." && name != "..")
    return {};
  return "must give the name of a topic: 1 to 249 letters, digits, '.', '_' "
         "and '-'";
}

std::string read_kafka_topic(topic_draft& draft) {
  std::string missing;
  if (draft.made.plan.is_sink) {
    read_kafka_sink(draft);
  } else {
    missing = read_maps(draft);
    name_topic(draft);
  }
  read_kafka_options(draft);
  return missing;
}

} // namespace eventd::actors::engines
