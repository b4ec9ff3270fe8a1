// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the leader of shard 0 does about sources: it writes their conditions,
// and ends them for good.

#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/controller/object_keeper.hpp"
#include "actors/controller/source_runner.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/sink.hpp"

namespace eventd::actors {

namespace {

/// Longer than its node takes to end it and to take its leave outside.
constexpr std::chrono::seconds end_patience_of_source{15};

} // namespace

source_facts object_keeper::facts_of_source(const std::string& key,
                                            const json::object& document) {
  source_facts made;
  made.deleting = is_deleting(document);
  made.generation = generation_of(document);
  auto manifest = read_sink(document);
  if (!manifest) {
    made.sink = {{}, "BadSink", manifest.error().detail};
    return made;
  }
  made.sink = resolve(manifest->sink, core_.finder());
  made.node = manifest->node;
  auto uid = string_at(document, "metadata.uid");
  if (auto found = source_reports_.find(uid);
      found != source_reports_.end()
      && may_run_on(document, found->second.node))
    made.report = found->second.last;
  if (made.sink.ok()
      && (!made.report || made.report->standing == source_standing::starting))
    starting_.try_emplace(key, start_grace_ticks);
  return made;
}

/// Ends the SOURCE on its node, and removes its position.
void object_keeper::end_source(const std::string& key, next_step then) {
  starting_.erase(key);
  auto document = parse_document(core_.table.find(key)->object->document());
  if (!document) {
    forget(key, std::move(then));
    return;
  }
  std::string uid{string_at(*document, "metadata.uid")};
  source_reports_.erase(uid);
  auto home
    = home_of(string_at(*document, "metadata.namespace"),
              string_at(*document, "metadata.name"), core_.replicas.size());
  auto remove_place = [this, key, uid, home, then] {
    remove_source_changes(core_, uid, home);
    // The same way as the SOURCE stored it: what waits there is replaced. An
    // answer without a value needs an untyped request in CAF 0.17.
    core_.self
      ->request(caf::actor_cast<caf::actor>(core_.replicas.at(home.value)),
                end_patience_of_source, atom::commit_v,
                cursor_commit{uid, storage::no_channel, {}, true})
      .then(alive([this, key, then] { forget(key, then); }),
            alive<const caf::error&>([this, key, then](const caf::error& why) {
              fail(key, from_caf(why));
              then();
            }));
  };
  // A node that is away runs it no more, or ends it when it hears of this.
  auto go_on = alive<>([remove_place] { remove_place(); });
  auto done = [go_on](bool) mutable { go_on(); };
  auto failed = [go_on](const caf::error&) mutable { go_on(); };
  auto node = node_of_source(core_, *document);
  if (node == core_.wiring.map->self() || !core_.wiring.forwarding.link) {
    core_.self
      ->request(controller_actor{core_.self}, end_patience_of_source,
                atom::stop_v, uid)
      .then(done, failed);
    return;
  }
  call_address to;
  to.node = node;
  to.kind = call_target::controller;
  core_.self
    ->request(core_.wiring.forwarding.link, end_patience_of_source,
              atom::call_v, to, caf::make_message(atom::stop_v, uid))
    .then(done, failed);
}

} // namespace eventd::actors
