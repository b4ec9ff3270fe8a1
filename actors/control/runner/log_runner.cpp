// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/log_runner.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/object/metadata.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/channel/delayed/schedule.hpp"
#include "actors/control/runner/log_move.hpp"
#include "actors/extensions/engine/bridge.hpp"
#include "actors/extensions/engine/partitioner.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/kind/sink.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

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

std::string key_in(const resource_kind& kind, const json::object& document) {
  return kind.key(string_at(document, "metadata.namespace"),
                  string_at(document, "metadata.name"));
}

/// Whether eventd has made it for the sockets of Rancher's handlers. It has no
/// owner, because it lasts for as long as its channel.
bool feeds_rancher_group(const table_row& row, const json::object& document) {
  return row.object->name() == row.follows
         && string_at(document, "spec.subscriber.ref.kind") == "Group"
         && row.follows
              == std::string{"rancher-"}.append(
                string_at(document, "spec.subscriber.ref.name"));
}

/// Returns null if retention does not wait for it.
subscription_table::subscriber_ptr subscriber_of(const table_row& row) {
  auto document = document_in(&row);
  if (!document || feeds_rancher_group(row, *document))
    return nullptr;
  const auto& kind = *row.object->kind;
  auto filter = [object = row.object]() -> std::shared_ptr<const event_filter> {
    auto own = parse_document(object->document());
    auto manifest = own ? object->kind->read_subscription(*own) : own.error();
    return manifest ? manifest->spec.filter : nullptr;
  };
  auto has_filter = find_path(*document, "spec.filter")
                    || find_path(*document, "spec.filters")
                    || !annotation_of(*document, "eventd.dev/filter").empty();
  return std::make_shared<const log_subscriber>(
    std::string{string_at(*document, "metadata.uid")}, std::string{kind.name},
    kind.run_name(row.object->name()),
    &kind != &replay_kind
      && annotation_of(*document, "eventd.dev/start", "latest") == "latest",
    has_filter ? std::function{filter} : nullptr);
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
  if (const auto* log
      = core.table.find_readable_log(info.namespace_name, info.name))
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
  if (x.kind->role == kind_role::subscription)
    subscription_changed(x, before);
  if (x.kind->retry_window_ms > 0)
    source_changed(x, before);
  if (!runs(x.kind))
    return;
  topics_.read(x.key);
  auto name = x.kind->run_name(x.name());
  const auto* log = core.table.find_readable_log(x.namespace_name(), name);
  if (before.log && before.log->has_own_log()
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

void log_runner::subscription_changed(const stored_object& x,
                                      const table_row& before) {
  auto space = std::string{x.namespace_name()} + '/';
  const auto* row = core.table.find_live(x.key);
  auto& table = core.wiring.stats->subscriptions;
  auto has_left = before.object && (!row || row->follows != before.follows);
  if (has_left)
    table.set(space + before.follows, x.key, nullptr);
  if (row)
    table.set(space + row->follows, x.key, subscriber_of(*row));
  const auto* log
    = core.table.find_log(x.namespace_name(), (row ? *row : before).follows);
  if (log && log->settings.copies == copy_policy::none)
    open(*log);
}

void log_runner::source_changed(const stored_object& x,
                                const table_row& before) {
  const auto* row = core.table.find(x.key);
  auto was = read_retrying_source(before.object.get());
  auto is = read_retrying_source(row ? row->object.get() : nullptr);
  if (was == is)
    return;
  auto space = std::string{x.namespace_name()} + '/';
  if (auto old = sources_.find(space + was.log); old != sources_.end()) {
    old->second.erase(was.uid);
    if (old->second.empty())
      sources_.erase(old);
  }
  if (!is.log.empty())
    sources_[space + is.log][is.uid] = is;
  for (const auto& name : {was.log, is.log})
    if (const auto* log = core.table.find_log(x.namespace_name(), name))
      open(*log);
}

log_runner::retrying_source
log_runner::read_retrying_source(const stored_object* x) {
  auto document = parse_document(x && x->text ? x->document() : "");
  auto manifest = document ? read_sink(*document) : document.error();
  const auto& to = manifest ? manifest->sink.ref : std::nullopt;
  if (!x || !to || !to->is_channel()
      || to->namespace_name != x->namespace_name())
    return {};
  auto created_ms
    = parse_time(string_at(*document, "metadata.creationTimestamp"));
  return {std::string{string_at(*document, "metadata.uid")}, to->run_name(),
          created_ms ? *created_ms : 0, x->kind->retry_window_ms};
}

retrying_sources log_runner::retrying_sources_of(const log_part& log) const {
  retrying_sources found;
  auto all = sources_.find(route_name(log.info));
  if (log.engine || all == sources_.end())
    return found;
  found.since_ms = INT64_MAX;
  for (const auto& [uid, source] : all->second) {
    found.uids.push_back(uid);
    found.window_ms = std::max(found.window_ms, source.window_ms);
    found.since_ms = std::min(found.since_ms, source.created_ms);
  }
  return found;
}

/// During a reload, a log may come before the sources that widen its window.
void log_runner::reloaded() {
  for (const auto* row : core.table.rows())
    if (row->log)
      if (const auto* log = core.table.find_readable_log(
            row->log->info.namespace_name, row->log->info.name))
        open(*log);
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
  auto is_read_only
    = !core.table.find_log(log.info.namespace_name, log.info.name);
  for (const auto& info : log.partitions(core.replicas.size())) {
    if (!leads(info.shard))
      continue;
    auto settings = log.settings;
    if (stage_of(info.shard) == lead_stage::behind || is_read_only) {
      settings = {0, 0, 0, settings.dedup_window_ms};
      settings.is_dedup_window_set = log.settings.is_dedup_window_set;
    }
    settings.is_read_only = is_read_only;
    settings.may_be_stale
      = stage_of(info.shard) == lead_stage::behind || core.table.is_reloading();
    settings.retrying = retrying_sources_of(log);
    settings.has_subscriptions
      = settings.copies == copy_policy::none
        && core.wiring.stats->subscriptions.version_of(route_name(info)) != 0;
    settings.has_moved = log.has_moved();
    if (log.engine && partition_in(info.name))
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
    std::erase_if(now.partitions, [](const channel_info& sealed) {
      return !partition_in(sealed.name);
    });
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
  made.by_subject = log && log->engine->partitions_by_subject;
  if (log && !log->engine->has_offsets())
    made.topic = x.plan;
  if (!x.problem.empty())
    made.refusal
      = {ec::unreachable, x.problem, because{x.is_open ? "" : awaits_engine}};
  else if (!x.is_open) // The gateway tries again for a while.
    made.refusal
      = {ec::not_ready, "the topic is being prepared", because{awaits_engine}};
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
  if (log && log->has_moved() && x.is_open)
    made.sealed = make_forwarder(core.self->system(), core.wiring.forwarding,
                                 call_address{.kind = call_target::channel,
                                              .shard = log->info.shard,
                                              .key = x.id.value});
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
                         const statistics_handler& then) {
  reader.gather(what, [then](const std::vector<channel_status>& found) {
    auto made = std::make_shared<object_statistics>();
    for (const auto& x : found)
      made->channels[x.info.id] = x;
    then(made);
  });
}

// -- which log ----------------------------------------------------------------

/// Returns another object that has a log of the same name, or null.
/// @errors `ec::conflict` while such an object comes or goes
result<const table_row*>
log_runner::twin_of(const resource_kind& kind,
                    const json::object& document) const {
  std::string space{string_at(document, "metadata.namespace")};
  std::string own{string_at(document, "metadata.name")};
  for (const auto& key : keys_of(kind_role::log, space, kind.run_name(own))) {
    const auto* other = kind_of_key(key);
    if (other == &kind)
      continue;
    const auto* row = core.table.find(key);
    if ((!row || (!row->log && binding_.contains(key)))
        && core.leader->is_busy(key))
      return failure{ec::conflict, std::string{other->name} + " '" + space + '/'
                                     + own
                                     + "' is being created with its log; try "
                                       "again"};
    if (!row || !row->log)
      continue;
    if (row->deleting)
      return failure{ec::conflict, title_of(*row->object)
                                     + " is being deleted with its log; try "
                                       "again when it is gone"};
    return row;
  }
  return nullptr;
}

/// Returns the `status.eventd` of the log to share, or that of a new log in the
/// engine, without its numbers.
/// @errors why the object cannot have its engine. It has a `reason`
result<json::object>
log_runner::choose_engine(const resource_kind& kind,
                          const json::object& document,
                          const channel_manifest& wanted) const {
  auto twin = twin_of(kind, document);
  if (!twin)
    return failure{ec::conflict, twin.error().detail, because{"NameTaken"}};
  if (!*twin)
    return topics_.bind(document, wanted.engine);
  const auto& engine = (*twin)->log->engine;
  if (!engine || engine->kind != wanted.engine)
    return failure{ec::already_exists,
                   title_of(*(*twin)->object)
                     + " has a log of this name, which is not in "
                     + std::string{title_of(wanted.engine)},
                   because{"NameTaken"}};
  return object_at(document_in(*twin).value(), "status.eventd");
}

/// Stores `own` as `status.eventd`, with new numbers unless it has some.
result<void> log_runner::give_log(json::object& document, json::object own) {
  auto is_new = !own.contains("id");
  if (is_new) {
    if (core.leader->channel_ids_end > UINT32_MAX)
      return failure{ec::overloaded, "all channel numbers are used up"};
    own["id"] = own["epoch"] = core.leader->channel_ids_end++;
    own["shard"] = core
                     .home_of(string_at(document, "metadata.namespace"),
                              string_at(document, "metadata.name"))
                     .value;
  }
  own.erase("appliedRetention"); // That of another object.
  // A log that another object is opening has the topic that it has named.
  auto is_trusted = is_true_at(document, by_administrator)
                    && (is_new || is_true_at(own, "opened")
                        || is_true_at(own, "byAdministrator"));
  ensure_object(document["status"])["eventd"] = std::move(own);
  set_by_administrator(
    document, is_trusted && find_path(document, "status.eventd.engine"));
  return {};
}

/// Gives the object the log that another object of its name has, or a new one.
result<void> log_runner::prepare(const resource_kind& kind,
                                 json::object& document) {
  auto wanted = EVENTD_TRY(kind.read_log(document));
  if (!wanted.no_log.empty())
    return {};
  if (wanted.engine != engine_kind::none) {
    auto own = choose_engine(kind, document, wanted);
    if (own)
      return give_log(document, std::move(*own));
    if (!wanted.needs_engine && own.error() == ec::invalid_resource)
      ensure_object(ensure_object(document["status"])["eventd"])["awaitsEngine"]
        = true;
    if (needs_engine(wanted, document))
      return {};
  }
  auto twin = EVENTD_TRY(twin_of(kind, document));
  if (!twin)
    return give_log(document, {});
  if (wanted.in_memory != twin->log->info.in_memory)
    return failure{
      ec::conflict,
      "metadata.annotations[eventd.dev/durability]: the "
        + std::string{twin->object->kind->name}
        + " of this name shares the log, but has a different durability",
      "metadata.annotations[eventd.dev/durability]"};
  return give_log(document,
                  object_at(document_in(twin).value(), "status.eventd"));
}

// -- opening it ---------------------------------------------------------------

term_task<std::optional<json::object>>
log_runner::advance(const table_row& row, const json::object& document) {
  const auto& kind = *row.object->kind;
  const auto& key = row.object->key;
  binding_.erase(key);
  if (!row.log) {
    auto wanted = kind.read_log(document);
    if (!wanted || !needs_engine(*wanted, document) || row.deleting)
      co_return std::nullopt;
    auto own = choose_engine(kind, document, *wanted);
    if (!own && own.error() != ec::conflict)
      co_return std::nullopt;
    auto next = document;
    EVENTD_CO_TRY(own ? give_log(next, std::move(*own)) : own.error());
    binding_.insert(key);
    co_return std::move(next);
  }
  auto own = object_at(document, "status.eventd");
  own["opened"] = true;
  if (row.log->engine) {
    auto state = topics_.state_of(key);
    if (!state && !row.log->opened)
      co_return std::nullopt;
    if (state)
      own["partitions"] = state->partitions;
    if (state && state->is_own && !row.log->opened)
      own["adopted"] = is_true_at(own, "adopted") || !*state->is_own;
    // The events that are there already may have another mapping.
    if (is_true_at(own, "adopted"))
      own.erase("partitionBy");
    topics_.record_retention(key, own);
  }
  if (own == object_at(document, "status.eventd"))
    co_return std::nullopt;
  auto partitions = static_cast<uint32_t>(number_at(own, "partitions"));
  auto next = document;
  ensure_object(next["status"])["eventd"] = std::move(own);
  const auto& engine = row.log->engine;
  auto logs = !engine ? 1 : engine->is_sink ? 0 : partitions;
  EVENTD_CO_TRY(co_await open_on_shards(row.log->info, logs));
  co_return std::move(next);
}

term_task<edit> log_runner::plan_move(std::string key, object_request request) {
  return plan_log_move(
    core, topics_, std::move(key), std::move(request),
    [this](const channel_info& x, uint32_t count) {
      return open_on_shards(x, count);
    },
    [this](const log_part& log) { return retrying_sources_of(log).window_ms; });
}

/// Each shard that has a partition knows the log, so that it keeps its cursors.
term_task<> log_runner::open_on_shards(const channel_info& x, uint32_t count) {
  auto shards = core.replicas.size();
  task_group proposals;
  for (size_t i = 0; i < std::min<size_t>(count, shards); ++i)
    proposals.add(
      core.propose(shard_id{(x.shard.value + i) % shards},
                   storage::open_channel{x.id, x.epoch, x.namespace_name,
                                         x.name, x.in_memory}));
  co_return co_await proposals.join();
}

placement log_runner::where(const stored_object& x) const {
  const auto* row = core.table.find(x.key);
  return row && row->log ? core.place_of(*row->log) : placement{};
}

std::optional<json::object> log_runner::status(const status_frame& in,
                                               const json::object& document,
                                               const std::string& problem) {
  channel_facts facts;
  facts.own = object_at(document, "status.eventd");
  facts.deleting = is_deleting(document);
  facts.problem = problem;
  auto has_engine = facts.own.contains("engine");
  if (auto manifest = in.kind.read_log(document)) {
    facts.no_log = manifest->no_log;
    if (needs_engine(*manifest, document) && !has_engine) {
      auto own = choose_engine(in.kind, document, *manifest);
      facts.no_log = own ? "it is getting its engine" : own.error().detail;
      facts.no_log_reason = own ? "Opening" : own.error().reason;
      if (!own && own.error() == ec::not_found)
        facts.no_log_reason = "EngineNotConfigured";
      facts.problem.clear();
      facts.engine = {engine_ready, condition_status::no, facts.no_log_reason,
                      facts.no_log};
    } else if (!has_engine && facts.no_log.empty()) {
      facts.lacks = manifest->engine;
      if (!annotation_of(document, "eventd.dev/partitions").empty())
        facts.warnings.emplace_back("eventd's own log has no partitions");
    }
    if (const auto& sink = manifest->delivery.dead_letter)
      facts.dead_letter = resolve(*sink, core.finder(document));
  } else if (problem.empty()) {
    // The object was valid by the rules of the time when it was stored.
    facts.problem = manifest.error().detail;
  }
  if (has_engine)
    topics_.describe(key_in(in.kind, document), document, facts);
  return status_of(in, facts, string_at(document, "metadata.namespace"),
                   string_at(document, "metadata.name"));
}

void log_runner::forget_reports() {
  topics_.forget_checks();
  binding_.clear();
}

// -- ending it ----------------------------------------------------------------

/// The log ends with the last of its objects.
term_task<> log_runner::tear_down(const table_row& row) {
  auto key = row.object->key;
  binding_.erase(key);
  if (!row.log
      || core.table.find_readable_log(row.log->info.namespace_name,
                                      row.log->info.name)
      || row.log->info.shard.value >= core.supervisors.size())
    co_return {};
  if (!row.log->engine)
    co_return co_await close_on_shards(*row.log);
  auto closed = co_await close_on_shards(*row.log);
  if (!closed || !core.table.find(key))
    co_return closed;
  co_return co_await topics_.remove(key);
}

term_task<> log_runner::close_on_shards(const log_part& log) {
  // `log` is part of the table, which may change while the task is suspended.
  auto id = log.info.id;
  auto shards = core.place_of(log).shards;
  auto has_own_log = log.has_own_log();
  task_group shutdowns;
  for (const auto& x : log.partitions(core.replicas.size()))
    shutdowns.add(ignore_not_found(core.request(
      core.supervisors[x.shard.value], tear_down_timeout, atom::shut_v, x.id)));
  EVENTD_CO_TRY(co_await shutdowns.join());
  task_group proposals;
  // The fingerprints go first, so that they never outlive their channel.
  if (has_own_log
      && core.wiring.stats->channel_ids_end < storage::fingerprinted_ids_end)
    for (auto shard : shards)
      proposals.add(core.propose(
        shard, storage::close_channel{storage::fingerprint_log_of(id)}));
  for (auto shard : shards)
    proposals.add(core.propose(shard, storage::close_channel{id}));
  co_return co_await proposals.join();
}

} // namespace eventd::actors
