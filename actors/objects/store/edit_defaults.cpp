// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_defaults.hpp"

#include <algorithm>
#include <array>

#include "actors/base/object/patch/json_patch.hpp"
#include "actors/base/text/parsing.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/warnings.hpp"
#include "actors/objects/store/object_table.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace defaulting {

/// A field that can get a default: `key` in the object at `parent`.
struct place {
  std::string_view parent;
  std::string_view key;
};

constexpr std::string_view annotations = "metadata.annotations";
constexpr place broker_class{annotations, "eventing.knative.dev/broker.class"};
constexpr place config{"spec", "config"};
constexpr place delivery{"spec", "delivery"};
constexpr place channel_template{"spec", "channelTemplate"};
/// These can differ from Knative's own defaults. `record` lists the keys of
/// those that do, because nothing else tells them from what the user has set.
constexpr std::array recorded{broker_class, config, delivery, channel_template};
constexpr place record{annotations, "defaults.eventd.dev/filled"};

struct setting {
  place at;
  json::value value;
};
using settings = std::vector<setting>;

constexpr std::string_view home = "knative-eventing";
struct map_entry {
  std::string_view name;
  std::string_view key;
};
constexpr map_entry of_brokers{"config-br-defaults", "default-br-config"};
constexpr map_entry of_channels{"default-ch-webhook", "default-ch-config"};
/// The entry is parsed for each new object. A longer one has no effect.
constexpr size_t entry_bytes_max = size_t{32} << 10;

const json::value* find(const json::object& document, place at) {
  const auto* x = object_at(document, at.parent).if_contains(at.key);
  return x && !x->is_null() && *x != "" ? x : nullptr;
}

/// Does nothing if a parent is not an object: admission then refuses it.
void put(json::object& document, place at, json::value value) {
  auto* parent = &document;
  for (auto name : split_at(at.parent, ".")) {
    auto& x = (*parent)[name];
    parent = x.is_null() ? &x.emplace_object() : x.if_object();
    if (!parent)
      return;
  }
  (*parent)[at.key] = std::move(value);
}

bool is_recorded(const json::object& document, place at) {
  auto text = annotation_of(document, record.key);
  return std::ranges::count(split_at(text, ","), at.key) > 0;
}

void add_to_record(std::string& text, place at) {
  text.append(text.empty() ? "" : ",").append(at.key);
}

/// Returns Knative's own defaults. None of them changes what eventd does.
settings built_in(const resource_kind& kind, const json::object& document) {
  settings made;
  if (&kind == &channel_kind || (kind.read_flow && !kind.read_workload))
    made.push_back({channel_template, plain_template()});
  if (&kind == &channel_kind || &kind == &in_memory_channel_kind
      || &kind == &kafka_channel_kind)
    made.push_back({{annotations, "messaging.knative.dev/subscribable"}, "v1"});
  if (&kind == &broker_kind)
    made.push_back({broker_class, "MTChannelBasedBroker"});
  auto broker = string_at(document, "spec.broker");
  if (&kind == &trigger_kind) {
    made.push_back({{"spec", "filter"}, json::object{}});
    if (is_label(broker))
      made.push_back({{"metadata.labels", "eventing.knative.dev/broker"},
                      json::string{broker}});
  }
  // Not its serviceAccountName: to name the account default rules out the
  // credentials that eventd is configured with.
  if (&kind == &api_server_source_kind)
    made.push_back({{"spec", "mode"}, "Reference"});
  if (&kind == &kafka_source_kind) {
    made.push_back({{"spec", "consumers"}, 1});
    made.push_back({{"spec", "initialOffset"}, "latest"});
  }
  return made;
}

/// Returns `clusterDefault` and `namespaceDefaults` of a ConfigMap.
result<json::object> read_entry(const json::object& map, map_entry entry,
                                const default_source& from) {
  const auto* text = find(map, {"data", entry.key});
  if (!text || !text->is_string())
    return json::object{};
  auto path = "data." + std::string{entry.key};
  if (text->get_string().size() > entry_bytes_max)
    return invalid_field(path, "may have at most 32 KiB");
  auto made = from.parse_yaml(text->get_string());
  if (!made)
    return invalid_field(path, made.error().detail);
  if (made->is_null())
    return json::object{};
  std::optional<failure> problem;
  auto all = strict_reader::open(*made, path, problem);
  all.object("clusterDefault");
  auto spaces = all.object("namespaceDefaults");
  all.done();
  if (!problem)
    for (const auto& x : object_at(made->get_object(), "namespaceDefaults"))
      spaces.object(x.key());
  if (problem)
    return *problem;
  return std::move(made->get_object());
}

/// Returns the defaults for a namespace, and then those for the cluster.
std::array<json::object, 2> scopes_of(const json::object& all,
                                      std::string_view space) {
  return {object_at(object_at(all, "namespaceDefaults"), space),
          object_at(all, "clusterDefault")};
}

settings for_broker(const json::object& all, const json::object& broker) {
  auto scopes = scopes_of(all, string_at(broker, "metadata.namespace"));
  auto name = annotation_of(broker, broker_class.key);
  for (const auto& x : scopes)
    if (name.empty())
      name = string_at(x, "brokerClass");
  if (name.empty())
    name = "MTChannelBasedBroker";
  settings made{{broker_class, json::string{name}}};
  for (const auto& scope : scopes) {
    const auto* own = object_at(scope, "brokerClasses").if_contains(name);
    auto its_class = string_at(scope, "brokerClass");
    if (!own && &scope != &scopes.back() && !its_class.empty()
        && its_class != name)
      continue;
    const auto& chosen = own && own->is_object() ? own->get_object() : scope;
    json::object reference;
    for (const auto* key : {"apiVersion", "kind", "name", "namespace"})
      if (const auto* x = chosen.if_contains(key))
        reference[key] = *x;
    if (!reference.empty())
      made.push_back({config, std::move(reference)});
    if (const auto* x = chosen.if_contains("delivery"); x && !says_nothing(*x))
      made.push_back({delivery, *x});
    if (made.size() > 1)
      break;
  }
  return made;
}

/// A default never makes a Channel lose its events in a restart.
bool is_in_memory(const json::object& pattern) {
  return ascii::iequals(string_at(pattern, "spec.stream.config.storage"),
                        "memory");
}

settings for_channel(const resource_kind& kind, const json::object& all,
                     const json::object& given) {
  auto pattern = object_at(given, "spec.channelTemplate");
  for (auto& x : scopes_of(all, string_at(given, "metadata.namespace")))
    if (pattern.empty()
        && annotation_of(given, "eventd.dev/durability") != "memory") {
      pattern = std::move(x);
      if (is_in_memory(pattern))
        put(pattern, {"spec.stream.config", "storage"}, "File");
    }
  settings made;
  // In Knative, the channel that is made from the template has these options.
  if (const auto* x = find(pattern, delivery);
      x && !says_nothing(*x) && &kind == &channel_kind)
    made.push_back({delivery, *x});
  if (!pattern.empty())
    made.push_back({channel_template, std::move(pattern)});
  return made;
}

/// Returns what the object lacks of the operator's defaults, with their record.
json::object configured(const resource_kind& kind, const json::object& all,
                        const json::object& given) {
  auto own = built_in(kind, given);
  json::object made;
  auto keys = annotation_of(given, record.key);
  for (auto& x : &kind == &broker_kind ? for_broker(all, given)
                                       : for_channel(kind, all, given)) {
    auto is_same = [&](const setting& y) { return y.value == x.value; };
    if (find(given, x.at) || std::ranges::any_of(own, is_same))
      continue;
    put(made, x.at, std::move(x.value));
    add_to_record(keys, x.at);
  }
  if (!made.empty())
    put(made, record, json::string{keys});
  return made;
}

/// Returns the object with these fields, if it is valid then.
result<json::object> with_fields(const resource_kind& kind,
                                 const json::object& given,
                                 const json::object& fields) {
  json::value made = given;
  apply_merge_patch(made, fields);
  EVENTD_TRY(admit(kind, made.get_object(), nullptr));
  return std::move(made.get_object());
}

json::object stored_map(const object_table& table, map_entry entry) {
  const auto* row = table.find_live(config_map_kind.key(home, entry.name));
  auto made = parse_document(row ? row->object->document() : "{}");
  return made ? std::move(*made) : json::object{};
}

json::object fill_configured(const resource_kind& kind, json::object& given,
                             const default_source& from,
                             std::vector<std::string>& warnings) {
  auto entry = &kind == &broker_kind ? of_brokers : of_channels;
  auto give_up = [&](const failure& why) {
    warnings.push_back("it gets no defaults from the ConfigMap "
                       + std::string{home} + '/' + std::string{entry.name}
                       + ": " + why.detail);
  };
  auto all = read_entry(stored_map(from.table, entry), entry, from);
  if (!all)
    give_up(all.error());
  auto fields = configured(kind, all ? *all : json::object{}, given);
  if (fields.empty() || !admit(kind, given, nullptr))
    return {};
  auto made = with_fields(kind, given, fields);
  if (!made) {
    // The user's own template gets its warning from the kind.
    if (&kind == &broker_kind || !find(given, channel_template))
      give_up(made.error());
    return {};
  }
  given = std::move(*made);
  return fields;
}

/// Tries the defaults on an object in this namespace.
std::string problem_in(const resource_kind& kind, const json::object& all,
                       std::string_view space) {
  json::object sample{{"apiVersion", kind.api_version()},
                      {"kind", kind.name},
                      {"metadata", {{"name", "a"}, {"namespace", space}}}};
  auto made = with_fields(kind, sample, configured(kind, all, sample));
  return made ? "" : made.error().detail;
}

} // namespace defaulting

} // namespace

json::object fill_defaults(const resource_kind& kind, json::object& given,
                           const default_source& from,
                           std::vector<std::string>& warnings) {
  json::object filled;
  if (&kind == &broker_kind || &kind == &channel_kind
      || (kind.read_flow && !kind.read_workload))
    filled = defaulting::fill_configured(kind, given, from, warnings);
  for (const auto& [at, value] : defaulting::built_in(kind, given))
    if (!defaulting::find(given, at))
      for (auto* x : {&given, &filled})
        defaulting::put(*x, at, value);
  return filled;
}

void keep_defaults(const resource_kind& kind, json::object& given,
                   const json::object& old) {
  using defaulting::find;
  using defaulting::put;
  // Returns the old value, unless the user has given another one.
  auto unchanged = [&](defaulting::place at) {
    const auto* was = find(old, at);
    const auto* is = find(given, at);
    return was && (!is || *is == *was) ? was : nullptr;
  };
  std::string keys;
  for (auto at : defaulting::recorded)
    if (const auto* x = unchanged(at); x && defaulting::is_recorded(old, at)) {
      put(given, at, *x);
      defaulting::add_to_record(keys, at);
    }
  if (!keys.empty())
    put(given, defaulting::record, json::string{keys});
  else if (find(given, defaulting::record))
    given["metadata"].get_object()["annotations"].get_object().erase(
      defaulting::record.key);
  for (const auto& [at, value] : defaulting::built_in(kind, old))
    if (const auto* x = unchanged(at); x && *x == value)
      put(given, at, value);
}

std::vector<std::string> check_defaults(const json::object& config_map,
                                        const default_source& from) {
  auto name = string_at(config_map, "metadata.name");
  auto is_of_brokers = name == defaulting::of_brokers.name;
  auto entry = is_of_brokers ? defaulting::of_brokers : defaulting::of_channels;
  if (name != entry.name)
    return {};
  std::string none = "this ConfigMap has no effect";
  if (string_at(config_map, "metadata.namespace") != defaulting::home)
    return {none + " outside the namespace " + std::string{defaulting::home}};
  auto all = defaulting::read_entry(config_map, entry, from);
  if (!all)
    return {none + ": " + all.error().detail};
  if (all->empty())
    return {none + ": data." + std::string{entry.key} + " is missing or empty"};
  std::vector<std::string> made;
  auto check = [&](const std::string& path, const json::value& scope,
                   std::string_view space) {
    if (!scope.is_object())
      return;
    const auto& kind = is_of_brokers ? broker_kind : channel_kind;
    if (auto why = defaulting::problem_in(kind, *all, space); !why.empty())
      made.push_back(path + " has no effect: " + why);
    if (defaulting::is_in_memory(scope.get_object()))
      made.push_back(path + ": storage has no effect: Channels stay on disk");
    if (is_true_at(scope.get_object(), "disallowDifferentNamespaceConfig"))
      made.push_back(path + ".disallowDifferentNamespaceConfig has no effect");
  };
  // Nobody gives defaults to a namespace of this name.
  check("clusterDefault", (*all)["clusterDefault"], "any-namespace");
  for (const auto& x : object_at(*all, "namespaceDefaults"))
    check(path_to("namespaceDefaults", x.key()), x.value(), x.key());
  return made;
}

} // namespace eventd::actors
