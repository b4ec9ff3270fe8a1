// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a node stops.

#include <algorithm>
#include <map>
#include <string>
#include <thread>

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <spdlog/spdlog.h>

#include "actors/cluster/member_plan.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/backup/backup_maker.hpp"
#include "runtime/node/node.hpp"

namespace eventd::runtime {

namespace {

using namespace std::chrono_literals;

/// How long a stop waits for the new leaders, for requests, and for each actor.
constexpr auto hand_over_timeout = 2'000ms;
constexpr auto drain_timeout = 5s;
constexpr auto stop_timeout = 3s;

/// Sends a request and waits for its empty answer. The request is untyped,
/// because a typed one refuses an empty answer in CAF 0.17.
template <class Handle, class... Ts>
result<void> tell_now(caf::scoped_actor& self, const Handle& whom,
                      std::chrono::milliseconds max_wait, Ts&&... xs) {
  result<void> answer{failure{ec::timeout, "no answer"}};
  self
    ->request(caf::actor_cast<caf::actor>(whom), max_wait,
              std::forward<Ts>(xs)...)
    .receive([&] { answer = {}; },
             [&](const caf::error& why) { answer = from_caf(why); });
  return answer;
}

/// An orderly stop would wait for the disk. To end without it is as safe as a
/// crash.
void end_if_stalled(const actors::disk_health& disk) {
  if (disk.is_stalled(steady_us() / 1'000))
    stop_hard("the orderly stop", {ec::io_error, "the disk is stalled"});
}

} // namespace

/// Gives away the shards that this node leads, so that the others need not wait
/// for an election. It keeps a shard that no other voter can take.
void node::hand_over() {
  if (!cluster_ || shards_.empty())
    return;
  auto now = std::chrono::steady_clock::now;
  auto end = now() + hand_over_timeout;
  caf::scoped_actor self{*system_};
  std::map<uint32_t, actors::shard_status> led;
  for (uint32_t i = 0; i < map_->shards() && now() < end; ++i)
    if (map_->is_own(shard_id{i}))
      self->request(shards_[i], hand_over_timeout / 8, actors::atom::status_v)
        .receive([&](actors::shard_status& x) { led[i] = std::move(x); },
                 [&](const caf::error&) { led[i] = {}; });
  auto can_go = [&](const auto& x) {
    return map_->is_own(shard_id{x.first})
           && actors::has_heir(x.second, cluster_->nodes(), cluster_->node());
  };
  for (auto next = now();
       now() < end && std::any_of(led.begin(), led.end(), can_go);) {
    if (now() >= next) {
      next += hand_over_timeout / 20;
      for (const auto& x : led)
        if (can_go(x))
          caf::anon_send(shards_[x.first], actors::atom::transfer_v,
                         uint64_t{0});
    }
    std::this_thread::sleep_for(1ms);
  }
}

void node::leave_balancers(const std::function<bool()>& interrupted) {
  auto delay = gateway_->announce_stop();
  if (delay == 0s)
    return;
  if (membership_)
    caf::anon_send(caf::actor_cast<caf::actor>(membership_),
                   actors::atom::stop_v);
  spdlog::info("the node serves for {} s more, so that the load balancer can "
               "take it out (--shutdown-delay); a second signal ends this wait",
               delay.count());
  auto end = std::chrono::steady_clock::now() + delay;
  while (std::chrono::steady_clock::now() < end)
    if (interrupted())
      return;
}

void node::stop() {
  if (stopped_ || !system_)
    return;
  stopped_ = true;
  if (cluster_)
    cluster_->leave();
  if (gateway_ && supervisor_)
    gateway_->rest();
  hand_over();
  if (gateway_ && supervisor_) {
    caf::scoped_actor self{*system_};
    auto sent
      = self->request(channel_sender_, drain_timeout, actors::atom::stop_v);
    gateway_->drain(drain_timeout);
    // What is still open now is delivered again after the next start.
    sent.receive([](bool) {}, [](const caf::error&) {});
  }
  // The others may have given some shards back in the meantime.
  hand_over();
  end_if_stalled(stats_->disk);
  {
    caf::scoped_actor self{*system_};
    // Sources need their sinks and the shards to store their positions.
    if (controller_)
      self->request(controller_, stop_timeout, actors::atom::stop_v)
        .receive([](bool) {},
                 [](const caf::error& why) {
                   spdlog::warn("the sources did not stop in time: {}",
                                from_caf(why).detail);
                 });
    if (supervisor_)
      if (auto done
          = tell_now(self, supervisor_, stop_timeout, actors::atom::stop_v);
          !done)
        spdlog::warn("the supervisor did not stop in time: {}",
                     done.error().detail);
    for (const auto& shard : shards_) {
      end_if_stalled(stats_->disk);
      if (auto done = tell_now(self, shard, stop_timeout, actors::atom::stop_v);
          !done && done.error() == ec::timeout)
        spdlog::warn("a shard did not stop in time: {}", done.error().detail);
    }
  }
  end_threads();
}

void node::end_threads() {
  if (gateway_)
    gateway_->stop();
  if (backups_)
    backups_->close();
  if (host_)
    host_->stop();
  if (engines_)
    engines_->stop();
  if (database_)
    database_->stop_compacting();
  if (cluster_)
    cluster_->stop();
  end_actors();
  std::unique_lock guard{gateway_mutex_};
  auto ending = std::move(gateway_);
  guard.unlock();
  ending.reset();
  host_.reset();
  system_->await_all_actors_done();
  system_.reset();
  cluster_.reset();
  // This empties the write-ahead log, whose frames older versions cannot read.
  if (database_)
    if (auto done = database_->flush(); !done)
      spdlog::warn("the write-ahead log stays for the next start: {}",
                   done.error().detail);
  database_.reset();
}

} // namespace eventd::runtime
