// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How CONTROLLER follows the log. controller_answers.cpp has the requests.

#include "actors/control/controller/controller.hpp"

#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "actors/base/errors/error.hpp"

namespace eventd::actors {

void controller_state::init(controller_self self, controller_wiring wiring) {
  core.self = self;
  core.wiring = std::move(wiring);
  const auto& w = core.wiring;
  core.supervising
    = {self, w.stats, w.forwarding.locals,
       [this](const std::string& line) { core.note(line, true); }};
  if (!w.queues)
    core.wiring.queues = std::make_shared<queue_hub>(
      self->system(), w.forwarding, w.members, w.wall_ms);
  for (uint32_t i = 0; i < w.shards.size(); ++i) {
    call_address to;
    to.shard = shard_id{i};
    to.kind = call_target::supervisor;
    // Opening or following twice has the same effect as doing it once.
    to.repeatable = true;
    core.supervisors.push_back(caf::actor_cast<supervisor_actor>(
      make_forwarder(self->system(), w.forwarding, to)));
    to.kind = call_target::replica;
    to.repeatable = false;
    core.replicas.push_back(caf::actor_cast<replica_actor>(
      make_forwarder(self->system(), w.forwarding, to)));
  }
  core.source_reports.start_at(core.now());
  if (w.forwarding.locals)
    w.forwarding.locals->set_controller(
      caf::actor_cast<caf::actor>(controller_actor{self}));
  self->set_down_handler([this](caf::down_msg& x) {
    for (auto* each : core.runners)
      each->down(x);
  });
  for (const auto& x : w.shards)
    self->send(x, atom::watch_v, shard_watcher_actor{self});
  self->delayed_send(self, std::chrono::milliseconds(controller_tick_ms),
                     atom::tick_v);
  self->set_exit_handler([this](caf::exit_msg& x) {
    end_reconciling();
    for (auto* each : core.runners)
      each->end();
    core.self->quit(std::move(x.reason));
  });
}

void controller_state::tick() {
  core.self->delayed_send(
    core.self, std::chrono::milliseconds(controller_tick_ms), atom::tick_v);
  if (reconciler_)
    reconciler_->tick();
  for (auto* x : core.runners)
    x->tick();
  if (++ticks_ % ticks_a_second != 0)
    return;
  for (const auto& [shard, x] : led_)
    catch_up(shard);
  give_up_on_rights();
  types_.tick();
  quotas_.tick();
  wake(nullptr);
  if (core.wiring.every_second)
    core.wiring.every_second();
}

// -- who leads ----------------------------------------------------------------

caf::result<caf::unit_t> controller_state::rest(shard_id shard) {
  auto promise = core.self->make_response_promise<caf::unit_t>();
  answer_counter pending{
    [promise](const result<void>&) mutable { promise.deliver(caf::unit); }};
  for (auto* x : core.runners)
    x->rest(shard, pending);
  pending.close();
  return promise;
}

void controller_state::set_stage(shard_id shard, lead_stage stage) {
  for (auto* x : core.runners)
    x->lead(shard, stage);
}

void controller_state::lead(shard_id shard, uint64_t node) {
  auto here = node == core.wiring.map->self();
  auto was_here = led_.erase(shard) > 0;
  if (core.wiring.forwarding.link && here != was_here)
    core.note("shard " + std::to_string(shard.value)
              + (here ? ": this node is now the leader"
                      : ": this node is no longer the leader"));
  // This node may have lost the shard and won it again in between.
  if (was_here) {
    set_stage(shard, lead_stage::none);
    if (shard == shard_id{0} && reconciler_) {
      core.wiring.forwarding.locals->set_resources(nullptr);
      core.wiring.forwarding.locals->set_store(nullptr);
      end_reconciling();
    }
  }
  if (!here)
    return settle(shard, node);
  led_[shard].turn = ++turns_;
  set_stage(shard, lead_stage::elected);
  begin_leading(shard);
}

/// Marks the shard as served once SUPERVISOR has handled all earlier messages.
void controller_state::settle(shard_id shard, uint64_t node) {
  core.after_supervisor(
    [this, shard, node] { core.wiring.map->set_served(shard, node); });
}

void controller_state::begin_reconciling() {
  core.self->request(core.wiring.shards[0], caf::infinite, atom::next_id_v)
    .then(
      [this](uint64_t channel_ids_end) {
        if (!led_.contains(shard_id{0}) || reconciler_)
          return;
        reconciler_.emplace(core, queues, channel_ids_end);
        auto self = caf::actor_cast<caf::actor>(controller_actor{core.self});
        core.wiring.forwarding.locals->set_resources(self);
        core.wiring.forwarding.locals->set_store(self);
        reconciler_->begin();
      },
      [](const caf::error&) {});
}

void controller_state::end_reconciling() {
  if (reconciler_)
    reconciler_->end();
  reconciler_.reset();
}

// -- what is stored -----------------------------------------------------------

/// The replica sends this before and after it sends all objects again. Objects
/// that it has not sent in between are gone. The others keep running.
void controller_state::reload() {
  if (!core.table.is_reloading()) {
    core.table.begin_reload();
    queues.set_reloading(true);
    return;
  }
  for (const auto& row : core.table.end_reload())
    apply(row, *row.object);
  queues.set_reloading(false);
  for (auto* each : core.runners)
    each->reloaded();
  wake_all();
}

void controller_state::changed(const std::string& key,
                               const shared_bytes& document, raft_index index) {
  if (binding_rows::is_row(key)) {
    core.table.remove(key, index.value); // Only its version changes.
    if (!document.data)
      queues.rows().remove(key, index.value);
    else if (!queues.rows().put(key, *document.data, index.value))
      core.note("the stored binding '" + key
                + "' cannot be read: it is kept, and has no effect");
    return;
  }
  auto before = document.data ? core.table.put(key, document.data, index.value)
                              : core.table.remove(key, index.value);
  const auto* row = core.table.find(key);
  if (document.data && !row)
    core.note("the stored object '" + key
              + "' cannot be read: it is kept, and has no effect");
  if (auto x = row ? row->object : before.object)
    apply(before, *x);
}

void controller_state::apply(const table_row& before, const stored_object& x) {
  if (x.kind) {
    core.index_by_shard(x, before);
    for (auto* each : core.runners)
      each->changed(x, before);
    types_.changed(x);
    quotas_.changed(x, before);
    if (reconciler_)
      reconciler_->changed(x, before);
  }
  if (!core.table.is_reloading())
    wake(&x);
}

// -- sources and workloads ----------------------------------------------------

caf::result<bool> controller_state::retire(const std::string& uid) {
  auto promise = core.self->make_response_promise<bool>();
  sources.retire(uid, [promise]() mutable { promise.deliver(true); });
  return promise;
}

caf::result<bool> controller_state::stop() {
  auto promise = core.self->make_response_promise<bool>();
  answer_counter pending{
    [promise](const result<void>&) mutable { promise.deliver(true); }};
  workloads.stop(pending);
  for (const auto& [shard, x] : led_)
    queues.rest(shard, pending);
  sources.stop(pending);
  pending.close();
  return promise;
}

controller_node_actor::behavior_type controller(controller_self self,
                                                controller_wiring wiring) {
  auto* x = &self->state;
  x->init(self, std::move(wiring));
  return {
    [x](atom::change, object_request& request) {
      return x->change(std::move(request));
    },
    [x](atom::find, const object_query& what) { return x->find(what); },
    [x](atom::watch, object_query& what, uint64_t after, uint64_t wait_ms) {
      return x->watch(std::move(what), after, wait_ms);
    },
    [x](atom::lead, shard_id shard, uint64_t node) { x->lead(shard, node); },
    [x](atom::changed, const std::string& key, const shared_bytes& document,
        raft_index index) { x->changed(key, document, index); },
    [x](atom::reload) { x->reload(); },
    [x](atom::rest, shard_id shard) { return x->rest(shard); },
    [x](atom::resource, const resource_request& request) {
      return x->old_call(request);
    },
    [x](atom::pause, const std::string& namespace_name, const std::string& name,
        bool paused) { return x->pause(namespace_name, name, paused); },
    [x](atom::change, forwarded_change& change) {
      return x->change_for_other(std::move(change.request));
    },
    [x](atom::lookup, const std::string& name) { return x->lookup(name); },
    [x](atom::report, source_report& y) { x->sources.take(std::move(y)); },
    [x](atom::report, workload_report& report) {
      x->workloads.take(std::move(report));
    },
    [x](atom::sources, bool all) { return x->sources.all_reports(all); },
    [x](atom::hook, const std::string& key, hook_request& request) {
      return x->sources.hook(key, std::move(request));
    },
    [x](atom::stop, const std::string& uid) { return x->retire(uid); },
    [x](atom::stop) { return x->stop(); },
    [x](atom::subs) { return x->subscriptions.reader.answer_all(); },
    [x](atom::chans) { return x->logs.reader.answer_all(); },
    [x](atom::confirm) { return x->confirm(); },
    [x](atom::sources, const report_query& what) {
      return x->core.source_reports.find(what);
    },
    [x](atom::sources,
        uint64_t after) -> caf::result<uint64_t, std::vector<source_report>> {
      return {x->core.source_reports.last(),
              x->core.source_reports.after(after)};
    },
    [x](atom::inquire, const std::string& key, const inquiry_request& request) {
      return x->sources.inquire(key, request);
    },
    [x](atom::await, raft_index version, const std::string& uid) {
      return x->await_runners(version, uid);
    },
    [x](atom::await, raft_index version) { return x->await_rights(version); },
    [x](atom::probe, uint64_t node) {
      return x->core.reachable().contains(node);
    },
    [x](atom::tick) { x->tick(); },
  };
}

} // namespace eventd::actors
