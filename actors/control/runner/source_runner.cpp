// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/source_runner.hpp"

#include <chrono>
#include <cstdlib>
#include <utility>

#include <boost/json/serialize.hpp>
#include <caf/actor_cast.hpp>
#include <caf/send.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/control/runner/engine_window.hpp"
#include "actors/control/runner/source_status.hpp"
#include "actors/extensions/rollout/workload_status.hpp"
#include "actors/extensions/workload/launch.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/sink.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/source/plan.hpp"
#include "storage/model/words.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

/// If the wall clock jumps by more, sources look at their schedules again.
constexpr int64_t clock_jump_ms = 500;

void mix(uint64_t& mark, std::string_view text) {
  mark = mark * 1'099'511'628'211U ^ stable_hash(text);
}

source_report first_report(const source_order& order) {
  source_report made;
  made.uid = order.uid;
  made.name = order.namespace_name + '/' + order.name;
  made.kind = order.kind;
  made.status["observedGeneration"] = order.generation;
  return made;
}

source_order named_order(const resource_kind& kind,
                         const json::object& document) {
  source_order made;
  // The generation grows when the spec or an annotation `eventd.dev/…` changes.
  made.generation = generation_of(document);
  made.uid = string_at(document, "metadata.uid");
  made.namespace_name = string_at(document, "metadata.namespace");
  made.name = string_at(document, "metadata.name");
  made.kind = kind.name;
  made.senders_retry = kind.retry_window_ms > 0;
  return made;
}

/// @param key of the log that is the sink; empty if the sink is no log
source_context context_for(const std::string& sink_uri, const std::string& key,
                           const source_outlets& node) {
  source_context made{
    {}, sink_uri, node.own_url, node.public_url, node.cluster};
  made.tokens = node.tokens.get();
  if (!key.empty())
    made.sink_url = node.own_url + '/' + key;
  return made;
}

/// How long each step of `clean_up` may take. The deletion waits for them.
constexpr std::chrono::seconds farewell_timeout{5};

/// Longer than a planned change of leader takes.
constexpr int64_t source_rest_ms = 2'000;

/// Longer than its node takes to end a source and to clean up after it.
constexpr std::chrono::seconds retire_timeout{15};

} // namespace

void source_runner::let_go(shard_id) {
  std::vector<std::string> gone;
  for (const auto& [uid, x] : sources_)
    if (!is_ours(x.home, x.node))
      gone.push_back(uid);
  for (const auto& uid : gone)
    remove(uid);
}

/// A SinkBinding is ready while eventd runs one of its subjects.
void source_runner::refresh_bindings(const stored_object& x,
                                     const table_row& before) {
  std::set<std::string> keys;
  for (const auto* each : {&x, before.object.get()})
    if (auto document = parse_document(each ? each->document() : ""))
      keys.merge(core.bindings.find(*x.kind, *document));
  for (const auto& key : keys)
    refresh(key);
}

bool source_runner::runs_subject(const json::object& binding) const {
  std::string space{string_at(binding, "metadata.namespace")};
  std::string name{string_at(binding, "spec.subject.name")};
  const auto* kind
    = kind_of_manifest(string_at(binding, "spec.subject.apiVersion"),
                       string_at(binding, "spec.subject.kind"));
  if (!kind || !kind->read_workload || kind == &event_transform_kind)
    return false;
  return std::ranges::any_of(
    core.table.list({kind, space, name}), [&](auto& x) {
      auto document = document_in(core.table.find_live(x->key));
      return document && binds(binding, *kind, *document)
             && running_spec({*kind, *document, core.histories()});
    });
}

void source_runner::changed(const stored_object& x, const table_row& before) {
  if (x.kind->read_workload && !runs(x.kind))
    refresh_bindings(x, before);
  if (runs(x.kind)) {
    if (!core.table.find(x.key))
      heard_.erase(uid_in(x));
    return refresh(x.key);
  }
  for (const auto& key : core.users_of(x))
    if (const auto* row = core.table.find(key); row && runs(row->object->kind))
      refresh(key);
  std::vector<std::string> users;
  for (auto i = users_.lower_bound({x.key, {}});
       i != users_.end() && i->first == x.key; ++i)
    users.push_back(sources_.at(i->second).key);
  for (const auto& key : users)
    refresh(key);
}

/// Compares what runs with what the object asks for.
void source_runner::refresh(const std::string& key) {
  const auto* row = core.table.find(key);
  if (row && row->object->kind->read_workload)
    return; // The workload_runner runs it, and reports for it.
  auto known = uids_.find(key);
  auto document = document_in(row);
  auto uid = document ? std::string{string_at(*document, "metadata.uid")}
                      : std::string{};
  if (known != uids_.end() && known->second != uid)
    remove(std::string{known->second});
  // `tear_down` ends a source that is being deleted.
  if (!row || !document || row->deleting)
    return;
  child seen;
  seen.home = core.home_of(*row->object);
  seen.node = string_at(*document, "spec.nodeName");
  if (!is_ours(seen.home, seen.node))
    return remove(uid);
  auto& x = sources_[uid];
  x.uid = uid;
  x.key = key;
  x.home = seen.home;
  x.node = seen.node;
  // The shard may have been lost and won again.
  if (std::exchange(x.gone, false))
    core.source_reports.put(key + ' ', std::exchange(x.report, {}));
  uids_[key] = uid;
  order(x, *row->object->kind, *document);
}

void source_runner::depend_on(child& x, std::string key) {
  users_.emplace(key, x.uid);
  x.asked.insert(std::move(key));
}

/// Finds an object for a source, and notes that the source depends on it.
std::optional<json::object>
source_runner::look_up(child& x, const reference& to, uint64_t& mark) {
  if (const auto* its_kind = kind_of_manifest(to.api_version, to.kind))
    depend_on(x, its_kind->key(to.namespace_name, to.name));
  auto read = document_in(core.table.find_live(to));
  mix(mark, read ? "found" : "none");
  if (!read)
    return {};
  // A new label on a Secret is no reason to restart its users.
  for (const auto& field : *read)
    if (field.key() != "metadata" && field.key() != "status")
      mix(mark, std::string{field.key()} + json::serialize(field.value()));
  return std::move(*read);
}

/// Returns the key of the log that the sink is, or an empty text.
std::string source_runner::choose_log(child& x, const destination& to,
                                      const std::string& uri,
                                      source_order& made) {
  auto target = channel_target_of(uri, {});
  // A SOURCE appends only in its own namespace. Other events take the way of
  // deliveries, where rights are checked.
  auto appends = to.ref && to.ref->is_channel()
                 && to.ref->namespace_name == made.namespace_name;
  if (!appends && (!target || target->path != "/"))
    return {};
  auto key
    = appends ? made.namespace_name + '/' + to.ref->run_name() : target->key;
  auto space = key.substr(0, key.find('/'));
  auto name = key.substr(space.size() + 1);
  // If the sink is a flow, its log belongs to another object.
  for (auto& each : keys_of(kind_role::log, space, name))
    depend_on(x, std::move(each));
  const auto* log = core.table.find_log(space, name);
  if (appends)
    (log && log->engine ? made.engine_log : made.channel) = std::move(name);
  return appends || log || !target->may_be_elsewhere ? key : "";
}

resolution source_runner::find_dead_letter_sink(child& x,
                                                const json::object& source,
                                                const destination& to,
                                                uint64_t& mark) {
  // Only a new address is a reason to restart the source.
  uint64_t ignored = 0;
  if (to.ref)
    look_up(x, *to.ref, ignored);
  auto found = resolve(to, core.finder(source));
  mix(mark, found.uri + found.reason);
  return found;
}

/// What the plan asks the context goes into `mark`.
source_context source_runner::context_of(child& x, const source_order& order,
                                         const std::string& sink_uri,
                                         const std::string& log,
                                         uint64_t& mark) {
  auto context = context_for(sink_uri, log, core.wiring.outlets);
  context.sink_is_log = !order.channel.empty() || !order.engine_log.empty();
  context.sink_is_queue
    = !log.empty() && named_by(kind_role::log, log).kind == &queue_kind;
  context.find = [&](const reference& to) { return look_up(x, to, mark); };
  context.runs_subject = [&](const json::object& binding) {
    auto is_run = runs_subject(binding);
    mix(mark, is_run ? "run" : "not run");
    return is_run;
  };
  return context;
}

/// Builds the order for the object, and restarts the SOURCE if it differs.
void source_runner::order(child& x, const resource_kind& kind,
                          const json::object& document) {
  auto made = named_order(kind, document);
  uint64_t mark = made.generation + 1;
  auto report = first_report(made);
  auto refuse = [&](const std::string& reason, const std::string& message) {
    report.standing = source_standing::broken;
    report.reason = reason;
    report.message = message;
  };
  auto manifest = read_sink(document);
  auto sink = manifest ? resolve(manifest->sink, core.finder(document))
                       : resolution{{}, "BadSink", manifest.error().detail};
  forget_asked(x);
  x.asked.clear();
  if (!sink.ok())
    refuse(sink.reason, sink.message);
  auto log = sink.ok() ? choose_log(x, manifest->sink, sink.uri, made) : "";
  made.dedup_warning = warning_of_retries(core.table, kind, document);
  mix(mark,
      sink.uri + sink.reason + made.engine_log + log + made.dedup_warning);
  auto plan
    = kind.read_source(document, context_of(x, made, sink.uri, log, mark));
  if (plan) {
    x.plan = *plan;
    made.delivery = x.plan->delivery;
  } else if (sink.ok()) {
    auto reason = plan.error().reason_or_field();
    refuse(reason.empty() ? "Invalid" : reason, plan.error().detail);
  }
  if (const auto& to = made.delivery.dead_letter; to && sink.ok()) {
    auto found = find_dead_letter_sink(x, document, *to, mark);
    made.dead_letter_uri = found.uri;
    if (!found.ok())
      refuse(found.reason, "spec.delivery.deadLetterSink: " + found.message);
  }
  made.awaits_subscriptions = awaits_subscriptions(document);
  mix(mark, made.awaits_subscriptions ? "waits" : "sends");
  if (std::exchange(x.mark, mark) == mark)
    return;
  x.order.reset();
  // A source keeps its failed events, even if it cannot start again.
  for (const auto& last : core.source_reports.with_prefix(x.key + ' '))
    if (const auto* failed = last.statistics.if_contains("failed");
        failed && last.uid == x.uid)
      report.statistics["failed"] = *failed;
  set_report(x, readable(report));
  if (report.standing != source_standing::broken) {
    made.sink_uri = sink.uri;
    made.ca = std::make_shared<const std::string>(manifest->sink.ca_certs);
    made.overrides = manifest->overrides;
    made.keeps_failed = manifest->keeps_failed;
    made.plan = std::move(*plan);
    x.order = std::move(made);
  }
  if (x.actor)
    halt(x); // It starts again when it is down.
  else
    children.start(x.uid);
}

spawned_child source_runner::spawn(const std::string& uid) {
  auto& x = sources_.at(uid);
  if (!x.order)
    return {};
  source_wiring wiring;
  wiring.directory = core.wiring.directory;
  // With the replica of this node, a deposed leader cannot write a position.
  wiring.home
    = x.node.empty()
        ? caf::actor_cast<replica_actor>(core.wiring.shards.at(x.home.value))
        : core.replicas.at(x.home.value);
  wiring.shards = core.replicas;
  wiring.members = core.wiring.members;
  wiring.router = core.wiring.outlets.router;
  wiring.host = core.wiring.outlets.host;
  wiring.watcher = source_watcher_actor{core.self};
  wiring.wall_ms = core.wiring.wall_ms;
  wiring.map = core.wiring.map;
  wiring.warn = core.wiring.warn;
  x.actor = core.self->spawn(source, std::move(wiring), *x.order);
  return {caf::actor_cast<caf::actor>(x.actor),
          x.order->kind + ' ' + x.order->namespace_name + '/' + x.order->name};
}

void source_runner::remove(const std::string& uid) {
  auto found = sources_.find(uid);
  if (found == sources_.end())
    return;
  auto& x = found->second;
  if (auto known = uids_.find(x.key);
      known != uids_.end() && known->second == uid) {
    uids_.erase(known);
    for (auto& last : core.source_reports.with_prefix(x.key + ' '))
      x.report = std::move(last);
    core.source_reports.erase(x.key + ' ');
  }
  x.gone = true;
  if (x.actor) {
    halt(x);
    return;
  }
  children.stop(uid);
  forget_asked(x);
  sources_.erase(found);
}

void source_runner::forget_asked(const child& x) {
  for (const auto& key : x.asked)
    users_.erase({key, x.uid});
}

void source_runner::ended(const std::string& uid,
                          const std::optional<caf::error>& why) {
  auto& x = sources_.at(uid);
  x.actor = nullptr;
  for (const auto& then : std::exchange(x.when_down, {}))
    then({});
  if (x.gone) {
    children.stop(uid);
    forget_asked(x);
    auto last = std::move(sources_.extract(uid).mapped());
    if (auto then = std::exchange(last.when_ended, {}))
      clean_up(std::move(last), std::move(then));
  } else if (why && x.order) {
    auto report = first_report(*x.order);
    report.standing = source_standing::failing;
    report.reason = "Died";
    report.message = from_caf(*why).detail;
    set_report(x, readable(report));
  }
}

void source_runner::tick() {
  // The runner watches the wall clock, so that sleeping sources need not.
  auto offset = core.now() - steady_ms();
  if (std::abs(offset - clock_offset_ms_) <= clock_jump_ms)
    return;
  clock_offset_ms_ = offset;
  for (const auto& [uid, x] : sources_)
    if (x.actor)
      caf::anon_send(x.actor, atom::tick_v);
}

void source_runner::take(source_report report) {
  auto found = sources_.find(report.uid);
  // An actor that is ending may still report on its previous order.
  if (found != sources_.end() && !children.is_ending(report.uid))
    set_report(found->second, std::move(report));
}

/// A report is large, so the child keeps it only while the table does not.
void source_runner::set_report(child& x, source_report report) {
  if (x.gone)
    x.report = std::move(report);
  else
    core.source_reports.put(x.key + ' ', std::move(report));
}

// -- stopping -----------------------------------------------------------------

void source_runner::halt(child& x) {
  if (children.expect_end(x.uid))
    caf::anon_send(x.actor, atom::stop_v);
}

/// Stops a source. It starts again soon, unless its shard moves meanwhile.
void source_runner::halt_for_now(child& x, answer_counter& pending) {
  if (!x.actor)
    return;
  x.when_down.push_back(pending.expect());
  children.delay(x.uid, source_rest_ms);
  halt(x);
}

void source_runner::rest(shard_id shard, answer_counter& pending) {
  for (auto& [uid, x] : sources_)
    if (x.node.empty() && x.home == shard)
      halt_for_now(x, pending);
}

void source_runner::stop(answer_counter& pending) {
  children.close();
  for (auto& entry : sources_)
    halt_for_now(entry.second, pending);
}

void source_runner::retire(const std::string& uid, std::function<void()> then) {
  auto found = sources_.find(uid);
  if (found == sources_.end()) {
    then();
    return;
  }
  if (found->second.actor) {
    found->second.when_ended = std::move(then);
    remove(uid);
    return;
  }
  auto last = found->second;
  remove(uid);
  clean_up(std::move(last), std::move(then));
}

/// Undoes what the source has set up at its origin, such as a webhook. Its
/// marks may say what that is.
void source_runner::clean_up(child x, std::function<void()> then) {
  const auto& host = core.wiring.outlets.host;
  if (!x.plan || !host) {
    then();
    return;
  }
  auto skip = [then](const caf::error&) { then(); };
  core.self
    ->request(core.replicas.at(x.home.value), farewell_timeout, atom::cursor_v,
              x.uid)
    .then(
      [this, x, then, skip, host](const std::string& place) {
        std::optional<http_call> call;
        if (x.plan->farewell)
          call = x.plan->farewell(source_position{place}.marks(), core.now());
        if (!call)
          return then();
        core.self
          ->request(host, farewell_timeout, atom::call_v, x.uid + "/farewell",
                    host_request{std::move(*call)})
          .then([then](const host_answer&) { then(); }, skip);
      },
      skip);
}

// -- on the leader of shard 0 -------------------------------------------------

/// Ends the SOURCE on its node, and removes its position.
term_task<> source_runner::tear_down(const table_row& row) {
  core.leader->starting.erase(row.object->key);
  auto document = document_in(&row);
  if (!document)
    co_return {};
  std::string uid{string_at(*document, "metadata.uid")};
  heard_.erase(uid);
  auto home = core.home_of(*row.object);
  call_address to{.node = node_of(*document), .kind = call_target::controller};
  // A temporary handle in the `co_await` would make this actor own itself.
  auto stopped
    = to.node == core.wiring.map->self() || !core.wiring.forwarding.link
        ? core.request<bool>(controller_actor{core.self}, retire_timeout,
                             atom::stop_v, uid)
        : core.request<bool>(core.wiring.forwarding.link, retire_timeout,
                             atom::call_v, to,
                             caf::make_message(atom::stop_v, uid));
  // A node that is away has stopped it, or will when it hears of the deletion.
  co_await std::move(stopped);
  // Nobody waits for these rows, because one that stays does no harm.
  auto drop = [this](const replica_actor& shard, const std::string& name) {
    core.command(shard, caf::infinite, {}, atom::commit_v,
                 cursor_commit{name, storage::no_channel, {}, false});
  };
  drop(core.replicas.at(home.value), changes_row(uid));
  // Its sink may have been on any shard.
  for (const auto& shard : core.replicas)
    drop(shard, storage::position_row(uid));
  // The SOURCE stored it the same way, so this replaces a write that waits.
  co_return co_await core.request(
    core.replicas.at(home.value), retire_timeout, atom::commit_v,
    cursor_commit{uid, storage::no_channel, {}, true});
}

} // namespace eventd::actors
