// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What each node does for logs. log_runner_lead.cpp has the part of the leader
// of shard 0.

#include "actors/runner/log_runner.hpp"

#include <algorithm>
#include <utility>

#include "actors/engine/bridge.hpp"
#include "actors/engine/partitioner.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/later/schedule.hpp"
#include "actors/protocol/partition.hpp"
#include "actors/registry/registry.hpp"

namespace eventd::actors {

namespace {

std::string route_name(const channel_info& x) {
  return x.namespace_name + '/' + x.name;
}

/// Returns why an object of this name has no log yet, or an empty text.
std::string cause_of_waiting(const object_table& table,
                             std::string_view namespace_name,
                             const std::string& name) {
  for (const auto& key : keys_of(kind_role::log, namespace_name, name))
    if (auto x = table.engines().find(key); x != table.engines().end())
      return x->second.message.empty() ? "it is getting its engine"
                                       : x->second.message;
  return {};
}

} // namespace

log_runner::log_runner(controller_core& shared)
  : runner(shared, kind_role::log, lead_stage::behind), reader(shared),
    topics_(shared) {
  topics_.route_of = [this](const log_part& log) {
    auto found = routes_.find(route_name(log.info));
    return found == routes_.end() ? channel_actor{} : found->second.partitioner;
  };
}

void log_runner::refresh(const std::string& key) {
  const auto& info = core.table.find(key)->log->info;
  if (const auto* log = core.table.find_log(info.namespace_name, info.name))
    open(*log);
}

/// SUPERVISOR ends the subscriptions of the shard, too.
void log_runner::let_go(shard_id shard) {
  core.self->send(core.wiring.supervisor, atom::vacate_v, shard);
  std::erase_if(open_, [&](const auto& x) { return x.second.first == shard; });
}

void log_runner::changed(const stored_object& x, const table_row& before) {
  if (x.kind == &config_map_kind || x.kind == &secret_kind)
    config_changed(x.key);
  if (!runs(x.kind))
    return;
  topics_.read(x.key);
  auto name = x.kind->run_name(x.name());
  const auto* log = core.table.find_log(x.namespace_name(), name);
  if (before.log && !before.log->engine
      && (!log || before.log->info.id != log->info.id))
    shut(before.log->info);
  route(x.namespace_name(), name);
  // Also before it is open, so that its clients wait, and get no 404.
  if (log && !log->engine)
    core.self->send(core.wiring.directory, atom::announce_v, log->info,
                    log->settings.dedup_window_ms > 0);
  if (log)
    open(*log);
  if (!core.leader)
    return;
  // An object without a log may have waited for the name.
  for (const auto& key : keys_of(kind_role::log, x.namespace_name(), name))
    if (const auto* row = core.table.find(key);
        row && !row->log && key != x.key)
      core.leader->mark(key);
  topics_.is_checking(x.key);
}

void log_runner::config_changed(const std::string& key) {
  for (const auto& user : topics_.users_of(key)) {
    // While the table is reloaded, it may have lost the object already.
    if (const auto* row = core.table.find(user))
      changed(*row->object, {});
    if (core.leader)
      core.leader->mark(user);
  }
}

void log_runner::open(const log_part& log) {
  if (!log.opened)
    return;
  for (const auto& info : log.partitions(core.replicas.size())) {
    if (!leads(info.shard))
      continue;
    auto settings = log.settings;
    if (stage_of(info.shard) == lead_stage::behind)
      settings = {0, 0, 0, settings.dedup_window_ms};
    if (log.engine)
      settings.topic = topics_.plan_of(log.engine->key);
    auto [known, fresh] = open_.try_emplace(info.id, info.shard, settings);
    if (!fresh && known->second.second == settings)
      continue;
    known->second.second = settings;
    core.self
      ->request(core.wiring.supervisor, caf::infinite, atom::open_v, info,
                settings)
      .then([](const channel_actor&) {}, [](const caf::error&) {});
  }
}

void log_runner::shut(const channel_info& x) {
  core.self->send(core.wiring.directory, atom::withdraw_v, route_name(x));
  open_.erase(x.id);
  if (leads(x.shard))
    core.command(core.wiring.supervisor, caf::infinite, {}, atom::shut_v, x.id);
}

/// Makes the routes to a log in an engine follow its objects.
void log_runner::route(std::string_view namespace_name,
                       const std::string& name) {
  auto whole = std::string{namespace_name} + '/' + name;
  const auto* log = core.table.find_log(namespace_name, name);
  engine_route now;
  if (log && log->engine) {
    now = {log->info.id, {},          topics_.plan_of(log->engine->key),
           {},           log->opened, {}};
    if (log->opened)
      now.partitions = log->partitions(core.replicas.size());
    // A partition knows best whether it can reach its engine.
    if (!log->opened
        || !(log->engine->has_offsets()
             || topics_.needs_attempt(log->engine->key)))
      now.problem = log->engine->problem;
  } else if (!log) {
    now.problem = cause_of_waiting(core.table, namespace_name, name);
  }
  auto has_route = now.plan || !now.problem.empty();
  auto found = routes_.find(whole);
  if (found != routes_.end()) {
    const auto& old = found->second;
    if (old.id == now.id && old.plan == now.plan && old.problem == now.problem
        && old.is_open == now.is_open
        && old.partitions.size() == now.partitions.size())
      return;
    for (size_t i = 0; i < old.partitions.size(); ++i)
      if (old.id != now.id || i >= now.partitions.size())
        shut(old.partitions[i]);
    routes_.erase(found);
    if (!has_route)
      core.self->send(core.wiring.directory, atom::withdraw_v, whole);
  }
  if (!has_route)
    return;
  now.partitioner = make_partitioner(log, now);
  core.self->send(core.wiring.directory, atom::announce_v, whole,
                  now.partitioner);
  routes_[whole] = std::move(now);
}

channel_actor log_runner::make_partitioner(const log_part* log,
                                           const engine_route& x) {
  partitioner_wiring made;
  made.engines = core.wiring.engines;
  if (log && !log->engine->has_offsets())
    made.topic = x.plan;
  if (!x.problem.empty())
    made.refusal
      = {ec::unreachable, x.problem, because{x.is_open ? "" : awaits_engine}};
  else if (!x.is_open) // The gateway tries again for a while.
    made.refusal
      = {ec::not_leader, "the topic is being prepared", because{awaits_engine}};
  for (const auto& info : x.partitions) {
    call_address to{0,          call_target::channel,
                    info.shard, info.id.value,
                    {},         log && log->settings.dedup_window_ms > 0};
    made.partitions.push_back(make_forwarder(
      core.self->system(), core.wiring.forwarding, std::move(to)));
    core.self->send(core.wiring.directory, atom::announce_v, route_name(info),
                    caf::actor_cast<channel_actor>(made.partitions.back()));
    if (made.topic)
      made.bridge = make_forwarder(core.self->system(), core.wiring.forwarding,
                                   call_address{0,
                                                call_target::channel,
                                                info.shard,
                                                bridge_id(info.id).value,
                                                {},
                                                false});
  }
  if (!x.partitions.empty())
    made.schedule = make_forwarder(core.self->system(), core.wiring.forwarding,
                                   call_address{0,
                                                call_target::channel,
                                                x.partitions.front().shard,
                                                schedule_id(x.id).value,
                                                {},
                                                true});
  return spawn_partitioner(core.self->system(), std::move(made));
}

void log_runner::reports(const object_query& what,
                         const figures_handler& then) {
  reader.gather(what, [then](const std::vector<channel_status>& found) {
    auto made = std::make_shared<object_figures>();
    for (const auto& x : found)
      made->channels[x.info.id] = x;
    then(made);
  });
}

} // namespace eventd::actors
