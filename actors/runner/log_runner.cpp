// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/runner/log_runner.hpp"

#include <memory>
#include <vector>

#include "actors/kind/messaging/channel.hpp"
#include "actors/object/metadata.hpp"
#include "actors/registry/registry.hpp"
#include "actors/store/edit.hpp"
#include "actors/supervisor/report_table.hpp"

namespace eventd::actors {

// -- on every node ------------------------------------------------------------

void log_runner::take_over(shard_id shard) {
  for (const auto& [key, row] : core.table.rows())
    if (row.log && row.log->info.shard == shard)
      refresh(key);
}

void log_runner::refresh(const std::string& key) {
  const auto& info = core.table.find(key)->log->info;
  if (const auto* log = core.table.find_log(info.namespace_name, info.name))
    open(*log);
}

/// SUPERVISOR ends the subscriptions of the shard, too.
void log_runner::let_go(shard_id shard) {
  core.self->send(core.wiring.supervisor, atom::release_v, shard);
  for (const auto& [key, row] : core.table.rows())
    if (row.log && row.log->info.shard == shard)
      open_.erase(row.log->info.id);
}

void log_runner::changed(const stored_object& x, const table_row& before) {
  if (!runs(x.kind))
    return;
  const auto& w = core.wiring;
  auto name = x.kind->run_name(x.name());
  const auto* log = core.table.find_log(x.namespace_name(), name);
  if (before.log && (!log || before.log->info.id != log->info.id)) {
    const auto& old = before.log->info;
    core.self->send(w.directory, atom::shut_v,
                    std::string{x.namespace_name()} + '/' + name);
    open_.erase(old.id);
    if (leads(old.shard))
      core.command(w.supervisor, caf::infinite, {}, atom::shut_v, old.id);
  }
  if (log && log->opened) {
    core.self->send(w.directory, atom::place_v, log->info,
                    log->settings.dedup_window_ms > 0);
    open(*log);
  }
}

void log_runner::open(const log_part& log) {
  if (!log.opened || !leads(log.info.shard))
    return;
  auto settings = log.settings;
  if (stage_of(log.info.shard) == lead_stage::behind)
    settings = {0, 0, 0, settings.dedup_window_ms};
  auto [known, fresh] = open_.try_emplace(log.info.id, settings);
  if (!fresh && known->second == settings)
    return;
  known->second = settings;
  core.self
    ->request(core.wiring.supervisor, caf::infinite, atom::open_v, log.info,
              settings)
    .then([](const channel_actor&) {}, [](const caf::error&) {});
}

void log_runner::reports(const object_query& what,
                         const figures_handler& then) {
  auto name = what.name.empty() ? "" : what.kind->run_name(what.name);
  reader.gather(report_prefix(what.namespace_name, name),
                [then](const std::vector<channel_status>& found) {
                  auto made = std::make_shared<object_figures>();
                  for (const auto& x : found)
                    made->channels[x.info.id] = x;
                  then(made);
                });
}

// -- on the leader of shard 0 -------------------------------------------------

/// Gives the object the log that another object of its name has, or a new one.
result<void> log_runner::prepare(const resource_kind& kind,
                                 json::object& document) {
  auto wanted = kind.read_log(document);
  if (!wanted)
    return wanted.error();
  if (!wanted->no_log.empty())
    return {};
  std::string space{string_at(document, "metadata.namespace")};
  std::string own{string_at(document, "metadata.name")};
  auto name = space + '/' + own;
  for (const auto& key : keys_of(kind_role::log, space, kind.run_name(own))) {
    const auto* other = kind_of_key(key);
    if (other == &kind)
      continue;
    const auto* row = core.table.find(key);
    if (!row && core.leader->is_busy(key))
      return failure{ec::conflict, std::string{other->name} + " '" + name
                                     + "' is being created with its log; try "
                                       "again"};
    if (!row || !row->log)
      continue;
    if (row->deleting)
      return failure{ec::conflict, std::string{other->name} + " '" + name
                                     + "' is being deleted with its log; try "
                                       "again when it is gone"};
    const auto& info = row->log->info;
    if (wanted->in_memory != info.in_memory)
      return failure{
        ec::conflict,
        "metadata.annotations[eventd.dev/durability]: the "
          + std::string{other->name}
          + " of this name shares the log, but has a different durability",
        "metadata.annotations[eventd.dev/durability]"};
    document["status"] = json::object{{"eventd",
                                       {{"id", info.id.value},
                                        {"epoch", info.epoch.value},
                                        {"shard", info.shard.value},
                                        {"opened", row->log->opened}}}};
    return {};
  }
  if (core.leader->channel_ids_end > UINT32_MAX)
    return failure{ec::overloaded, "all channel numbers are used up"};
  auto id = core.leader->channel_ids_end++;
  auto shard = core.home_of(space, own).value;
  document["status"]
    = json::object{{"eventd", {{"id", id}, {"epoch", id}, {"shard", shard}}}};
  return {};
}

placement log_runner::where(const stored_object& x) const {
  const auto* row = core.table.find(x.key);
  return row && row->log ? placement{row->log->info.shard} : placement{};
}

std::optional<json::object> log_runner::status(const status_frame& in,
                                               const json::object& document,
                                               const std::string& problem) {
  channel_facts facts;
  facts.id = number_at(document, "status.eventd.id");
  facts.epoch = number_at(document, "status.eventd.epoch");
  facts.shard = number_at(document, "status.eventd.shard");
  facts.opened = is_true_at(document, "status.eventd.opened");
  facts.deleting = is_deleting(document);
  facts.problem = problem;
  if (auto manifest = in.kind.read_log(document)) {
    facts.no_log = manifest->no_log;
    if (const auto& sink = manifest->delivery.dead_letter)
      facts.dead_letter = resolve(*sink, core.finder());
  } else if (problem.empty()) {
    // The object was valid by the rules of the time when it was stored.
    facts.problem = manifest.error().detail;
  }
  return status_of(in, facts, string_at(document, "metadata.namespace"),
                   string_at(document, "metadata.name"));
}

/// The log ends with the last of its objects.
void log_runner::tear_down(const table_row& row, const done_handler& then) {
  if (!row.log)
    return then({});
  auto info = row.log->info;
  if (core.table.find_log(info.namespace_name, info.name)
      || info.shard.value >= core.supervisors.size())
    return then({});
  auto close = [this, info, then](const result<void>& done) {
    if (!done && done.error() != ec::not_found)
      return then(done);
    core.propose(info.shard, storage::close_channel{info.id}, then);
  };
  core.command(core.supervisors[info.shard.value], tear_down_patience,
               core.in_term<const result<void>&>(close), atom::shut_v, info.id);
}

} // namespace eventd::actors
