// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/control/controller/controller.hpp"
#include "storage/state/command.hpp"
#include "tests/actors/kind/manifests.hpp"
#include "tests/fixtures/actor_fixture.hpp"

/// A log and a SUPERVISOR that are told what to do.
namespace eventd::tests {

/// What the log has and what runs; outlives the actors, as a disk would.
struct stored_resource {
  std::string key;
  std::string document;
  raft_index index;
};

struct resource_world {
  uint64_t index = 0;
  uint64_t channel_ids_end = 1;
  std::map<std::string, stored_resource> resources;
  std::vector<actors::shard_watcher_actor> watchers; ///< Of shard 0.
  std::map<uint64_t, std::string> open_in_shard; ///< Channel id to "ns/name".

  std::map<uint64_t, actors::channel_info> running;
  std::map<std::string, actors::subscription_spec> followed; ///< By uid.
  std::vector<actors::subscription_status> reports;
  actors::channel_settings last_settings;
  bool reports_ready = true; ///< Each followed subscription is ready at once.

  bool confirms
    = true; ///< False: SUPERVISOR runs nothing that it is asked for.
  std::map<std::string, std::string> cursors; ///< By name.

  std::vector<std::string> steps; ///< What was done, in order.
  std::vector<std::string> notes; ///< Lines for the operator.
  std::deque<failure> refusals;   ///< Of the next proposals; `none`: grant.
  std::deque<failure> supervisor_refusals; ///< Of the next opens and follows.
  bool store_refused = false; ///< A refused proposal reaches the log anyway.
  bool answers = true;        ///< False: whoever asks the log waits for ever.
  bool leads = true;          ///< False: another node leads, as the log finds.

  size_t count(const std::string& step) const {
    return static_cast<size_t>(
      std::count_if(steps.begin(), steps.end(),
                    [&](const std::string& x) { return x.starts_with(step); }));
  }
};
using world_ptr = std::shared_ptr<resource_world>;

/// Applies a command as a shard would.
struct world_applier {
  resource_world& world;
  uint64_t shard;

  void operator()(const storage::put_resource& x) {
    world.steps.push_back("put " + x.key);
    world.channel_ids_end = std::max(world.channel_ids_end, x.channel_ids_end);
    world.resources[x.key] = {x.key, x.document, raft_index{world.index}};
  }
  void operator()(const storage::remove_resource& x) {
    world.steps.push_back("remove " + x.key);
    world.resources.erase(x.key);
  }
  void operator()(const storage::open_channel& x) {
    world.steps.push_back("open " + std::to_string(x.id.value) + " in "
                          + std::to_string(shard));
    world.open_in_shard[x.id.value] = x.namespace_name + '/' + x.name;
  }
  void operator()(const storage::close_channel& x) {
    world.steps.push_back("close " + std::to_string(x.id.value) + " in "
                          + std::to_string(shard));
    world.open_in_shard.erase(x.id.value);
  }
  void operator()(const storage::put_cursors& x) {
    for (auto& row : x.rows)
      world.steps.push_back("cursor " + row.subscription_uid + " '" + row.cursor
                            + "'");
  }
  void operator()(const storage::trim_channel&) {}
  void operator()(const storage::erase_events&) {}
  void operator()(const storage::schedule_events&) {}
  void operator()(const storage::unschedule_events&) {}
};

inline std::optional<failure> take(std::deque<failure>& refusals) {
  if (refusals.empty())
    return {};
  auto first = refusals.front();
  refusals.pop_front();
  if (first == ec::none)
    return {};
  return first;
}

/// Tells the watchers what a key is now, as a REPLICA does before it answers.
inline void tell(caf::event_based_actor* self, const resource_world& world,
                 const std::string& key) {
  auto found = world.resources.find(key);
  auto gone = found == world.resources.end();
  for (const auto& x : world.watchers)
    self->send(x, actors::atom::changed_v, key,
               gone ? actors::shared_bytes{}
                    : actors::shared_bytes{std::make_shared<const std::string>(
                      found->second.document)},
               gone ? raft_index{world.index} : found->second.index);
}

inline caf::behavior fake_shard(caf::event_based_actor* self, world_ptr world,
                                uint64_t shard) {
  using namespace actors;
  return {
    [self, world, shard](atom::propose,
                         const shared_bytes& bytes) -> caf::result<proposed> {
      if (!world->answers)
        return self->make_response_promise<proposed>();
      auto refused = take(world->refusals);
      if (!refused || world->store_refused) {
        ++world->index;
        auto what = storage::decode_command(*bytes.data);
        REQUIRE(what.has_value());
        std::visit(world_applier{*world, shard}, *what);
        if (auto* put = std::get_if<storage::put_resource>(&*what))
          tell(self, *world, put->key);
        if (auto* gone = std::get_if<storage::remove_resource>(&*what))
          tell(self, *world, gone->key);
      }
      if (refused)
        return to_caf(*refused);
      return proposed{raft_index{world->index}, log_time{1}};
    },
    [self, world, shard](atom::watch, const shard_watcher_actor& watcher) {
      if (shard == 0) {
        world->watchers = {watcher};
        self->send(watcher, atom::reload_v);
        for (const auto& [key, x] : world->resources)
          tell(self, *world, key);
        self->send(watcher, atom::reload_v);
      }
      self->send(watcher, atom::lead_v, shard_id{shard}, uint64_t{1});
    },
    [](atom::cursor, const std::vector<std::string>& uids) {
      return std::vector<std::string>(uids.size());
    },
    [world](atom::next_id) { return world->channel_ids_end; },
    [](atom::await, raft_index index) { return index; },
    [world](atom::commit, const cursor_commit& x) {
      if (x.cursor.empty())
        world->steps.push_back("cursor " + x.subscription_uid + " removed");
      world->cursors[x.subscription_uid] = x.cursor;
      return caf::unit;
    },
    [world](atom::cursor, const std::string& name) {
      return name == objects_cursor ? world->cursors[name] : std::string{};
    },
    [self, world](atom::confirm) -> caf::result<raft_index> {
      if (!world->answers)
        return self->make_response_promise<raft_index>();
      if (!world->leads)
        return to_caf(failure{ec::not_leader, "another node leads"});
      return raft_index{1};
    },
  };
}

/// The reports that are given, and one of each other followed subscription.
inline std::vector<actors::subscription_status>
reports_of(const resource_world& world) {
  auto all = world.reports;
  for (auto& [uid, spec] : world.followed) {
    actors::subscription_status made;
    made.uid = uid;
    made.namespace_name = spec.namespace_name;
    made.name = spec.name;
    made.ready = world.reports_ready;
    made.end = log_offset{42};
    bool given = std::any_of(all.begin(), all.end(),
                             [&](auto& x) { return x.uid == made.uid; });
    if (!given)
      all.push_back(std::move(made));
  }
  return all;
}

inline std::vector<actors::channel_status>
channels_of(const resource_world& world) {
  std::vector<actors::channel_status> all;
  for (const auto& [id, info] : world.running) {
    all.emplace_back().info = info;
    all.back().end = log_offset{42};
  }
  return all;
}

inline caf::behavior fake_supervisor(caf::event_based_actor*, world_ptr world) {
  using namespace actors;
  return {
    [world](atom::open, const channel_info& info,
            const channel_settings& settings) -> caf::result<channel_actor> {
      world->steps.push_back("run " + info.namespace_name + '/' + info.name);
      if (auto refused = take(world->supervisor_refusals))
        return to_caf(*refused);
      world->running[info.id.value] = info;
      world->last_settings = settings;
      return channel_actor{};
    },
    [world](atom::shut, channel_id id) {
      world->steps.push_back("shut " + std::to_string(id.value));
      // Its subscriptions end with it.
      std::erase_if(world->followed, [&](const auto& x) {
        return x.second.channel == world->running[id.value].name;
      });
      world->running.erase(id.value);
      return caf::unit;
    },
    [world](atom::follow,
            const subscription_spec& spec) -> caf::result<subscription_actor> {
      world->steps.push_back("follow " + spec.uid
                             + (spec.paused ? " paused" : ""));
      if (auto refused = take(world->supervisor_refusals))
        return to_caf(*refused);
      world->followed[spec.uid] = spec;
      return subscription_actor{};
    },
    [world](atom::unfollow,
            const std::string& uid) -> caf::result<caf::unit_t> {
      world->steps.push_back("unfollow " + uid);
      if (world->followed.erase(uid) == 0)
        return caf::make_error(ec::not_found);
      return caf::unit;
    },
    [](atom::lookup, const std::string&) -> caf::result<subscription_actor> {
      return caf::make_error(ec::not_found);
    },
    [world](atom::pause, const std::string& uid) {
      world->steps.push_back("pause " + uid);
      if (auto found = world->followed.find(uid);
          found != world->followed.end())
        found->second.paused = true;
    },
    [](atom::vacate, shard_id) {},
    [world](atom::await, const std::string&) { return world->confirms; },
    [world](atom::subs, const report_query&) { return reports_of(*world); },
    [world](atom::subs, uint64_t)
      -> caf::result<uint64_t, std::vector<subscription_status>> {
      return {uint64_t{0}, reports_of(*world)};
    },
    [world](atom::chans) { return channels_of(*world); },
    [world](atom::chans, const report_query&) { return channels_of(*world); },
  };
}

} // namespace eventd::tests
