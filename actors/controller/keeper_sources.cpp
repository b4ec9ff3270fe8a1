// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the leader of shard 0 does about sources: it writes their conditions,
// and ends them for good.

#include <chrono>
#include <set>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/controller/object_keeper.hpp"
#include "actors/controller/source_runner.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/sink.hpp"

namespace eventd::actors {

namespace {

constexpr std::chrono::seconds poll_patience{2};

/// Longer than its node takes to end it and to take its leave outside.
constexpr std::chrono::seconds end_patience_of_source{15};

/// Polls, of which each takes a second. A node that is busy may miss one.
constexpr int missed_reports_max = 5;

bool changes_conditions(const source_report& x, const source_report& y) {
  return x.standing != y.standing || x.reason != y.reason
         || x.message != y.message || x.status != y.status;
}

} // namespace

void object_keeper::poll_sources() {
  if (polling_sources_ || !core_.has_sources())
    return;
  polling_sources_ = true;
  core_.self
    ->request(controller_actor{core_.self}, poll_patience, atom::sources_v,
              true)
    .then(alive<const std::vector<std::string>&>(
            [this](const std::vector<std::string>& reports) {
              polling_sources_ = false;
              take_sources(reports);
            }),
          alive<const caf::error&>(
            [this](const caf::error&) { polling_sources_ = false; }));
}

void object_keeper::take_sources(const std::vector<std::string>& reports) {
  std::set<std::string> told;
  for (const auto& text : reports) {
    auto now = decode_source_report(text);
    if (!now)
      continue;
    told.insert(now->uid);
    auto& known = source_reports_[now->uid];
    known.missed = 0;
    if (known.last.uid == now->uid && !changes_conditions(known.last, *now))
      continue;
    known.last = std::move(*now);
    mark_source(known.last);
  }
  // Its node is away, or runs it no more.
  for (auto i = source_reports_.begin(); i != source_reports_.end();) {
    if (told.contains(i->first) || ++i->second.missed < missed_reports_max) {
      ++i;
      continue;
    }
    auto gone = std::move(i->second.last);
    i = source_reports_.erase(i);
    mark_source(gone);
  }
  pump();
}

/// Its conditions may be others now.
void object_keeper::mark_source(const source_report& x) {
  for (const auto* kind : kinds()) {
    if (kind->role != kind_role::source || kind->name != x.kind)
      continue;
    auto key = kind->key_prefix() + x.name;
    if (!core_.table.find(key))
      continue;
    if (x.standing != source_standing::starting)
      starting_.erase(key);
    mark(key);
  }
}

source_facts object_keeper::facts_of_source(const std::string& key,
                                            const json::object& document) {
  source_facts made;
  made.deleting = is_deleting(document);
  auto manifest = read_sink(document);
  if (!manifest) {
    made.sink = {{}, "BadSink", manifest.error().detail};
    return made;
  }
  made.sink = resolve(manifest->sink, core_.finder());
  made.node = manifest->node;
  auto uid = string_at(document, "metadata.uid");
  if (auto found = source_reports_.find(uid); found != source_reports_.end())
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
