// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/change_confirmer.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

#include "actors/base/errors/error.hpp"
#include "actors/control/runner/runner.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// How long to wait for one answer of another node.
constexpr std::chrono::milliseconds confirm_timeout{3'000};

failure unconfirmed_by(uint64_t node, const std::string& why) {
  return {ec::unreachable,
          "node " + std::to_string(node) + " has not confirmed it: " + why};
}

/// Asks the CONTROLLER of a node about a change.
template <class T, class... Ts>
term_task<T> ask_controller(const controller_core& core, uint64_t node,
                            Ts... xs) {
  return from_callback<T>([&](auto then) {
    auto fail = [then, node](const caf::error& why) {
      then(unconfirmed_by(node, from_caf(why).detail));
    };
    core.ask(
      node, call_target::controller, confirm_timeout,
      [then](T answer) { then(answer); }, fail, xs...);
  });
}

} // namespace

term_task<> change_confirmer::confirm(const pending_change& change) {
  EVENTD_ASSERT(change.scope.has_value());
  task_group answers;
  for (auto shard : change.scope->shards)
    answers.add(confirm_shard(change, shard));
  if (change.scope->everywhere)
    for (auto node : core_.reachable()) {
      // This node routes by a binding as soon as it has applied it.
      if (!change.is_binding || node != core_.wiring.map->self())
        answers.add(reach(node, std::nullopt));
      for (auto other : core_.wiring.members.away())
        answers.add(check_is_down(other, node));
    }
  co_return co_await answers.join();
}

term_task<> change_confirmer::confirm_shard(const pending_change& change,
                                            shard_id shard) {
  const auto* its_runner = core_.runner_of(*change.kind);
  auto uids = its_runner ? its_runner->awaited_uids(change.key, shard)
                         : std::vector<std::string>{};
  uids.resize(std::max<size_t>(uids.size(), 1));
  auto node = core_.wiring.map->owner(shard);
  result<void> fenced;
  if (!change.is_new || change.kind->configures_others)
    fenced = co_await fence(shard);
  if (node == 0 || node != core_.wiring.map->owner(shard))
    co_return failure{ec::not_leader, "the leader of shard "
                                        + std::to_string(shard.value)
                                        + " cannot be reached"};
  if (!fenced)
    co_return fenced;
  task_group answers;
  for (const auto& uid : uids)
    answers.add(reach(node, uid));
  co_return co_await answers.join();
}

/// Makes later leaders of a shard wait for this version: see `objects_cursor`.
term_task<> change_confirmer::fence(shard_id shard) {
  auto version = core_.table.version();
  if (shard == shard_id{0} || fences_[shard] >= version
      || shard.value >= core_.replicas.size()
      || !core_.wiring.members.all_speak(feature::sources))
    co_return {};
  cursor_commit commit{objects_cursor, storage::no_channel,
                       std::to_string(version), true};
  auto done = co_await core_.request(core_.replicas[shard.value],
                                     confirm_timeout, atom::commit_v, commit);
  if (done)
    fences_[shard] = version;
  co_return done;
}

/// Waits until a node acts on all objects as they are stored now.
/// @param uid the subscription to wait for; may be empty. Without a value, it
///   waits for the node's rights instead of its runners
term_task<> change_confirmer::reach(uint64_t node,
                                    std::optional<std::string> uid) {
  auto ask = [&](auto... message) {
    return ask_controller<raft_index>(core_, node, message...);
  };
  if (!core_.speaks(node, feature::filters))
    co_return {}; // There is no message to ask it with.
  if (!core_.speaks(node, feature::effects))
    co_return without_value(co_await ask(atom::confirm_v));
  // A follower learns of a commit with the next entry. This request makes one,
  // so that it need not wait for the next heartbeat.
  if (node != core_.wiring.map->self())
    core_.self->request(core_.wiring.shards[0], caf::infinite, atom::confirm_v)
      .then([](raft_index) {}, [](const caf::error&) {});
  raft_index version{core_.table.version()};
  if (uid)
    co_return without_value(co_await ask(atom::await_v, version, *uid));
  co_return without_value(co_await ask(atom::await_v, version));
}

/// A node that nobody can reach serves no callers, so it need not confirm. If
/// `witness` can reach it, it is still working with its old objects.
term_task<> change_confirmer::check_is_down(uint64_t node, uint64_t witness) {
  if (!core_.speaks(witness, feature::effects))
    co_return {};
  auto is_connected
    = co_await ask_controller<bool>(core_, witness, atom::probe_v, node);
  if (is_connected.has_value() && *is_connected)
    co_return unconfirmed_by(node, "it runs, but the link to it is down");
  co_return without_value(is_connected);
}

} // namespace eventd::actors
