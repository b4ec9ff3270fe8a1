// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the log says, and what follows from it. controller_answers.cpp has what
// others ask.

#include "actors/controller/controller.hpp"

#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "actors/protocol/error.hpp"

namespace eventd::actors {

void controller_state::init(controller_self self, controller_wiring wiring) {
  core_.self = self;
  core_.wiring = std::move(wiring);
  const auto& w = core_.wiring;
  for (uint32_t i = 0; i < w.shards.size(); ++i) {
    call_address to;
    to.shard = shard_id{i};
    to.kind = call_target::supervisor;
    // Opening and following twice is the same as once.
    to.repeatable = true;
    core_.supervisors.push_back(caf::actor_cast<supervisor_actor>(
      self->spawn(forwarder, w.forwarding, to)));
    to.kind = call_target::replica;
    to.repeatable = false;
    core_.replicas.push_back(
      caf::actor_cast<replica_actor>(self->spawn(forwarder, w.forwarding, to)));
  }
  runner_.emplace(core_);
  sources_.emplace(core_, source_watcher_actor{self});
  source_reports_.start_at(core_.now());
  sources_->on_report = [this](const std::string& key, const std::string& x) {
    if (x.empty())
      source_reports_.erase(key + ' ');
    else
      source_reports_.put(key + ' ', x);
  };
  if (w.forwarding.locals)
    w.forwarding.locals->set_controller(
      caf::actor_cast<caf::actor>(controller_actor{self}));
  self->set_down_handler([this](caf::down_msg& x) {
    sources_->down(x);
    groups_.down(x);
  });
  for (const auto& x : w.shards)
    self->send(x, atom::watch_v, shard_watcher_actor{self});
  self->delayed_send(self, std::chrono::milliseconds(keeper_tick_ms),
                     atom::tick_v);
  self->set_exit_handler([this](caf::exit_msg& x) {
    if (keeper_)
      keeper_->end();
    keeper_ = nullptr;
    sources_->end_all();
    groups_.end_all();
    core_.self->quit(std::move(x.reason));
  });
}

void controller_state::tick() {
  core_.self->delayed_send(
    core_.self, std::chrono::milliseconds(keeper_tick_ms), atom::tick_v);
  if (keeper_)
    keeper_->tick();
  sources_->tick();
  if (++ticks_ % keeper_ticks_a_second != 0)
    return;
  for (const auto& [shard, x] : led_)
    catch_up(shard);
  give_up_on_rights();
  groups_.restart();
  types_.tick();
  wake(nullptr);
  if (core_.wiring.every_second)
    core_.wiring.every_second();
}

// -- who leads ----------------------------------------------------------------

/// Sources, groups and subscriptions come to rest side by side.
caf::result<caf::unit_t> controller_state::rest(shard_id shard) {
  auto promise = core_.self->make_response_promise<caf::unit_t>();
  auto rested = [promise, open = std::make_shared<int>(3)]() mutable {
    if (--*open == 0)
      promise.deliver(caf::unit);
  };
  sources_->rest(shard, rested);
  groups_.rest(shard, rested);
  // An answer without a value needs an untyped request in CAF 0.17.
  core_.self
    ->request(caf::actor_cast<caf::actor>(core_.wiring.supervisor),
              caf::infinite, atom::rest_v, shard)
    .then(rested, [rested](const caf::error&) mutable { rested(); });
  return promise;
}

void controller_state::lead(shard_id shard, uint64_t node) {
  auto here = node == core_.wiring.map->self();
  auto was_here = led_.erase(shard) > 0;
  if (core_.wiring.forwarding.link && here != was_here)
    core_.note("shard " + std::to_string(shard.value)
               + (here ? " is led here now" : " is led here no more"));
  // It may have been lost and won again in between.
  if (was_here) {
    runner_->let_go(shard);
    sources_->let_go(shard);
    groups_.lead(shard, false);
    if (shard == shard_id{0} && keeper_) {
      core_.wiring.forwarding.locals->set_resources(nullptr);
      core_.wiring.forwarding.locals->set_store(nullptr);
      std::exchange(keeper_, nullptr)->end();
    }
  }
  if (!here)
    return settle(shard, node);
  led_[shard].turn = ++turns_;
  groups_.lead(shard, true);
  begin_leading(shard);
}

/// Told once SUPERVISOR has taken all that was sent before.
void controller_state::settle(shard_id shard, uint64_t node) {
  core_.self->request(core_.wiring.supervisor, caf::infinite, atom::chans_v)
    .then(
      [this, shard, node](const std::vector<channel_status>&) {
        core_.wiring.map->set_served(shard, node);
      },
      [](const caf::error&) {});
}

void controller_state::begin_keeping() {
  core_.self->request(core_.wiring.shards[0], caf::infinite, atom::resource_v)
    .then(
      [this](uint64_t channel_ids_end) {
        if (!runner_->leads(shard_id{0}) || keeper_)
          return;
        keeper_ = std::make_shared<object_keeper>(core_, channel_ids_end);
        auto self = caf::actor_cast<caf::actor>(controller_actor{core_.self});
        core_.wiring.forwarding.locals->set_resources(self);
        core_.wiring.forwarding.locals->set_store(self);
        keeper_->begin();
      },
      [](const caf::error&) {});
}

// -- what is stored -----------------------------------------------------------

/// Told before all objects are told again, and behind them: what was not among
/// them is gone. The others run on.
void controller_state::reload() {
  if (!core_.table.is_reloading()) {
    core_.table.begin_reload();
    return;
  }
  for (const auto& row : core_.table.end_reload())
    apply(row, *row.object);
  wake_all();
}

void controller_state::changed(const std::string& key,
                               const shared_bytes& document, raft_index index) {
  auto before = document.data ? core_.table.put(key, document.data, index.value)
                              : core_.table.remove(key, index.value);
  const auto* row = core_.table.find(key);
  if (document.data && !row)
    core_.note("the stored object '" + key
               + "' cannot be read: it is kept, and has no effect");
  if (auto x = row ? row->object : before.object)
    apply(before, *x);
}

void controller_state::apply(const table_row& before, const stored_object& x) {
  runner_->changed(x, before);
  sources_->changed(x);
  groups_.changed(x);
  types_.changed(x);
  if (keeper_)
    keeper_->changed(x);
  if (!core_.table.is_reloading())
    wake(&x);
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
    [x](atom::rest, shard_id shard) -> caf::result<caf::unit_t> {
      return x->rest(shard);
    },
    [x](atom::resource, const resource_request& request) {
      return x->old_call(request);
    },
    [x](atom::pause, const std::string& namespace_name, const std::string& name,
        bool paused) { return x->pause(namespace_name, name, paused); },
    [x](atom::change, const std::string& request) {
      return x->change_for_other(request);
    },
    [x](atom::lookup, const std::string& name) { return x->lookup(name); },
    [x](atom::report, const std::string& uid, std::string& report) {
      x->source_told(uid, std::move(report));
    },
    [x](atom::sources, bool all) { return x->sources(all); },
    [x](atom::hook, const std::string& key, const std::string& request) {
      return x->hook(key, request);
    },
    [x](atom::stop, const std::string& uid) { return x->end_source(uid); },
    [x](atom::subs) { return x->subscriptions(); },
    [x](atom::chans) { return x->channels(); },
    [x](atom::confirm) { return x->confirm(); },
    [x](atom::sources, const std::string& prefix) {
      return x->source_reports().with_prefix(prefix);
    },
    [x](atom::sources,
        uint64_t after) -> caf::result<uint64_t, std::vector<std::string>> {
      return {x->source_reports().last(), x->source_reports().after(after)};
    },
    [x](atom::await, raft_index version, const std::string& uid) {
      return x->await_runners(version, uid);
    },
    [x](atom::await, raft_index version) { return x->await_rights(version); },
    [x](atom::probe, uint64_t node) {
      return x->core().reachable().contains(node);
    },
    [x](atom::tick) { x->tick(); },
  };
}

} // namespace eventd::actors
