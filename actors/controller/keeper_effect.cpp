// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A change is answered when it is in effect: each node that it concerns has
// confirmed it. controller_effect.cpp has the part of those nodes.

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/controller/object_keeper.hpp"
#include "actors/protocol/error.hpp"

namespace eventd::actors {

namespace {

/// For one question to another node.
constexpr std::chrono::milliseconds effect_patience{3'000};

/// Whether the same step may succeed later. Other problems stand in the status.
bool is_temporary(const failure& x) {
  return x == ec::not_leader || x == ec::timeout || x == ec::unreachable
         || x == ec::actor_died || x == ec::shutting_down || x == ec::no_space;
}

failure unconfirmed_by(uint64_t node, const std::string& why) {
  return {ec::unreachable,
          "node " + std::to_string(node) + " has not confirmed it: " + why};
}

/// Waits for several answers, and passes on one of their failures.
class answer_counter {
public:
  using handler = std::function<void(result<void>)>;

  explicit answer_counter(handler then) : all_(std::make_shared<shared>()) {
    all_->then = std::move(then);
  }

  /// Returns a handler that has to be called once.
  handler expect() {
    ++all_->open;
    return [all = all_](const result<void>& done) { all->take(done); };
  }

  /// No more answers will be expected.
  void close() { all_->take({}); }

private:
  struct shared {
    size_t open = 1;
    result<void> outcome;
    handler then;

    void take(const result<void>& done) {
      if (!done)
        outcome = done;
      if (--open == 0)
        then(outcome);
    }
  };

  std::shared_ptr<shared> all_;
};

} // namespace

/// A client that repeats a create or a delete takes "exists already" and "not
/// found" for a success, so these answers wait as the first one would have.
void object_keeper::refuse(const step_ptr& what, const failure& why) {
  what->is_new = why == ec::already_exists;
  auto is_gone
    = why == ec::not_found && what->request.verb == object_verb::remove;
  if (!what->scope || what->request.dry_run || !(what->is_new || is_gone))
    return close(what, why);
  what->outcome = why;
  // Nobody knows any more to which node it was bound.
  what->scope->everywhere = is_gone && what->kind->role == kind_role::source;
  conclude(what);
}

/// Makes the stored object true, and answers once that is confirmed.
void object_keeper::conclude(const step_ptr& what) {
  complete(what->key, [this, what] {
    if (!what->scope)
      return close(what, {});
    if (auto why = work_[what->key].problem; why && is_temporary(*why))
      return conclude_later(what, *why);
    if (removes_a_part(what->key))
      return conclude_later(what, {ec::timeout, "a part is being removed"});
    if (what->again)
      follow_again(what->key);
    what->scope->add(core_.table, core_.replicas.size(), what->key,
                     what->is_new);
    confirm(*what, [this, what](const result<void>& done) {
      if (done)
        close(what, what->outcome);
      else
        conclude_later(what, done.error());
    });
  });
}

void object_keeper::conclude_later(const step_ptr& what, const failure& why) {
  if (ticks_ < what->end_tick)
    unconfirmed_.push_back(what);
  else
    close(what,
          failure{ec::timeout, "the change is stored, but not in effect yet; "
                               "repeat the request to wait for that ("
                                 + why.detail + ")"});
}

/// A flow does not wait for the removal of its spare parts, but its answer
/// does.
bool object_keeper::removes_a_part(const std::string& key) const {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->object->kind || row->object->kind->role != kind_role::flow)
    return false;
  auto document = parse_document(row->object->document());
  return document
         && std::ranges::any_of(
           core_.table.owned_by(string_at(*document, "metadata.uid")),
           [this](const std::string& part) {
             return !core_.table.find_live(part) && work_.contains(part);
           });
}

void object_keeper::confirm(const step& what, const done_handler& then) {
  answer_counter answers{then};
  const auto& map = *core_.wiring.map;
  auto spec = running_spec(what.key);
  const auto* log
    = spec ? core_.table.find_log(spec->namespace_name, spec->channel)
           : nullptr;
  for (auto shard : what.scope->shards) {
    auto uid = log && log->info.shard == shard ? spec->uid : std::string{};
    auto ask = [this, &map, shard, uid, node = map.owner(shard),
                done = answers.expect()](const result<void>& fenced) {
      if (node == 0 || node != map.owner(shard))
        done(failure{ec::not_leader, "the leader of shard "
                                       + std::to_string(shard.value)
                                       + " cannot be reached"});
      else if (!fenced)
        done(fenced);
      else
        reach(node, uid, done);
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

/// Binds the later leaders of a shard: see `objects_cursor`.
void object_keeper::fence(shard_id shard, const done_handler& then) {
  auto version = core_.table.version();
  if (shard == shard_id{0} || fences_[shard] >= version
      || shard.value >= core_.replicas.size()
      || !core_.wiring.members.all_speak(sources_protocol))
    return then({});
  // An answer without a value needs an untyped request in CAF 0.17.
  core_.self
    ->request(caf::actor_cast<caf::actor>(core_.replicas[shard.value]),
              effect_patience, atom::commit_v,
              cursor_commit{objects_cursor, storage::no_channel,
                            std::to_string(version), true})
    .then(alive([this, shard, version, then] {
            fences_[shard] = version;
            then({});
          }),
          alive<const caf::error&>(
            [then](const caf::error& why) { then(from_caf(why)); }));
}

/// Waits until a node acts on all objects as they are stored now.
/// @param uid of the subscription to wait for, or empty; none: wait for the
///   node's rights instead of what it runs
void object_keeper::reach(uint64_t node, const std::optional<std::string>& uid,
                          const done_handler& then) {
  auto done = alive<raft_index>([then](raft_index) { then({}); });
  auto fail = alive<const caf::error&>([then, node](const caf::error& why) {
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
  // A follower learns from the next entry that the change is committed. This
  // makes one, which is sooner than the next heartbeat.
  if (node != core_.wiring.map->self())
    core_.self->request(core_.wiring.shards[0], caf::infinite, atom::confirm_v)
      .then([](raft_index) {}, [](const caf::error&) {});
  raft_index version{core_.table.version()};
  if (uid)
    ask(atom::await_v, version, *uid);
  else
    ask(atom::await_v, version);
}

/// A node that nobody reaches can do nothing for its callers, so it need not
/// confirm. One that only this node cannot reach goes on with its old objects.
void object_keeper::check_is_down(uint64_t node, uint64_t witness,
                                  const done_handler& then) {
  if (!core_.speaks(witness, effects_protocol))
    return then({});
  auto judge = [then, node](bool is_connected) {
    if (is_connected)
      then(unconfirmed_by(node, "it runs, but the link to it is down"));
    else
      then({});
  };
  core_.ask(witness, call_target::controller, effect_patience,
            alive<bool>(judge),
            alive<const caf::error&>([then, witness](const caf::error& why) {
              then(unconfirmed_by(witness, from_caf(why).detail));
            }),
            atom::probe_v, node);
}

/// None: it is no subscription, or it waits for what it refers to.
std::optional<subscription_spec>
object_keeper::running_spec(const std::string& key) const {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->object->kind || !row->object->kind->read_subscription)
    return {};
  auto document = parse_document(row->object->document());
  if (!document)
    return {};
  auto found = resolve(core_, *row->object->kind, *document);
  if (!found || !found->ok() || !found->channel_exists)
    return {};
  const auto* log
    = core_.table.find_log(found->spec.namespace_name, found->spec.channel);
  if (!log || !log->opened)
    return {};
  return std::move(found->spec);
}

/// Tells a SUBSCRIPTION its spec again, which ends a pause of its own.
void object_keeper::follow_again(const std::string& key) {
  auto spec = running_spec(key);
  if (!spec)
    return;
  const auto* log = core_.table.find_log(spec->namespace_name, spec->channel);
  core_.self
    ->request(core_.supervisors.at(log->info.shard.value), effect_patience,
              atom::follow_v, *spec)
    .then([](const subscription_actor&) {}, [](const caf::error&) {});
}

} // namespace eventd::actors
