// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/base/text/parsing.hpp"
#include "actors/kind/core/core.hpp"

namespace eventd::actors {

namespace {

namespace config_map_parts {

constexpr object_schema whole({
  {"data", &schemas::text_map,
   "The entries, as strings. A key may have letters, digits, '-', '_' and '.'.",
   2},
  {"binaryData", &schemas::bytes_map,
   "Entries with binary values, in base64. A key cannot also be in data.", 3},
  {"immutable", &schemas::boolean,
   "If true, the entries cannot be changed, and this field cannot be unset.",
   4},
});

constexpr auto short_names = std::to_array<std::string_view>({"cm"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"Data", "data", "Number of entries.", false, false, count_entries},
  age_column,
});

/// The settings of Knative's own programs.
/// actors/objects/store/edit_defaults.hpp reads the two that are not here.
constexpr auto of_knative = std::to_array<std::string_view>(
  {"config-autoscaler", "config-br-default-channel", "config-defaults",
   "config-deployment", "config-domain", "config-features", "config-gc",
   "config-imc-event-dispatcher", "config-kreference-mapping",
   "config-leader-election", "config-logging", "config-network",
   "config-observability", "config-ping-defaults", "config-sugar",
   "config-tracing", "config-namespaced-broker-resources",
   "kafka-config-logging"});

} // namespace config_map_parts

/// Whether the key is a valid file name, as Kubernetes requires.
bool is_entry_name(std::string_view x) {
  return is_alnum_or(x, "-_.", 253) && x != "." && !x.starts_with("..");
}

std::vector<std::string> warn_of_kafka_features(const json::object& document) {
  std::vector<std::string> made;
  for (const auto& x : object_at(document, "data")) {
    std::string key{x.key()};
    std::ranges::replace(key, '-', '.');
    if (key != "brokers.topic.template" && key != "channels.topic.template"
        && key != "_example" && x.value() != "disabled")
      made.push_back(
        std::string{x.key()}
        + " has no effect: eventd reads only the templates for topics");
  }
  return made;
}

std::vector<std::string> warn_of_config_map(const json::object& document) {
  auto space = string_at(document, "metadata.namespace");
  auto name = string_at(document, "metadata.name");
  if (space == "knative-eventing" && name == "config-kafka-features")
    return warn_of_kafka_features(document);
  // A Broker may name any ConfigMap that has servers or defaults for topics.
  auto is_for_kafka
    = name.starts_with("config-kafka")
      && std::ranges::none_of(object_at(document, "data"), [](const auto& x) {
           return x.key().starts_with("bootstrap")
                  || x.key().starts_with("default.topic.");
         });
  if ((space != "knative-eventing" && space != "knative-serving"
       && space != "knative-sources")
      || (std::ranges::count(config_map_parts::of_knative, name) == 0
          && !is_for_kafka))
    return {};
  return {"this ConfigMap has no effect: eventd does not read "
          + std::string{name}};
}

result<void> admit_config_map(const json::object& given,
                              const json::object* current) {
  for (const auto& [key, value] : object_at(given, "binaryData"))
    if (object_at(given, "data").contains(key))
      return invalid_field(path_to("binaryData", key),
                           "the same key is also in data");
  return admit_entries(given, current, {"data", "binaryData"});
}

} // namespace

result<void> admit_entries(const json::object& given,
                           const json::object* current,
                           std::initializer_list<std::string_view> fields) {
  auto is_fixed = current && is_true_at(*current, "immutable");
  for (auto field : fields) {
    for (const auto& [key, value] : object_at(given, field))
      if (!is_entry_name(key))
        return invalid_field(path_to(std::string{field}, key),
                             "the name must be letters, digits, '-', '_' or "
                             "'.', and at most 253 characters long");
    if (is_fixed && object_at(given, field) != object_at(*current, field))
      return failure{ec::immutable_field,
                     std::string{field}
                       + ": cannot be changed, because immutable is set",
                     std::string{field}};
  }
  if (is_fixed && !is_true_at(given, "immutable"))
    return failure{ec::immutable_field,
                   "immutable: cannot be unset; delete the object and create "
                   "it again",
                   "immutable"};
  return {};
}

std::string count_entries(const json::object& document) {
  return std::to_string(object_at(document, "data").size()
                        + object_at(document, "binaryData").size());
}

const resource_kind config_map_kind{
  .group = "",
  .version = "v1",
  .name = "ConfigMap",
  .plural = "configmaps",
  .about
  = "Holds configuration as keys and values, which other objects can refer to.",
  .short_names = config_map_parts::short_names,
  .fields = &config_map_parts::whole,
  .columns = config_map_parts::columns,
  .admit = admit_config_map,
  .warn = warn_of_config_map,
};

} // namespace eventd::actors
