// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Starts and ends WORKLOADs, and writes their Pods. workload_runner_order.cpp
// finds out what they have to run.

#include "actors/control/runner/workload_runner.hpp"

#include <chrono>

#include <caf/send.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/store/edit.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// How long instances may finish their requests when another node takes over,
/// and when their object is gone.
constexpr uint64_t moved_drain_ms = 5'000;
constexpr uint64_t gone_drain_ms = 1'000;

/// The same when the node stops, which gives CONTROLLER three seconds.
constexpr std::chrono::milliseconds stop_drain{2'500};

/// The pause after a Pod could not be written.
constexpr int64_t workload_retry_ms = 1'000;

/// Longer than a planned change of leader takes.
constexpr int64_t workload_rest_ms = 2'000;

/// A deletion waits so long for the instances to end. It is answered with an
/// error after `effect_ticks`, and the instances end without it, too.
constexpr std::chrono::milliseconds instances_end_timeout{2'500};

} // namespace

void workload_runner::changed(const stored_object& x, const table_row& before) {
  if (x.kind == &pod_kind)
    return pod_changed(x);
  // After a snapshot, an old template may arrive later than its workload.
  if (x.kind->is_derived && core.table.is_reloading())
    if (auto derived = parse_document(x.document()))
      refresh(workload_of(*derived));
  if (x.kind == &service_kind || (x.kind->read_workload && x.kind->address))
    note_host(x, before);
  if (x.kind->read_workload)
    refresh(x.key);
  refresh_users(x.key);
  if (x.kind == &sink_binding_kind)
    note_binding(x, before);
}

void workload_runner::tick() {
  core.wiring.hosts->sweep(steady_ms());
}

void workload_runner::take_over(const table_row& row) {
  if (row.object->kind->read_workload)
    refresh(row.object->key);
}

void workload_runner::let_go(shard_id) {
  std::vector<std::string> moved;
  for (const auto& [uid, x] : workloads_)
    if (!is_ours(x.home, x.node))
      moved.push_back(uid);
  for (const auto& uid : moved)
    remove(uid, moved_drain_ms);
}

/// Compares what runs with what the object asks for.
void workload_runner::refresh(const std::string& key) {
  const auto* row = core.table.find_live(key);
  auto document = document_in(row);
  std::string uid{document ? string_at(*document, "metadata.uid") : ""};
  if (auto known = uids_.find(key);
      known != uids_.end() && known->second != uid)
    remove(std::string{known->second}, gone_drain_ms);
  child seen;
  if (document && row->object->kind->role == kind_role::source)
    seen.node = string_at(*document, "spec.nodeName");
  core.wiring.hosts->bind(key, parse_number(seen.node).value_or(0));
  if (!row || !document)
    return;
  seen.home = core.home_of(*row->object);
  if (!is_ours(seen.home, seen.node))
    return remove(uid, moved_drain_ms);
  auto& x = workloads_[uid];
  x.home = seen.home;
  x.node = seen.node;
  if (uids_.emplace(key, uid).second) {
    x.uid = uid;
    x.key = key;
    x.kind = row->object->kind;
    x.namespace_name = row->object->namespace_name();
    x.name = row->object->name();
    x.is_gone = false;
    for (const auto& owned : core.table.owned_by(uid))
      if (const auto* pod = core.table.find_live(owned);
          pod && pod->object->kind == &pod_kind)
        x.pods.saw(std::string{pod->object->name()});
  }
  follow(x, *document);
}

void workload_runner::follow(child& x, const json::object& document) {
  forget_asked(x);
  auto order = make_order(x, document);
  auto is_source = x.kind->role == kind_role::source;
  auto waits = must_wait(x, document);
  // The instances that run already keep their present sink meanwhile.
  if (waits && !is_source && x.actor)
    return write_pods(x);
  x.order = order && !waits ? std::optional{std::move(*order)} : std::nullopt;
  if (is_source && (!x.order || !x.actor)) {
    auto report = first_report(x);
    report.status["observedGeneration"] = generation_of(document);
    report_source(x, std::move(report));
  }
  if (!x.order)
    halt(x, moved_drain_ms);
  else if (x.actor && !children.is_ending(x.uid))
    caf::anon_send(x.actor, atom::configure_v, *x.order);
  children.start(x.uid);
  write_pods(x);
}

source_report workload_runner::first_report(const child& x) const {
  source_report made;
  made.uid = x.uid;
  made.name = x.namespace_name + '/' + x.name;
  made.kind = x.kind->name;
  return made;
}

void workload_runner::report_source(const child& x, source_report made) {
  if (x.refusal) {
    made.standing = source_standing::broken;
    made.reason = x.refusal->reason.empty() ? "Invalid" : x.refusal->reason;
    made.message = x.refusal->detail;
  }
  core.source_reports.put(x.key + ' ', readable(std::move(made)));
}

spawned_child workload_runner::spawn(const std::string& uid) {
  auto& x = workloads_.at(uid);
  if (!x.order)
    return {};
  const auto& w = core.wiring;
  workload_wiring made;
  made.uid = x.uid;
  made.router = w.outlets.router;
  made.host = w.outlets.host;
  made.watcher = workload_watcher_actor{core.self};
  if (x.kind->role == kind_role::source)
    made.source = first_report(x);
  made.processes = processes_;
  made.wall_ms = w.wall_ms;
  made.new_uid = w.new_uid;
  made.event_json = w.outlets.event_json;
  made.note = w.note;
  x.actor = spawn_workload(core.self->system(), std::move(made), *x.order);
  return {caf::actor_cast<caf::actor>(x.actor),
          std::string{x.kind->name} + ' ' + x.namespace_name + '/' + x.name,
          call_target::workload, x.key};
}

void workload_runner::halt(child& x, uint64_t drain_ms) {
  if (children.expect_end(x.uid))
    caf::anon_send(x.actor, atom::stop_v, drain_ms);
}

void workload_runner::remove(const std::string& uid, uint64_t drain_ms) {
  auto found = workloads_.find(uid);
  if (found == workloads_.end() || std::exchange(found->second.is_gone, true))
    return;
  auto& x = found->second;
  uids_.erase(x.key);
  core.source_reports.erase(x.key + ' ');
  forget_asked(x);
  x.order.reset();
  halt(x, drain_ms);
  if (!x.actor)
    ended(uid, {});
}

void workload_runner::ended(const std::string& uid,
                            const std::optional<caf::error>& why) {
  auto& x = workloads_.at(uid);
  x.actor = nullptr;
  if (x.is_gone) {
    children.stop(uid);
    workloads_.erase(uid);
    return;
  }
  // `tear_down` has ended it, and this node is about to hear of the deletion.
  if (why && !is_crash(*why))
    children.delay(uid, workload_rest_ms);
  x.pods.want({});
  write_pods(x);
}

/// The program of a ContainerSource should not run on two nodes at a time.
/// Other instances keep serving until the shard has moved.
void workload_runner::rest(shard_id shard, answer_counter&) {
  for (auto& [uid, x] : workloads_) {
    if (!x.actor || x.kind->role != kind_role::source || !x.node.empty()
        || x.home != shard)
      continue;
    children.delay(uid, workload_rest_ms);
    halt(x, 0);
  }
}

/// The gateway has waited only for its own clients, not those of other nodes.
void workload_runner::stop(answer_counter& pending) {
  children.close();
  for (auto& [uid, x] : workloads_) {
    if (!x.actor)
      continue;
    halt(x, stop_drain.count());
    auto done = pending.expect();
    core.self->request(x.actor, stop_drain, atom::rest_v)
      .then([done](bool) { done({}); },
            [done](const caf::error&) { done({}); });
  }
}

// -- Pods ---------------------------------------------------------------------

void workload_runner::take(workload_report report) {
  auto found = workloads_.find(report.uid);
  if (found == workloads_.end() || found->second.is_gone)
    return;
  auto& x = found->second;
  if (report.source && !children.is_ending(x.uid))
    report_source(x, std::move(*report.source));
  if (report.source && x.order && report.started == x.order->generation)
    if (auto document = document_in(core.table.find_live(x.key)))
      x.started = std::move(*document);
  x.pods.want(std::move(report.pods));
  write_pods(x);
}

void workload_runner::pod_changed(const stored_object& pod) {
  auto document = parse_document(pod.document());
  auto uid = uids_.find(document ? workload_of(*document) : "");
  if (uid == uids_.end())
    return;
  auto& x = workloads_.at(uid->second);
  std::string name{pod.name()};
  if (core.table.find_live(pod.key)) {
    x.pods.saw(name);
  } else {
    x.pods.saw_deletion(name);
    if (x.actor)
      caf::anon_send(x.actor, atom::evict_v, name);
  }
  write_pods(x);
}

/// A node writes Pods like any client, through the leader of shard 0.
void workload_runner::write_pods(child& x) {
  if (x.is_gone || children.is_closed() || x.is_write_delayed)
    return;
  if (!core.wiring.members.all_speak(feature::workloads))
    return write_pods_later(x);
  auto change = x.pods.next();
  if (!change)
    return;
  object_request made;
  made.version = pod_kind.version;
  made.plural = pod_kind.plural;
  made.namespace_name = x.namespace_name;
  made.name = change->name;
  made.body = change->document;
  made.verb = made.body.empty() ? object_verb::remove : object_verb::replace;
  made.subresource = made.body.empty() ? "" : pod_by_node;
  done_handler finish = [this, uid = x.uid, change](const result<void>& done) {
    finish_write(uid, *change, done);
  };
  if (change->document.empty())
    finish = unless_not_found(std::move(finish));
  core.self
    ->request(controller_actor{core.self}, caf::infinite, atom::change_v,
              std::move(made))
    .then([finish](const object_response&) { finish({}); },
          [finish](const caf::error& why) { finish(from_caf(why)); });
}

void workload_runner::finish_write(const std::string& uid,
                                   const pod_writer::change& what,
                                   const result<void>& done) {
  auto found = workloads_.find(uid);
  if (found == workloads_.end())
    return;
  auto& x = found->second;
  x.pods.finish(what, done.has_value());
  if (done)
    return write_pods(x);
  // These pass by themselves: an election, or a deletion that came first.
  auto why = done.error();
  if (!is_unavailable(why) && why != ec::not_found && why != ec::conflict
      && std::exchange(x.write_problem, why.detail) != why.detail)
    core.note("the Pod " + x.namespace_name + '/' + what.name
              + " cannot be stored, so the status of its "
              + std::string{x.kind->name} + " is out of date: " + why.detail);
  write_pods_later(x);
}

void workload_runner::write_pods_later(child& x) {
  x.is_write_delayed = true;
  run_after(core.self, workload_retry_ms, [this, uid = x.uid] {
    if (auto found = workloads_.find(uid); found != workloads_.end()) {
      found->second.is_write_delayed = false;
      write_pods(found->second);
    }
  });
}

// -- on the leader of shard 0 -------------------------------------------------

/// Each node routes requests to the hosts of Services.
placement workload_runner::where(const stored_object& x) const {
  return {{core.home_of(x)}, true};
}

term_task<> workload_runner::tear_down(const table_row& row) {
  co_await core.request<end_answer>(core.wiring.groups, instances_end_timeout,
                                    atom::stop_v, row.object->key,
                                    end_request{});
  co_return {}; // The object is removed even if the request has failed.
}

} // namespace eventd::actors
