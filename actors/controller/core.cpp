// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/core.hpp"

#include <algorithm>

namespace eventd::actors {

target_finder controller_core::finder() const {
  return [this](const reference& to) {
    const auto* row = table.find_live(to);
    if (!row)
      return address_of(to, nullptr, wiring.services);
    auto document = parse_document(row->object->document());
    return address_of(to, document ? &*document : nullptr, wiring.services);
  };
}

bool controller_core::has_sources() const {
  const auto& rows = table.rows();
  return std::ranges::any_of(kinds(), [&rows](const resource_kind* kind) {
    auto prefix = kind->key_prefix();
    auto first = rows.lower_bound(prefix);
    return kind->role == kind_role::source && first != rows.end()
           && first->first.starts_with(prefix);
  });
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
  for (auto node : wiring.members.that_speak(sources_protocol, 0))
    nodes.insert(node);
  return nodes;
}

result<resolved_subscription> resolve(const controller_core& core,
                                      const resource_kind& kind,
                                      const json::object& document) {
  auto manifest = kind.read_subscription(document);
  if (!manifest)
    return manifest.error();
  const auto& to = manifest->channel;
  const auto* its_kind = kind_of_manifest(to.api_version, to.kind);
  auto known = its_kind && its_kind->role == kind_role::log;
  auto exists = known && core.table.find_live(to);
  const auto* log
    = exists ? core.table.find_log(to.namespace_name, to.run_name()) : nullptr;
  auto made = resolve(*manifest, log ? &log->delivery : nullptr, core.finder());
  made.channel_known = known;
  made.channel_exists = log != nullptr;
  return made;
}

} // namespace eventd::actors
