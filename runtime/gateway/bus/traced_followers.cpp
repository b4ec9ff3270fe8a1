// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/traced_followers.hpp"

#include <algorithm>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Returns the spec of a Replay, if one of `all` owns it and it has the event.
std::optional<actors::subscription_spec>
replay_with(const found_event& at, const actors::stored_object& replay,
            const std::vector<traced_follower>& all) {
  auto document = actors::parse_document(replay.document()).value();
  auto range = actors::ranges_of(document)[at.partition];
  auto offset = at.event.first_offset;
  if (range.epoch != at.epoch || offset < range.from || offset >= range.end)
    return {};
  auto uid = actors::string_at(actors::controller_of(document), "uid");
  auto owner = std::ranges::find_if(
    all, [uid](const auto& x) { return x.spec.uid == uid; });
  if (owner == all.end())
    return {};
  auto manifest = actors::manifest_of_replay(
    document, actors::parse_document(owner->object->document()).value());
  return manifest ? std::optional{manifest->spec} : std::nullopt;
}

} // namespace

task<result<follower_lists>> followers_in(bus& on, std::string space,
                                          std::string only_name) {
  auto quoted = '"' + only_name + '"';
  follower_lists all;
  for (const auto* kind : actors::kinds()) {
    if (kind->role != actors::kind_role::subscription || kind->is_derived)
      continue;
    actors::object_query query{kind, space, ""};
    EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
    for (const auto& object : found.objects) {
      if (!only_name.empty() && !object->document().contains(quoted))
        continue;
      // Yields, so that thousands of objects do not hold up other clients.
      co_await net::post(co_await net::this_coro::executor, use_task);
      auto document = actors::parse_document(object->document());
      if (!document)
        continue;
      if (auto manifest = kind->read_subscription(*document)) {
        auto& list = all[space + '/' + manifest->spec.channel];
        list.push_back({object, std::move(manifest->spec)});
      }
    }
  }
  co_return all;
}

task<result<std::vector<traced_follower>>>
followers_of(bus& on, const std::string& log) {
  auto named = actors::named_by(actors::kind_role::log, log);
  EVENTD_CO_ASSIGN(auto all,
                   co_await followers_in(on, std::string{named.namespace_name},
                                         std::string{named.name}));
  co_return std::move(all[log]);
}

task<result<void>> add_replays(bus& on, std::vector<traced_follower>& all,
                               const found_event& at) {
  actors::object_query query{&actors::replay_kind,
                             at.log.substr(0, at.log.find('/')), ""};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  for (const auto& replay : found.objects) {
    co_await net::post(co_await net::this_coro::executor, use_task);
    if (auto spec = replay_with(at, *replay, all))
      all.push_back({replay, std::move(*spec)});
  }
  co_return result<void>{};
}

} // namespace eventd::runtime
