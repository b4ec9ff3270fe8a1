// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How sources are stopped: for a moment, with their node, or for good.

#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/send.hpp>

#include "actors/runner/source_runner.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

namespace {

/// How long each step of `clean_up` may take. The deletion waits for them.
constexpr std::chrono::seconds farewell_patience{5};

/// Longer than a planned change of leader takes.
constexpr int64_t source_rest_ms = 2'000;

/// Longer than its node takes to end a source and to clean up after it.
constexpr std::chrono::seconds retire_patience{15};

} // namespace

void source_runner::halt(child& x) {
  if (children.expect_end(x.uid))
    caf::anon_send(x.actor, atom::stop_v);
}

/// Stops a source. It starts again soon, unless its shard moves meanwhile.
void source_runner::halt_for_now(child& x, answer_counter& pending) {
  if (!x.actor)
    return;
  x.when_down.push_back(pending.expect());
  children.delay(x.uid, source_rest_ms);
  halt(x);
}

void source_runner::rest(shard_id shard, answer_counter& pending) {
  for (auto& [uid, x] : sources_)
    if (x.node.empty() && x.home == shard)
      halt_for_now(x, pending);
}

void source_runner::stop(answer_counter& pending) {
  children.close();
  for (auto& entry : sources_)
    halt_for_now(entry.second, pending);
}

void source_runner::retire(const std::string& uid, std::function<void()> then) {
  auto found = sources_.find(uid);
  if (found == sources_.end()) {
    then();
    return;
  }
  if (found->second.actor) {
    found->second.when_ended = std::move(then);
    remove(uid);
    return;
  }
  auto last = found->second;
  remove(uid);
  clean_up(std::move(last), std::move(then));
}

/// Undoes what the source has set up at its origin, such as a webhook. Its
/// marks may say what that is.
void source_runner::clean_up(child x, std::function<void()> then) {
  const auto& host = core.wiring.outlets.host;
  if (!x.plan || !host) {
    then();
    return;
  }
  auto skip = [then](const caf::error&) { then(); };
  core.self
    ->request(core.replicas.at(x.home.value), farewell_patience, atom::cursor_v,
              x.uid)
    .then(
      [this, x, then, skip, host](const std::string& place) {
        std::optional<http_call> call;
        if (x.plan->farewell)
          call = x.plan->farewell(source_position{place}.marks(), core.now());
        if (!call)
          return then();
        core.self
          ->request(host, farewell_patience, atom::call_v, x.uid + "/farewell",
                    host_request{std::move(*call)})
          .then([then](const host_answer&) { then(); }, skip);
      },
      skip);
}

// -- on the leader of shard 0 -------------------------------------------------

/// Ends the SOURCE on its node, and removes its position.
void source_runner::tear_down(const table_row& row, const done_handler& then) {
  core.leader->starting.erase(row.object->key);
  auto document = document_in(&row);
  if (!document)
    return then({});
  std::string uid{string_at(*document, "metadata.uid")};
  heard_.erase(uid);
  auto go_on = core.in_term<>([this, uid, home = core.home_of(*row.object),
                               then] { remove_position(uid, home, then); });
  auto done = [go_on](bool) mutable { go_on(); };
  // A node that is away has stopped it, or will when it hears of the deletion.
  auto failed = [go_on](const caf::error&) mutable { go_on(); };
  auto node = node_of(*document);
  if (node == core.wiring.map->self() || !core.wiring.forwarding.link)
    return core.self
      ->request(controller_actor{core.self}, retire_patience, atom::stop_v, uid)
      .then(done, failed);
  call_address to{.node = node, .kind = call_target::controller};
  core.self
    ->request(core.wiring.forwarding.link, retire_patience, atom::call_v, to,
              caf::make_message(atom::stop_v, uid))
    .then(done, failed);
}

void source_runner::remove_position(const std::string& uid, shard_id home,
                                    const done_handler& then) {
  // Nobody waits for these rows, because one that stays does no harm.
  auto drop = [this](const replica_actor& shard, const std::string& row) {
    core.command(shard, caf::infinite, {}, atom::commit_v,
                 cursor_commit{row, storage::no_channel, {}, false});
  };
  drop(core.replicas.at(home.value), changes_row(uid));
  // Its sink may have been on any shard.
  for (const auto& shard : core.replicas)
    drop(shard, storage::position_row(uid));
  // The SOURCE stored it the same way, so this replaces a write that waits.
  core.command(core.replicas.at(home.value), retire_patience,
               core.in_term<const result<void>&>(then), atom::commit_v,
               cursor_commit{uid, storage::no_channel, {}, true});
}

} // namespace eventd::actors
