// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/supervisor/supervisor.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/channel/channel.hpp"
#include "actors/channel/delayed/schedule.hpp"
#include "actors/extensions/engine/bridge.hpp"
#include "actors/extensions/engine/partition_log.hpp"
#include "actors/subscription/cursor_history.hpp"
#include "actors/subscription/subscription.hpp"

namespace eventd::actors {

namespace {

std::string label_of(const channel_info& x) {
  return x.namespace_name + "/" + x.name;
}

std::string label_of(const subscription_spec& x) {
  return x.namespace_name + "/" + x.name;
}

failure not_here(const std::string& channel) {
  return {ec::not_leader, "another node leads the shard of channel " + channel};
}

/// Counts the flawed messages of a topic, and logs a cause once a minute.
auto flaw_reporter(const supervisor_wiring& wiring, const channel_settings& x) {
  return [stats = wiring.stats, warn = wiring.warn, now_ms = wiring.wall_ms,
          topic = x.topic, due_ms = int64_t{0}](
           uint64_t count, const std::string& cause) mutable {
    stats->flawed_messages += count;
    if (!warn || !topic || now_ms() < due_ms)
      return;
    due_ms = now_ms() + 60'000;
    warn("topic " + topic->name + ": " + cause);
  };
}

/// If a SCHEDULE or BRIDGE crashes, its log ends too, and both start again.
template <class Helper, class Log>
void tie_to_log(const Helper& helper, const char* role, const Log& log) {
  caf::actor_cast<caf::abstract_actor*>(helper)->attach_functor(
    [role, address = log.address()](const caf::error& why) {
      if (auto actor = caf::actor_cast<caf::actor>(address);
          actor && is_crash(why))
        caf::anon_send(
          actor,
          caf::exit_msg{{},
                        to_caf(failure{ec::actor_died,
                                       std::string{"its "} + role
                                         + " died: " + from_caf(why).detail})});
    });
}

schedule_actor spawn_schedule_beside(const caf::actor& log,
                                     const channel_info& info,
                                     const channel_wiring& x) {
  auto schedule = spawn_schedule(
    log->home_system(), {info,
                         log,
                         x.shard,
                         x.reader,
                         {},
                         caf::actor_cast<supervisor_node_actor>(x.supervisor),
                         x.stats,
                         x.wall_ms,
                         x.reserve,
                         x.map});
  tie_to_log(schedule, "schedule", log);
  return schedule;
}

/// The name of a channel that has moved leads to its PARTITIONER.
bool is_sealed_log(const channel_info& info, const channel_settings& settings) {
  return settings.has_moved && !partition_in(info.name);
}

/// A subscription with a damaged cursor gets no position until somebody seeks.
bool has_started(const subscription_status& x) {
  return x.ready || x.paused_reason == "CorruptRecord";
}

/// An actor that ends while it rests never answers in CAF 0.17.
constexpr std::chrono::milliseconds children_rest_timeout{rest_ms_max + 250};

} // namespace

void supervisor_state::init(pointer self, supervisor_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  supervising_ = {self_, wiring_.stats, wiring_.locals, wiring_.warn};
  subscription_reports_.start_at(wiring_.wall_ms());
  self_->set_down_handler([this](caf::down_msg& x) { down(x); });
  for (const auto& x : wiring_.vital)
    self_->monitor(x.address);
}

// -- starting -----------------------------------------------------------------

spawned_child supervisor_state::spawn(channel_child& x) {
  auto actor = spawn_log(x);
  x.actor = caf::actor_cast<channel_actor>(actor);
  start_bridge(x);
  start_schedule(x);
  if (wiring_.locals)
    wiring_.locals->set_channel(x.info.id, actor);
  if (!is_sealed_log(x.info, x.settings))
    self_->send(wiring_.directory, atom::route_v, label_of(x.info), x.actor);
  for (const auto& uid : x.subscriptions)
    subscription_actors_.start(uid);
  return {actor, "channel " + label_of(x.info)};
}

/// No other node may call it any more.
void supervisor_state::leave(const channel_child& x) {
  if (wiring_.locals)
    wiring_.locals->erase_channel(x.info.id);
  if (wiring_.locals && x.bridge)
    wiring_.locals->erase_channel(bridge_id(x.info.id));
  if (wiring_.locals && partition_in(x.info.name) == 0)
    wiring_.locals->erase_channel(schedule_id(whole_id(x.info.id)));
  channel_reports_.erase(report_key(x.info));
}

void supervisor_state::leave(subscription_child& x) {
  subscription_reports_.erase(report_key(x.spec));
  if (x.awaited.pending())
    x.awaited.deliver(false);
  subscription_actors_.stop(x.spec.uid);
}

spawned_child supervisor_state::spawn(subscription_child& x) {
  const auto* owner = &channels_.at(x.channel);
  if (!owner->actor)
    return {}; // It starts with its channel.
  subscription_wiring wiring;
  wiring.channel = owner->actor;
  wiring.info = owner->info;
  wiring.replica = wiring_.shards.at(owner->info.shard.value);
  wiring.router = wiring_.router;
  wiring.groups = wiring_.groups;
  wiring.map = wiring_.map;
  wiring.supervisor = supervisor_self_actor{self_};
  wiring.stats = wiring_.stats;
  wiring.seed = next_seed_++;
  wiring.warn = wiring_.warn;
  wiring.wall_ms = wiring_.wall_ms;
  wiring.compute = wiring_.compute;
  wiring.teams = teams_;
  wiring.is_paused = wiring_.pauses_deliveries;
  x.actor = self_->spawn(subscription, std::move(wiring), x.spec);
  return {caf::actor_cast<caf::actor>(x.actor),
          "subscription " + label_of(x.spec), call_target::subscription,
          label_of(x.spec)};
}

// -- ending -------------------------------------------------------------------

void supervisor_state::down(const caf::down_msg& message) {
  const auto& [address, why] = message;
  for (const auto& x : wiring_.vital)
    if (x.address == address && why != caf::exit_reason::user_shutdown)
      wiring_.fatal(x.name, from_caf(why));
  if (auto left = leaving_.extract(address))
    forget_cursor(std::move(left.mapped()));
  if (ending_.erase(address) > 0 && ending_.empty())
    stopped_.deliver(caf::unit);
  channel_actors_.down(message);
  subscription_actors_.down(message);
}

void supervisor_state::ended(channel_child& x,
                             const std::optional<caf::error>& why) {
  x.actor = nullptr;
  if (x.info.in_memory)
    report(x.info.id, {});
  // Subscriptions do not monitor their channel, because CAF keeps the monitor
  // of an actor that has ended.
  auto reason
    = to_caf(failure{why && is_crash(*why) ? ec::actor_died : ec::not_ready,
                     "its channel " + x.info.name + " ended"});
  for (const auto& uid : x.subscriptions)
    if (const auto& actor = subscriptions_.at(uid).actor)
      self_->send_exit(actor, reason);
}

void supervisor_state::ended(subscription_child& x) {
  x.actor = nullptr;
  auto status = subscription_reports_.at(report_key(x.spec));
  status.ready = false;
  subscription_reports_.put(report_key(x.spec), std::move(status));
}

// -- requests -----------------------------------------------------------------

caf::result<channel_actor>
supervisor_state::open(const channel_info& info,
                       const channel_settings& settings) {
  if (stopping_ || !leads(info.shard))
    return to_caf(not_here(label_of(info)));
  auto [found, fresh] = channels_.try_emplace(info.id);
  auto& x = found->second;
  auto has_new_topic = x.settings.topic != settings.topic;
  x.settings = settings;
  if (is_sealed_log(info, settings))
    self_->send(wiring_.directory, atom::unroute_v, label_of(info));
  if (fresh) {
    x.info = info;
    by_name_[label_of(info)] = info.id;
    channel_status status;
    status.info = info;
    channel_reports_.put(report_key(info), std::move(status));
    channel_actors_.start(info.id);
  } else if (x.actor) {
    self_->send(x.actor, atom::configure_v, settings);
    if (x.schedule)
      caf::anon_send(x.schedule, atom::configure_v, settings);
    if (has_new_topic)
      start_bridge(x);
  }
  return x.actor;
}

void supervisor_state::shut(channel_id id) {
  auto found = channels_.find(id);
  if (found == channels_.end())
    return;
  self_->send(wiring_.directory, atom::unroute_v, label_of(found->second.info));
  by_name_.erase(label_of(found->second.info));
  leave(found->second);
  for (const auto& uid : found->second.subscriptions)
    leave(subscriptions_.extract(uid).mapped());
  channels_.erase(found);
  channel_actors_.stop(id);
}

void supervisor_state::release(shard_id shard) {
  std::vector<channel_id> gone;
  for (const auto& [id, x] : channels_)
    if (x.info.shard == shard)
      gone.push_back(id);
  for (auto id : gone)
    shut(id);
}

supervisor_state::channel_child*
supervisor_state::channel_named(const std::string& name) {
  auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : &channels_.at(found->second);
}

caf::result<subscription_actor>
supervisor_state::follow(const subscription_spec& spec) {
  auto known = subscriptions_.find(spec.uid);
  if (known != subscriptions_.end()) {
    auto& x = known->second;
    // Another node only ends a pause. All else comes from this node's table,
    // so that a URL never meets the secrets that were meant for another.
    if (spec.is_complete || !x.spec.is_complete)
      x.spec = spec;
    // Without a subscriber, it still waits for an object that it refers to.
    if (!x.spec.subscriber_uri.empty())
      x.spec.paused = spec.paused;
    if (x.actor)
      self_->send(x.actor, atom::configure_v, x.spec);
    return x.actor;
  }
  auto channel = spec.namespace_name + "/" + spec.channel;
  auto* owner = channel_named(channel);
  if (stopping_ || (owner == nullptr && wiring_.map))
    return to_caf(not_here(channel));
  if (owner == nullptr)
    return to_caf(failure{ec::not_found, "no channel " + channel});
  auto& x = subscriptions_[spec.uid];
  x.spec = spec;
  // Known before it runs, so that it ends with its channel all the same.
  x.channel = owner->info.id;
  owner->subscriptions.insert(spec.uid);
  subscription_status status;
  status.uid = spec.uid;
  status.namespace_name = spec.namespace_name;
  status.name = spec.name;
  status.channel = spec.channel;
  subscription_reports_.put(report_key(spec), std::move(status));
  subscription_actors_.start(spec.uid);
  return x.actor;
}

void supervisor_state::pause(const std::string& uid) {
  auto found = subscriptions_.find(uid);
  if (found == subscriptions_.end())
    return;
  auto& x = found->second;
  x.spec.paused = true;
  if (x.actor)
    self_->send(x.actor, atom::configure_v, x.spec);
}

caf::result<caf::unit_t> supervisor_state::unfollow(const std::string& uid) {
  auto found = subscriptions_.find(uid);
  if (found == subscriptions_.end())
    return caf::unit;
  auto x = std::move(found->second);
  leave(x);
  subscriptions_.erase(found);
  auto address = x.actor ? x.actor.address() : caf::actor_addr{};
  auto& owner = channels_.at(x.channel);
  owner.subscriptions.erase(uid);
  auto promise = self_->make_response_promise<caf::unit_t>();
  leaving_child left{uid, x.channel, wiring_.shards.at(owner.info.shard.value),
                     promise};
  // It may be in the middle of a commit, which would put its cursor back:
  // once it is down, all that it sent lies before the cursor's removal.
  if (address)
    leaving_.emplace(std::move(address), std::move(left));
  else
    forget_cursor(std::move(left));
  return promise;
}

void supervisor_state::forget_cursor(leaving_child x) {
  // An answer of `unit_t` is an empty message, which a typed request's
  // continuation refuses in CAF 0.17; the untyped one takes it.
  auto promise = std::move(x.promise);
  self_
    ->request(caf::actor_cast<caf::actor>(x.shard), caf::infinite,
              atom::commit_v,
              cursor_commit{std::move(x.uid), whole_id(x.channel), {}, true})
    .then([promise]() mutable { promise.deliver(caf::unit); },
          [promise](const caf::error& why) mutable { promise.deliver(why); });
}

// -- the actor ----------------------------------------------------------------

supervisor_node_actor::behavior_type supervisor(supervisor_state::pointer self,
                                                supervisor_wiring wiring) {
  self->state.init(self, std::move(wiring));
  return {
    [self](atom::open, const channel_info& info,
           const channel_settings& settings) {
      return self->state.open(info, settings);
    },
    [self](atom::vacate, shard_id shard) { self->state.release(shard); },
    [self](atom::rest, shard_id shard) { return self->state.rest(shard); },
    [self](atom::pause, const std::string& uid) { self->state.pause(uid); },
    [self](atom::shut, channel_id id) {
      self->state.shut(id);
      return caf::unit;
    },
    [self](atom::follow, const subscription_spec& spec) {
      return self->state.follow(spec);
    },
    [self](atom::unfollow, const std::string& uid) {
      return self->state.unfollow(uid);
    },
    [self](atom::lookup, const std::string& name) {
      return self->state.lookup(name);
    },
    [self](atom::report, subscription_status& x) {
      self->state.report(std::move(x));
    },
    [self](atom::report, channel_status& x) {
      self->state.report(std::move(x));
    },
    [self](atom::report, channel_id id, schedule_report& x) {
      self->state.report(id, std::move(x));
    },
    [self](atom::subs) { return self->state.subscriptions().with_prefix(""); },
    [self](atom::chans) { return self->state.channels().with_prefix(""); },
    [self](atom::subs, const report_query& what) {
      return self->state.subscriptions().find(what);
    },
    [self](atom::chans, const report_query& what) {
      return self->state.channels().find(what);
    },
    [self](atom::subs, uint64_t after)
      -> caf::result<uint64_t, std::vector<subscription_status>> {
      const auto& all = self->state.subscriptions();
      return {all.last(), all.after(after)};
    },
    [self](atom::await, const std::string& uid) {
      return self->state.await(uid);
    },
    [self](atom::stop) { return self->state.stop(); },
  };
}

// -- the actors of a log ------------------------------------------------------

caf::actor supervisor_state::spawn_log(const channel_child& x) {
  if (x.info.id != whole_id(x.info.id))
    return self_->spawn<partition_log>(
      x.info, x.settings,
      partition_wiring{wiring_.engines, wiring_.shards.at(x.info.shard.value),
                       supervisor_self_actor{self_}, wiring_.stats->memory,
                       wiring_.wall_ms, flaw_reporter(wiring_, x.settings)});
  channel_wiring wiring;
  wiring.shard = wiring_.shards.at(x.info.shard.value);
  wiring.reader = wiring_.readers.at(next_reader_++ % wiring_.readers.size());
  wiring.supervisor = supervisor_self_actor{self_};
  wiring.tail = wiring_.tail;
  wiring.stats = wiring_.stats;
  wiring.wall_ms = wiring_.wall_ms;
  wiring.reserve = wiring_.reserve;
  wiring.map = wiring_.map;
  wiring.needs_of = needs_of_cursor;
  wiring.index = wiring_.index;
  wiring.members = wiring_.members;
  wiring.compute = wiring_.compute;
  wiring.lookup_readers = wiring_.readers;
  if (!partition_in(x.info.name))
    wiring.spawn_schedule = spawn_schedule_beside;
  return caf::actor_cast<caf::actor>(
    self_->spawn(channel, x.info, x.settings, std::move(wiring)));
}

/// A CHANNEL starts its own SCHEDULE when it needs one. That of a channel in an
/// engine runs beside the first partition, and ends with it.
void supervisor_state::start_schedule(channel_child& x) {
  if (partition_in(x.info.name) != 0 || !wiring_.locals)
    return;
  auto made = spawn_schedule(
    self_->system(),
    {x.info, caf::actor_cast<caf::actor>(x.actor),
     wiring_.shards.at(x.info.shard.value),
     wiring_.readers.at(next_reader_++ % wiring_.readers.size()),
     wiring_.directory, supervisor_node_actor{self_}, wiring_.stats,
     wiring_.wall_ms, wiring_.reserve, wiring_.map, x.settings.has_moved});
  tie_to_log(made, "schedule", x.actor);
  x.schedule = caf::actor_cast<caf::actor>(made);
  caf::anon_send(x.schedule, atom::configure_v, x.settings);
  wiring_.locals->set_channel(schedule_id(whole_id(x.info.id)), x.schedule);
}

/// A BRIDGE ends by itself when its CHANNEL does.
void supervisor_state::start_bridge(channel_child& x) {
  if (auto old = std::exchange(x.bridge, nullptr))
    self_->send_exit(old, caf::exit_reason::user_shutdown);
  if (x.settings.topic && x.info.id == whole_id(x.info.id))
    x.bridge = spawn_bridge(self_->system(),
                            {wiring_.engines, x.settings.topic, x.actor,
                             wiring_.warn, flaw_reporter(wiring_, x.settings)});
  if (x.bridge)
    tie_to_log(x.bridge, "bridge", x.actor);
  if (x.bridge && wiring_.locals)
    wiring_.locals->set_channel(bridge_id(x.info.id), x.bridge);
}

// -- reports ------------------------------------------------------------------

std::string supervisor_state::report_key(const channel_info& x) {
  return report_prefix(x.namespace_name, x.name);
}

/// Subscriptions of different kinds may have the same name.
std::string supervisor_state::report_key(const subscription_spec& x) {
  return report_prefix(x.namespace_name, x.name) + x.uid;
}

caf::result<subscription_actor>
supervisor_state::lookup(const std::string& name) const {
  auto found = subscription_reports_.with_prefix(name + ' ');
  std::erase_if(found, [&name](const subscription_status& x) {
    return partition_in(x.name) != partition_in(name);
  });
  if (found.empty()) // CONTROLLER asks only for those that exist.
    return to_caf(failure{ec::not_ready, "subscription "
                                           + std::string{whole_name(name)}
                                           + " has not started yet"});
  if (const auto& actor = subscriptions_.at(found.front().uid).actor)
    return actor;
  return to_caf(failure{ec::actor_died, "subscription "
                                          + std::string{whole_name(name)}
                                          + " is restarting"});
}

void supervisor_state::report(subscription_status x) {
  auto found = subscriptions_.find(x.uid);
  if (found == subscriptions_.end())
    return;
  auto& child = found->second;
  if (has_started(x) && child.awaited.pending())
    std::exchange(child.awaited, {}).deliver(true);
  subscription_reports_.put(report_key(child.spec), std::move(x));
}

void supervisor_state::report(channel_status x) {
  auto found = channels_.find(x.info.id);
  if (found == channels_.end())
    return;
  // An in-memory channel gets a new epoch each time that it starts.
  found->second.info.epoch = x.info.epoch;
  auto key = report_key(found->second.info);
  const auto& before = channel_reports_.at(key);
  x.scheduled = before.scheduled;
  x.spilled = nullptr; // The copies go with their CHANNEL.
  if (const auto *now = x.held.first(), *was = before.held.first();
      now && wiring_.warn
      && !(was && was->reason == now->reason && was->name == now->name))
    wiring_.warn(describe(x.held, x.info.namespace_name, x.info.name));
  if (x.dedup.wanted_ms() > 0 && wiring_.warn)
    if (auto now_ms = wiring_.wall_ms();
        x.dedup.falls_short(now_ms) && !before.dedup.falls_short(now_ms))
      wiring_.warn(
        "the dedup window of " + x.info.namespace_name + '/' + x.info.name
        + " is shorter than configured, so duplicates may be stored: "
        + std::string{x.dedup.explanation()});
  channel_reports_.put(key, std::move(x));
}

void supervisor_state::report(channel_id id, schedule_report x) {
  auto found = channels_.find(id);
  if (found == channels_.end())
    return;
  auto key = report_key(found->second.info);
  auto status = channel_reports_.at(key);
  status.scheduled = std::move(x);
  channel_reports_.put(key, std::move(status));
}

/// SUBSCRIPTION answers `status` only after it has handled its new spec.
caf::result<bool> supervisor_state::await(const std::string& uid) {
  auto found = subscriptions_.find(uid);
  if (found == subscriptions_.end() || !found->second.actor)
    return uid.empty();
  auto promise = self_->make_response_promise<bool>();
  self_->request(found->second.actor, caf::infinite, atom::status_v)
    .then(
      [this, promise](const subscription_status& now) mutable {
        auto child = subscriptions_.find(now.uid);
        if (child == subscriptions_.end() || has_started(now)) {
          promise.deliver(child != subscriptions_.end());
          return;
        }
        // Changes of one object take turns, so an earlier caller has given up.
        auto earlier = std::exchange(child->second.awaited, promise);
        if (earlier.pending())
          earlier.deliver(false);
      },
      [promise](const caf::error&) mutable { promise.deliver(false); });
  return promise;
}

// -- stopping in order --------------------------------------------------------

caf::result<caf::unit_t> supervisor_state::rest(shard_id shard) {
  auto promise = self_->make_response_promise<caf::unit_t>();
  let_rest(
    [this, shard](const subscription_child& x) {
      auto owner = channels_.find(x.channel);
      return owner != channels_.end() && owner->second.info.shard == shard;
    },
    [promise]() mutable { promise.deliver(caf::unit); });
  return promise;
}

void supervisor_state::let_rest(
  const std::function<bool(const subscription_child&)>& is_meant,
  std::function<void()> then) {
  // This function counts as one, so that `then` is not called too early.
  auto open = std::make_shared<size_t>(1);
  auto rested = [open, then = std::move(then)] {
    if (--*open == 0)
      then();
  };
  for (const auto& [uid, x] : subscriptions_) {
    if (!x.actor || !is_meant(x))
      continue;
    ++*open;
    self_
      ->request(caf::actor_cast<caf::actor>(x.actor), children_rest_timeout,
                atom::rest_v)
      .then(rested, [rested](const caf::error&) { rested(); });
  }
  rested();
}

caf::result<caf::unit_t> supervisor_state::stop() {
  stopping_ = true;
  channel_actors_.close();
  subscription_actors_.close();
  stopped_ = self_->make_response_promise<caf::unit_t>();
  auto promise = stopped_;
  let_rest([](const subscription_child&) { return true; },
           [this] { end_children(); });
  return promise;
}

void supervisor_state::end_children() {
  auto end_child = [this](const auto& actor) {
    if (!actor)
      return;
    ending_.insert(actor.address());
    self_->send_exit(actor, caf::exit_reason::user_shutdown);
  };
  for (auto& [uid, x] : subscriptions_)
    end_child(x.actor);
  for (auto& [id, x] : channels_)
    end_child(x.actor);
  for (auto& [address, x] : leaving_)
    ending_.insert(address);
  if (ending_.empty())
    stopped_.deliver(caf::unit);
}

} // namespace eventd::actors
