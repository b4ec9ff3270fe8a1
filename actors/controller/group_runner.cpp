// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/group_runner.hpp"

#include <chrono>
#include <memory>

#include "actors/controller/source_runner.hpp"
#include "actors/group/group.hpp"
#include "actors/group/group_kind.hpp"

namespace eventd::actors {

void group_runner::lead(shard_id shard, bool is_here) {
  if (is_here)
    own_.insert(shard.value);
  else
    own_.erase(shard.value);
  for (const auto& x : core_.table.list({&group_kind, {}, {}}))
    if (home_of(x->namespace_name(), x->name(), core_.replicas.size()) == shard)
      changed(*x);
}

void group_runner::changed(const stored_object& x) {
  if (x.kind == &group_kind)
    refresh(x.key.substr(group_kind.key_prefix().size()));
}

/// It also runs while it is being deleted: it removes its members itself.
void group_runner::refresh(const std::string& name) {
  const auto* row = core_.table.find(group_kind.key_prefix() + name);
  auto document = row ? parse_document(row->object->document())
                      : result<json::object>{failure{ec::not_found}};
  if (!document)
    return stop(name);
  group_wiring made;
  made.namespace_name = row->object->namespace_name();
  made.name = row->object->name();
  std::string uid{string_at(*document, "metadata.uid")};
  made.home = home_of(made.namespace_name, made.name, core_.replicas.size());
  if (!own_.contains(made.home.value))
    return stop(name);
  if (auto x = children_.find(name);
      x != children_.end() && x->second.uid == uid)
    return;
  stop(name);
  const auto& w = core_.wiring;
  made.replica = w.shards.at(made.home.value);
  made.map = w.map;
  made.dispatcher = w.outlets.dispatcher;
  made.outside = w.outlets.outside;
  made.wall_ms = w.wall_ms;
  made.warn = w.note;
  made.members = w.members;
  auto actor
    = caf::actor_cast<caf::actor>(spawn_group(core_.self->system(), made));
  core_.self->monitor(actor);
  children_[name] = {uid, actor, made.home};
  names_[actor.address()] = name;
  w.forwarding.locals->set_group(name, actor);
}

void group_runner::stop(const std::string& name) {
  auto x = children_.extract(name);
  if (!x)
    return;
  core_.wiring.forwarding.locals->erase_group(name);
  names_.erase(x.mapped().actor.address());
  core_.self->send_exit(x.mapped().actor, caf::exit_reason::user_shutdown);
}

void group_runner::down(const caf::down_msg& x) {
  if (auto name = names_.extract(x.source)) {
    stop(name.mapped());
    ended_.insert(name.mapped());
  }
}

void group_runner::rest(shard_id shard, const std::function<void()>& then) {
  // An actor that ends while it rests never answers.
  constexpr std::chrono::milliseconds patience{call_rest_ms_max + 250};
  auto open = std::make_shared<size_t>(1);
  auto rested = [open, then] {
    if (--*open == 0)
      then();
  };
  auto failed = [rested](const caf::error&) { rested(); };
  for (const auto& [name, x] : children_) {
    if (x.home != shard)
      continue;
    ++*open;
    core_.self
      ->request(x.actor, patience, atom::call_v,
                group_request{group_verb::rest})
      .then([rested](const group_answer&) { rested(); }, failed);
  }
  rested();
}

void group_runner::restart() {
  for (const auto& name : std::exchange(ended_, {}))
    refresh(name);
}

void group_runner::end_all() {
  own_.clear();
  while (!children_.empty())
    stop(std::string{children_.begin()->first});
}

} // namespace eventd::actors
