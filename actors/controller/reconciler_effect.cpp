// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A change is answered when it is in effect: each node that it concerns has
// confirmed it. controller_effect.cpp has the part of those nodes.

#include <algorithm>
#include <chrono>
#include <string>

#include "actors/controller/reconciler.hpp"
#include "actors/protocol/error.hpp"

namespace eventd::actors {

namespace {

/// How long to wait for one answer of another node.
constexpr std::chrono::milliseconds effect_patience{3'000};

/// Whether the same step may succeed later. The status shows other problems.
bool is_temporary(const failure& x) {
  return x == ec::not_leader || x == ec::timeout || x == ec::unreachable
         || x == ec::actor_died || x == ec::shutting_down || x == ec::no_space
         || x == ec::peer_too_old;
}

failure unconfirmed_by(uint64_t node, const std::string& why) {
  return {ec::unreachable,
          "node " + std::to_string(node) + " has not confirmed it: " + why};
}

} // namespace

/// A client that repeats a create or a delete takes "exists already" and "not
/// found" for a success, so these answers wait as the first one would have.
void reconciler::refuse(const step_ptr& what, const failure& why) {
  what->is_new = why == ec::already_exists;
  auto is_gone
    = why == ec::not_found && what->request.verb == object_verb::remove;
  if (!what->scope || what->request.dry_run || !(what->is_new || is_gone))
    return close(what, why);
  what->outcome = why;
  // The object is gone, so nobody knows which node it was bound to.
  const auto* its_runner = core_.runner_of(*what->kind);
  what->scope->everywhere = is_gone && its_runner && its_runner->can_bind();
  conclude(what);
}

/// Carries out the stored object, and answers once the nodes have confirmed it.
void reconciler::conclude(const step_ptr& what) {
  complete(what->key, [this, what] {
    if (!what->scope)
      return close(what, {});
    if (auto why = work_[what->key].problem; why && is_temporary(*why))
      return conclude_later(what, *why);
    if (removes_a_part(what->key))
      return conclude_later(what, {ec::timeout, "a part is being removed"});
    if (auto* its_runner = core_.runner_of(*what->kind);
        its_runner && its_runner->is_waiting(what->key)
        && ticks + ticks_a_second < what->end_tick)
      return unconfirmed_.push_back(what);
    if (what->on_stored)
      what->on_stored();
    what->scope->add(core_, what->key, what->is_new);
    confirm(*what, [this, what](const result<void>& done) {
      if (done)
        close(what, what->outcome);
      else
        conclude_later(what, done.error());
    });
  });
}

void reconciler::conclude_later(const step_ptr& what, const failure& why) {
  if (ticks < what->end_tick)
    unconfirmed_.push_back(what);
  else
    close(what,
          failure{ec::timeout, "the change is stored, but not in effect yet; "
                               "repeat the request to wait for that ("
                                 + why.detail + ")"});
}

/// A flow does not wait for the removal of its spare parts, but its answer
/// does.
bool reconciler::removes_a_part(const std::string& key) const {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->object->kind || !row->object->kind->read_flow)
    return false;
  return std::ranges::any_of(core_.table.owned_by(uid_in(*row->object)),
                             [this](const std::string& part) {
                               return !core_.table.find_live(part)
                                      && work_.contains(part);
                             });
}

void reconciler::confirm(const step& what, const done_handler& then) {
  answer_counter answers{then};
  const auto& map = *core_.wiring.map;
  const auto* its_runner = core_.runner_of(*what.kind);
  for (auto shard : what.scope->shards) {
    auto uids = its_runner ? its_runner->awaited_uids(what.key, shard)
                           : std::vector<std::string>{};
    uids.resize(std::max<size_t>(uids.size(), 1));
    auto ask = [this, &map, shard, uids, node = map.owner(shard),
                done = answers.expect()](const result<void>& fenced) {
      if (node == 0 || node != map.owner(shard))
        return done(failure{ec::not_leader, "the leader of shard "
                                              + std::to_string(shard.value)
                                              + " cannot be reached"});
      if (!fenced)
        return done(fenced);
      answer_counter reached{done};
      for (const auto& uid : uids)
        reach(node, uid, reached.expect());
      reached.close();
    };
    if (what.is_new)
      ask({});
    else
      fence(shard, ask);
  }
  if (what.scope->everywhere)
    for (auto node : core_.reachable()) {
      reach(node, std::nullopt, answers.expect());
      for (auto other : core_.wiring.members.away())
        check_is_down(other, node, answers.expect());
    }
  answers.close();
}

/// Makes later leaders of a shard wait for this version: see `objects_cursor`.
void reconciler::fence(shard_id shard, const done_handler& then) {
  auto version = core_.table.version();
  if (shard == shard_id{0} || fences_[shard] >= version
      || shard.value >= core_.replicas.size()
      || !core_.wiring.members.all_speak(sources_protocol))
    return then({});
  auto fenced = [this, shard, version, then](const result<void>& done) {
    if (done)
      fences_[shard] = version;
    then(done);
  };
  core_.command(core_.replicas[shard.value], effect_patience,
                core_.in_term<const result<void>&>(fenced), atom::commit_v,
                cursor_commit{objects_cursor, storage::no_channel,
                              std::to_string(version), true});
}

/// Waits until a node acts on all objects as they are stored now.
/// @param uid the subscription to wait for; may be empty. Without a value, it
///   waits for the node's rights instead of its runners
void reconciler::reach(uint64_t node, const std::optional<std::string>& uid,
                       const done_handler& then) {
  auto done = core_.in_term<raft_index>([then](raft_index) { then({}); });
  auto fail
    = core_.in_term<const caf::error&>([then, node](const caf::error& why) {
        then(unconfirmed_by(node, from_caf(why).detail));
      });
  auto ask = [&](auto... what) {
    core_.ask(node, call_target::controller, effect_patience, done, fail,
              what...);
  };
  if (!core_.speaks(node, filters_protocol))
    return then({}); // There is no message to ask it with.
  if (!core_.speaks(node, effects_protocol))
    return ask(atom::confirm_v);
  // A follower learns of a commit with the next entry. This request makes one,
  // so that it need not wait for the next heartbeat.
  if (node != core_.wiring.map->self())
    core_.self->request(core_.wiring.shards[0], caf::infinite, atom::confirm_v)
      .then([](raft_index) {}, [](const caf::error&) {});
  raft_index version{core_.table.version()};
  if (uid)
    ask(atom::await_v, version, *uid);
  else
    ask(atom::await_v, version);
}

/// A node that nobody can reach serves no callers, so it need not confirm. If
/// `witness` can reach it, it is still working with its old objects.
void reconciler::check_is_down(uint64_t node, uint64_t witness,
                               const done_handler& then) {
  if (!core_.speaks(witness, effects_protocol))
    return then({});
  auto judge = [then, node](bool is_connected) {
    if (is_connected)
      then(unconfirmed_by(node, "it runs, but the link to it is down"));
    else
      then({});
  };
  core_.ask(
    witness, call_target::controller, effect_patience,
    core_.in_term<bool>(judge),
    core_.in_term<const caf::error&>([then, witness](const caf::error& why) {
      then(unconfirmed_by(witness, from_caf(why).detail));
    }),
    atom::probe_v, node);
}

} // namespace eventd::actors
