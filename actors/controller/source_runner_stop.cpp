// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How sources are stopped: for a moment, with their node, or for good.

#include <chrono>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

#include "actors/controller/source_runner.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

/// For a server outside. The object is gone soon after.
constexpr std::chrono::seconds farewell_patience{5};

/// Longer than a planned change of leader takes.
constexpr int64_t source_rest_ms = 2'000;

} // namespace

void remove_source_changes(const controller_core& core, const std::string& uid,
                           shard_id home) {
  auto remove = [&core](const replica_actor& shard, const std::string& row) {
    // An answer without a value needs an untyped request in CAF 0.17.
    core.self
      ->request(caf::actor_cast<caf::actor>(shard), caf::infinite,
                atom::commit_v,
                cursor_commit{row, storage::no_channel, {}, false})
      .then([] {}, [](const caf::error&) {});
  };
  remove(core.replicas.at(home.value), changes_row(uid));
  for (const auto& shard : core.replicas)
    remove(shard, storage::position_row(uid));
}

void source_runner::halt(child& x) {
  if (!std::exchange(x.ending, true))
    caf::anon_send(x.actor, atom::stop_v);
}

void source_runner::halt_all(const std::function<bool(const child&)>& is_meant,
                             std::function<void()> then) {
  // One more than there are, for the end of this function.
  auto open = std::make_shared<size_t>(1);
  auto ended = [open, then = std::move(then)] {
    if (--*open == 0)
      then();
  };
  for (auto& [uid, x] : children_) {
    if (!x.actor || !is_meant(x))
      continue;
    ++*open;
    x.when_down.emplace_back(ended);
    x.due_ms = steady_ms() + source_rest_ms;
    halt(x);
  }
  ended();
}

void source_runner::rest(shard_id shard, std::function<void()> then) {
  halt_all(
    [shard](const child& x) { return x.node.empty() && x.home == shard; },
    std::move(then));
}

void source_runner::stop_all(std::function<void()> then) {
  is_stopped_ = true;
  halt_all([](const child&) { return true; }, std::move(then));
}

void source_runner::end(const std::string& uid, std::function<void()> then) {
  auto found = children_.find(uid);
  if (found == children_.end()) {
    then();
    return;
  }
  if (found->second.actor) {
    found->second.when_ended = std::move(then);
    remove(uid);
    return;
  }
  auto ended = found->second;
  remove(uid);
  take_leave(std::move(ended), std::move(then));
}

/// Its marks may name what it has made outside.
void source_runner::take_leave(child x, std::function<void()> then) {
  const auto& outside = core_.wiring.outlets.outside;
  if (!x.plan || !outside) {
    then();
    return;
  }
  auto skip = [then](const caf::error&) { then(); };
  core_.self
    ->request(core_.replicas.at(x.home.value), farewell_patience,
              atom::cursor_v, x.uid)
    .then(
      [this, x, then, skip, outside](const std::string& place) {
        auto call
          = x.plan->farewell(source_position{place}.marks(), core_.now());
        if (!call)
          return then();
        core_.self
          ->request(outside, farewell_patience, atom::call_v,
                    x.uid + "/farewell", outside_request{std::move(*call)})
          .then([then](const outside_answer&) { then(); }, skip);
      },
      skip);
}

void source_runner::end_all() {
  for (auto& [uid, x] : children_) {
    x.gone = true;
    if (x.actor)
      caf::anon_send_exit(x.actor, caf::exit_reason::user_shutdown);
  }
}

} // namespace eventd::actors
