// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What each node does so that a change is in effect once it has been answered.
// reconciler.cpp has the part of the node that answers.

#include <chrono>
#include <string>

#include <caf/actor_cast.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/control/controller/controller.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// How long a subscription may take to start, or the node to read new rights.
constexpr std::chrono::milliseconds uptake_timeout{3'000};

bool is_disk_stalled(const controller_core& core) {
  auto now_ms = clock_ms(core.self);
  return core.wiring.stats && core.wiring.stats->disk.is_stalled(now_ms);
}

} // namespace

// -- taking a shard over ------------------------------------------------------

bool controller_state::still_leads(shard_id shard, uint64_t turn) const {
  auto found = led_.find(shard);
  return found != led_.end() && found->second.turn == turn;
}

void controller_state::begin_leading(shard_id shard) {
  if (shard == shard_id{0}) {
    take_over(shard, 0);
    begin_reconciling();
    return;
  }
  core.self
    ->request(core.wiring.shards.at(shard.value), caf::infinite, atom::cursor_v,
              std::string{objects_cursor})
    .then(
      [this, shard, turn = led_.at(shard).turn](const std::string& text) {
        if (!still_leads(shard, turn))
          return;
        auto needed = parse_number(text).value_or(0);
        take_over(shard, needed > core.table.version() ? needed : 0);
        catch_up(shard);
      },
      [](const caf::error&) {}); // The node ends with its replica.
}

/// @param lacks the version of the objects to wait for, or 0
void controller_state::take_over(shard_id shard, uint64_t lacks) {
  led_.at(shard).lacks = lacks;
  set_stage(shard, lacks == 0 ? lead_stage::current : lead_stage::behind);
  if (lacks != 0 && core.wiring.forwarding.link)
    core.note("shard " + std::to_string(shard.value)
              + ": subscriptions and sources wait until this node knows the "
                "objects up to version "
              + std::to_string(lacks));
  settle(shard, core.wiring.map->self());
}

/// The replica stops waiting after a while, so `tick` repeats this each second.
void controller_state::catch_up(shard_id shard) {
  auto led = led_.at(shard);
  if (led.lacks == 0)
    return;
  auto go_on = [this, shard, turn = led.turn] {
    if (still_leads(shard, turn) && led_.at(shard).lacks != 0)
      take_over(shard, 0);
  };
  core.self
    ->request(core.wiring.shards[0], caf::infinite, atom::await_v,
              raft_index{led.lacks})
    .then([go_on](raft_index) { go_on(); },
          [this, go_on](const caf::error&) {
            // After a restore from backups, that version may not exist. It is
            // enough to know all that the leader of shard 0 knows.
            confirmed([go_on](const result<void>& done) {
              if (done)
                go_on();
            });
          });
}

// -- confirming a change ------------------------------------------------------

/// A change goes from the replica to this actor, to SUPERVISOR, and to its
/// children. The question takes the same way, so it cannot overtake the change.
caf::result<raft_index>
controller_state::await_runners(raft_index version, const std::string& uid) {
  auto promise = core.self->make_response_promise<raft_index>();
  auto fail
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  auto answer = [promise, version](bool runs) mutable {
    if (runs)
      promise.deliver(version);
    else
      promise.deliver(
        to_caf(failure{ec::not_ready, "the subscription is not running yet"}));
  };
  core.self
    ->request(core.wiring.shards[0], caf::infinite, atom::await_v, version)
    .then(
      [this, uid, answer, fail](raft_index) {
        core.self
          ->request(caf::actor_cast<caf::actor>(core.wiring.supervisor),
                    uptake_timeout, atom::await_v, uid)
          .then(answer, fail);
      },
      fail);
  return promise;
}

caf::result<raft_index> controller_state::await_rights(raft_index version) {
  // A stalled or full disk must not hold up the changes of the whole cluster.
  if ((is_disk_stalled(core) || core.wiring.map->is_behind()) && led_.empty()) {
    core.wiring.map->fall_behind(version);
    return version;
  }
  auto promise = core.self->make_response_promise<raft_index>();
  core.self
    ->request(core.wiring.shards[0], caf::infinite, atom::await_v, version)
    .then(
      [this, promise, version](raft_index) mutable {
        if (rights_version_ && *rights_version_ < version.value)
          rights_askers_.push_back(
            {version, core.now() + uptake_timeout.count(), promise});
        else
          promise.deliver(version);
      },
      [this, promise, version](const caf::error& why) mutable {
        // The disk may have begun to hang with this very change.
        if (is_disk_stalled(core))
          core.wiring.map->fall_behind(version);
        promise.deliver(why);
      });
  return promise;
}

/// The gateway reads rights and keys through a watch of all objects. When it
/// asks again, all changes that it got before are in effect.
/// @param waits whether the gateway has seen all changes
void controller_state::note_rights(uint64_t version, bool waits) {
  rights_version_ = waits ? std::nullopt : std::optional{version};
  std::erase_if(rights_askers_, [&](rights_asker& x) {
    if (!waits && version < x.version.value)
      return false;
    x.promise.deliver(x.version);
    return true;
  });
}

void controller_state::give_up_on_rights() {
  std::erase_if(rights_askers_, [now = core.now()](rights_asker& x) {
    if (now < x.end_ms)
      return false;
    x.promise.deliver(
      to_caf(failure{ec::timeout, "it has not read the new permissions yet"}));
    return true;
  });
}

} // namespace eventd::actors
