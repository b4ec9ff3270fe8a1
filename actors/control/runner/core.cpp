// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/core.hpp"

#include "actors/base/object/metadata.hpp"
#include "actors/control/runner/runner.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Returns what a user of another namespace may learn about an object: no name
/// of a Secret, no condition, and no URL that may itself be a secret.
resolution told_to_stranger(const reference& to, resolution found) {
  const auto* kind = kind_of_manifest(to.api_version, to.kind);
  auto name = to.kind + ' ' + to.namespace_name + '/' + to.name;
  if (!kind)
    return found;
  if (!found.ok())
    return {{},
            "AddressUnknown",
            name + " does not exist, or has no address; look at its status"};
  auto end_of_host = found.uri.find_first_of("/?", found.uri.find("//") + 2);
  if (kind->address == service_address && end_of_host != found.uri.npos
      && found.uri.substr(end_of_host) != "/")
    return {{},
            "RefNotSupported",
            "the URL of " + name
              + " has a path or query, which other namespaces may not learn; "
                "use a uri"};
  return found;
}

} // namespace

target_finder controller_core::finder(const json::object& referrer) const {
  std::string own{string_at(referrer, "metadata.namespace")};
  return [this, own](const reference& to) {
    auto document = document_in(table.find_live(to));
    auto found
      = address_of(to, document ? &*document : nullptr, wiring.services);
    if (wiring.checks_callers && to.namespace_name != own)
      return told_to_stranger(to, std::move(found));
    return found;
  };
}

void controller_core::index_by_shard(const stored_object& x,
                                     const table_row& before) {
  auto has_home = x.kind->role == kind_role::source
                  || x.kind->role == kind_role::group || x.kind->read_workload;
  auto shards_of = [&](const table_row& row) {
    if (row.log)
      return place_of(*row.log).shards;
    return has_home ? std::set<shard_id>{home_of(x)} : std::set<shard_id>{};
  };
  for (auto shard : shards_of(before))
    keys_by_shard[shard].erase(x.key);
  if (const auto* row = table.find(x.key))
    for (auto shard : shards_of(*row))
      keys_by_shard[shard].insert(x.key);
}

runner* controller_core::runner_of(const resource_kind& kind) const {
  auto found = std::find_if(runners.rbegin(), runners.rend(),
                            [&](const auto* x) { return x->runs(&kind); });
  return found == runners.rend() ? nullptr : *found;
}

std::vector<std::string> controller_core::users_of(const stored_object& x,
                                                   std::string_view prefix,
                                                   size_t most) const {
  if (!x.kind || x.kind->role != kind_role::log)
    return table.users_of(x.key, prefix, most);
  std::vector<std::string> found;
  for (const auto& log :
       keys_of(kind_role::log, x.namespace_name(), x.kind->run_name(x.name())))
    for (auto& key : table.users_of(log, prefix, most))
      found.push_back(std::move(key));
  return found;
}

shard_id controller_core::home_of(std::string_view namespace_name,
                                  std::string_view name) const {
  return shard_id{
    stable_hash(std::string{namespace_name} + '/' + std::string{name})
    % replicas.size()};
}

placement controller_core::place_of(const log_part& log) const {
  placement made;
  for (const auto& x : log.partitions(replicas.size()))
    made.shards.insert(x.shard);
  return made;
}

std::set<uint64_t> controller_core::leaders() const {
  std::set<uint64_t> nodes{wiring.map->self()};
  for (uint32_t i = 0; i < wiring.map->shards(); ++i)
    nodes.insert(wiring.map->owner(shard_id{i}));
  nodes.erase(0);
  return nodes;
}

std::set<uint64_t> controller_core::reachable() const {
  std::set<uint64_t> nodes{wiring.map->self()};
  for (auto node : wiring.members.that_speak(feature::sources, 0))
    nodes.insert(node);
  return nodes;
}

void controller_core::after_supervisor(std::function<void()> then) const {
  self
    ->request(caf::actor_cast<caf::actor>(wiring.supervisor), caf::infinite,
              atom::await_v, std::string{})
    .then([then = std::move(then)](bool) { then(); },
          [](const caf::error&) {}); // The node ends with its SUPERVISOR.
}

term_task<> controller_core::propose(shard_id shard,
                                     const storage::command& what) const {
  if (shard.value >= replicas.size())
    co_return failure{ec::internal,
                      "this node has no shard " + std::to_string(shard.value)};
  // Shard 0 is written only here, so that a deposed leader writes nothing.
  auto to = shard == shard_id{0}
              ? caf::actor_cast<replica_actor>(wiring.shards[0])
              : replicas[shard.value];
  auto bytes = std::make_shared<const std::string>(storage::encode(what));
  auto done = co_await request<proposed>(to, caf::infinite, atom::propose_v,
                                         shared_bytes{std::move(bytes)});
  co_return without_value(done);
}

result<json::object> document_in(const table_row* row) {
  if (!row)
    return failure{ec::not_found};
  return parse_document(row->object->document());
}

std::string uid_in(const stored_object& x) {
  auto document = parse_document(x.document());
  return std::string{document ? string_at(*document, "metadata.uid") : ""};
}

} // namespace eventd::actors
