// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/quotas.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/base/text/quantity.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::actors {

namespace {

/// How often the stored bytes in a status are brought up to date. Each change
/// is an entry in the log.
constexpr uint64_t quota_status_s = 2;

/// Returns the kind that "count/brokers.eventing.knative.dev" or "secrets"
/// names, or null.
const resource_kind* kind_counted_by(std::string_view key) {
  constexpr std::string_view prefix = "count/";
  std::string name{key.starts_with(prefix) ? key.substr(prefix.size()) : key};
  auto is_core = name.find('.') == name.npos;
  if (name.find('/') != name.npos || (!is_core && !key.starts_with(prefix)))
    return nullptr;
  const auto* kind = kind_of_key(name + (is_core ? "./" : "/"));
  return kind && kind->is_namespaced && !kind->is_derived ? kind : nullptr;
}

std::optional<quota_limit> limit_in(const json::key_value_pair& x) {
  quota_limit made{x.key(), quantity_text(x.value()), 0,
                   kind_counted_by(x.key())};
  auto most = parse_quantity(made.text);
  if (!most
      || (!made.kind && made.key != storage_key && made.key != all_objects_key))
    return {};
  made.most = *most;
  return made;
}

/// Names the right key, if this one lacks only the group of a kind.
std::string advice_for_key(std::string_view key) {
  for (const auto* kind : kinds()) {
    auto right = "count/" + std::string{kind->plural};
    if (kind->is_namespaced && !kind->is_derived
        && (key == right || key == kind->plural))
      return " (write " + right.append(".").append(kind->group) + ')';
  }
  return {};
}

std::vector<quota_limit> limits_in(const stored_object& quota) {
  std::vector<quota_limit> made;
  if (auto document = parse_document(quota.document()))
    for (const auto& x : object_at(*document, "spec.hard"))
      if (auto limit = limit_in(x))
        made.push_back(std::move(*limit));
  std::ranges::sort(made, {}, &quota_limit::key);
  return made;
}

bool counts_towards(const quota_limit& x, const resource_kind* kind) {
  return x.kind == kind
         || (x.key == all_objects_key && kind != &resource_quota_kind
             && !(kind && kind->is_derived));
}

/// No quota counts these keys, because any bind makes them, also a reader's.
std::set<std::string> built_in_channels(std::string_view space) {
  std::set<std::string> keys;
  for (const auto* name :
       {"amq.direct", "amq.fanout", "amq.topic", "amq.headers", "amq.match"})
    keys.insert(channel_kind.key(space, object_name_for(name)));
  return keys;
}

uint64_t use_of(const controller_core& core, const quota_limit& x,
                std::string_view space) {
  if (x.key == storage_key)
    return core.wiring.stats->storage.used(space);
  auto count = core.table.count(x.kind, space);
  for (const auto* kind : kinds())
    if (!x.kind && (kind == &event_kind || !counts_towards(x, kind)))
      count -= core.table.count(kind, space);
  // Readers must not use up the quota of those who write.
  if (auto taps = core.taps.find(space);
      taps != core.taps.end() && counts_towards(x, &queue_kind))
    count -= std::min({count, taps->second, limits::taps_max});
  if (counts_towards(x, &channel_kind))
    for (const auto& key : built_in_channels(space))
      count -= core.table.find(key) ? 1 : 0;
  return count;
}

std::vector<object_ptr> quotas_in(const object_table& table,
                                  std::string_view space) {
  if (space.empty())
    return {};
  return table.list({&resource_quota_kind, std::string{space}, ""});
}

} // namespace

std::vector<std::string> quota_warnings(const json::object& quota) {
  constexpr size_t keys_bytes_max = 500; // A warning is a header.
  std::string keys;
  std::vector<std::string> made;
  for (const auto& x : object_at(quota, "spec.hard")) {
    auto limit = limit_in(x);
    if (!limit)
      keys += (keys.empty() ? "" : ", ") + std::string{x.key()}
              + advice_for_key(x.key());
    // kubectl sends 2000m as 2.
    else if (limit->key == storage_key
             && (limit->text.ends_with('m')
                 || (limit->most > 0 && limit->most < 1'000)))
      made.push_back("spec.hard: " + limit->key + '=' + limit->text
                     + " is only " + std::to_string(limit->most)
                     + " byte(s); for megabytes, write M and not m");
  }
  if (keys.size() > keys_bytes_max)
    keys = keys.substr(0, keys_bytes_max) + "...";
  if (!keys.empty())
    made.push_back("spec.hard: these have no effect: " + keys
                   + "; eventd limits " + storage_key + ", " + all_objects_key
                   + " and count/RESOURCE.GROUP of its own kinds");
  return made;
}

json::object quota_status(const controller_core& core,
                          const json::object& quota) {
  json::object hard;
  json::object used;
  for (const auto& x : object_at(quota, "spec.hard")) {
    auto limit = limit_in(x);
    if (!limit) // kubectl would show "0 used" for any key of status.hard.
      continue;
    auto now = use_of(core, *limit, string_at(quota, "metadata.namespace"));
    hard[x.key()] = quantity_text(x.value());
    used[x.key()]
      = x.key() == storage_key ? quantity_of(now) : std::to_string(now);
  }
  return {{"hard", std::move(hard)}, {"used", std::move(used)}};
}

result<void> check_quotas(const controller_core& core, const std::string& key,
                          const std::set<std::string>& pending) {
  const stored_object wanted{key, kind_of_key(key), nullptr};
  auto space = wanted.namespace_name();
  if (wanted.kind == &channel_kind && built_in_channels(space).contains(key))
    return {};
  auto use_soon = [&](const quota_limit& x) {
    // The Events that eventd records must not keep other objects out.
    auto is_event = !x.kind && wanted.kind == &event_kind;
    return use_of(core, x, space)
           + (is_event ? core.table.count(&event_kind, space) : 0)
           + std::ranges::count_if(pending, [&](const std::string& other) {
               return stored_object{other, nullptr, nullptr}.namespace_name()
                        == space
                      && counts_towards(x, kind_of_key(other))
                      && !core.table.find(other);
             });
  };
  for (const auto& quota : quotas_in(core.table, space))
    for (const auto& x : limits_in(*quota)) {
      if (!counts_towards(x, wanted.kind) || use_soon(x) < x.most)
        continue;
      auto resource = key.substr(0, key.find('/'));
      if (resource.ends_with('.'))
        resource.pop_back();
      return failure{
        ec::forbidden,
        resource + " \"" + std::string{wanted.name()}
          + "\" is forbidden: exceeded quota: " + std::string{quota->name()}
          + ", requested: " + x.key + "=1, used: " + x.key + '='
          + std::to_string(use_soon(x)) + ", limited: " + x.key + '=' + x.text};
    }
  return {};
}

void quota_follower::changed(const stored_object& x, const table_row& before) {
  std::string space{x.namespace_name()};
  if (x.kind == &resource_quota_kind)
    read(space);
  auto found = limits_.find(space);
  if (core_.leader && found != limits_.end()
      && (!before.object || !core_.table.find(x.key)))
    for (const auto& [name, limits] : found->second)
      core_.leader->mark(resource_quota_kind.key(space, name));
}

void quota_follower::read(const std::string& space) {
  limits_.erase(space);
  std::optional<storage_limit> lowest;
  for (const auto& quota : quotas_in(core_.table, space)) {
    std::string name{quota->name()};
    for (const auto& x : limits_[space][name] = limits_in(*quota))
      if (x.key == storage_key && (!lowest || x.most < lowest->bytes))
        lowest = storage_limit{name, x.most};
  }
  core_.wiring.stats->storage.limit(space, std::move(lowest));
}

void quota_follower::tick() {
  auto is_due = ++seconds_ % quota_status_s == 0 && core_.leader;
  object_stats::counts made{core_.table.kind_counts(), {}};
  for (const auto& [key, x] : core_.table.engines())
    made.engines.push_back(x);
  for (const auto& [space, quotas] : limits_)
    for (const auto& [name, limits] : quotas) {
      auto whole = std::string{space}.append("/").append(name);
      for (const auto& x : limits)
        made.quotas.push_back({whole, x.key, x.most, use_of(core_, x, space)});
      if (is_due) // The reconciler writes only a status that has changed.
        core_.leader->mark(resource_quota_kind.key(space, name));
    }
  core_.wiring.stats->objects.set(std::move(made));
}

} // namespace eventd::actors
