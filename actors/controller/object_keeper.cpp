// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How objects are changed. keeper_complete.cpp makes true what they ask for,
// keeper_effect.cpp waits for the other nodes, and keeper_remove.cpp ends it.

#include "actors/controller/object_keeper.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

std::string place_of(const json::object& document) {
  return std::string{string_at(document, "metadata.namespace")} + '/'
         + std::string{string_at(document, "metadata.name")};
}

} // namespace

void object_keeper::end() {
  ended_ = true;
  work_.clear(); // Nothing that waits is begun by the answers.
  for (const auto& [number, what] : std::exchange(open_, {}))
    what->then(failure{ec::timeout, "another node leads the resources now; the "
                                    "outcome is unknown"});
}

// -- the log ------------------------------------------------------------------

void object_keeper::propose(shard_id shard, const storage::command& what,
                            std::function<void(result<void>)> then) {
  if (shard.value >= core_.replicas.size()) {
    then(failure{ec::internal,
                 "this node has no shard " + std::to_string(shard.value)});
    return;
  }
  // To the replica here, so that one that was deposed writes nothing.
  auto to = shard == shard_id{0}
              ? caf::actor_cast<replica_actor>(core_.wiring.shards[0])
              : core_.replicas[shard.value];
  auto bytes = std::make_shared<const std::string>(storage::encode(what));
  core_.self
    ->request(to, caf::infinite, atom::propose_v,
              shared_bytes{std::move(bytes)})
    .then(alive<const proposed&>([then](const proposed&) { then({}); }),
          alive<const caf::error&>(
            [then](const caf::error& error) { then(from_caf(error)); }));
}

/// The replica tells of the change before it answers, so the table has it then.
void object_keeper::write(const std::string& key, const json::object& document,
                          std::function<void(result<void>)> then) {
  propose(
    shard_id{0},
    storage::put_resource{key, json::serialize(document), channel_ids_end_},
    std::move(then));
}

// -- changes ------------------------------------------------------------------

void object_keeper::change(object_request request, answer then) {
  auto kind = find_kind(request.group, request.version, request.plural);
  if (!kind) {
    then(kind.error());
    return;
  }
  if (auto ok = core_.wiring.members.all_speak((*kind)->since); !ok) {
    then(ok.error());
    return;
  }
  auto what = std::make_shared<step>();
  what->kind = *kind;
  what->uid = core_.wiring.new_uid();
  auto wanted = prepare(**kind, std::move(request), what->uid);
  if (!wanted) {
    then(wanted.error());
    return;
  }
  what->request = std::move(*wanted);
  what->key = (*kind)->key(what->request.namespace_name, what->request.name);
  what->then = std::move(then);
  what->scope.emplace();
  what->plan = [this, x = what.get()](const stored_document& current) {
    return plan(*x->kind, x->request, current, x->uid, core_.now());
  };
  submit(std::move(what));
}

void object_keeper::pause(const std::string& namespace_name,
                          const std::string& name, bool paused, answer then) {
  auto what = std::make_shared<step>();
  for (const auto& key :
       keys_of(kind_role::subscription, namespace_name, name)) {
    if (!what->kind || core_.table.find(key)) {
      what->kind = kind_of_key(key);
      what->key = key;
    }
    if (core_.table.find(key))
      break;
  }
  // Resuming ends a pause that SUBSCRIPTION began by itself, too.
  what->again = !paused;
  what->then = std::move(then);
  what->scope.emplace();
  what->plan = [namespace_name, name, paused](const stored_document& current) {
    return plan_pause(namespace_name, name, paused, current);
  };
  submit(std::move(what));
}

/// Starts a change, or lets it wait for the one before it.
void object_keeper::submit(step_ptr what) {
  what->end_tick = ticks_ + effect_ticks;
  auto& x = work_[what->key];
  if (!x.busy) {
    open_[what->number = ++steps_] = what;
    x.busy = true;
    start(what);
    return;
  }
  if (x.waiting.size() >= limits::resource_queue_max) {
    what->then(failure{ec::overloaded,
                       "too many changes of '" + what->key + "' are waiting"});
    return;
  }
  open_[what->number = ++steps_] = what;
  x.waiting.push_back(std::move(what));
}

/// Goes on when all have ended, with one of their failures. An object that is
/// gone by then is no failure.
void object_keeper::submit_all(std::vector<step_ptr> all,
                               std::function<void(result<void>)> then) {
  struct progress {
    size_t left;
    result<void> done;
  };
  auto now = std::make_shared<progress>(progress{all.size() + 1, {}});
  auto next = [this, now, then](const result<object_response>& done) {
    if (!done && done.error() != ec::not_found)
      now->done = done.error();
    if (--now->left == 0 && !ended_)
      then(now->done);
  };
  for (auto& what : all) {
    what->then = next;
    submit(std::move(what));
  }
  next(object_response{});
}

void object_keeper::start(const step_ptr& what) {
  const auto* row = core_.table.find(what->key);
  // A namespace that nobody made can still be made.
  if (row && row->implied && what->request.verb == object_verb::create)
    row = nullptr;
  stored_document current;
  result<json::object> document{json::object{}};
  if (row) {
    what->made.body = row->object->document();
    what->made.version = row->object->version;
    document = parse_document(row->object->document());
    if (!document)
      return close(what, document.error());
    current = {&*document, row->object->version};
  }
  auto planned = what->plan(current);
  if (!planned)
    return refuse(what, planned.error());
  if (planned->action == edit_action::remove
      && what->kind->role == kind_role::space
      && what->request.name == "default")
    return close(what, failure{ec::conflict,
                               "the namespace default cannot be deleted; "
                               "delete the objects in it"});
  what->made.warnings = planned->warnings;
  what->made.created = planned->created;
  if (what->request.dry_run) {
    what->made.gone = planned->action == edit_action::remove;
    what->made.body = json::serialize(planned->document);
    return close(what, {});
  }
  what->is_new = planned->created;
  if (what->scope)
    what->scope->add(core_.table, core_.replicas.size(), what->key, !row);
  // It may repeat a change that was stored, but was not in effect yet.
  if (planned->action == edit_action::none)
    return what->scope ? conclude(what) : close(what, {});
  if (what->request.verb == object_verb::remove && row && !row->deleting
      && what->request.dependents == propagation::orphan)
    return orphan(what->key, string_at(*document, "metadata.uid"),
                  [this, what, next = *planned](result<void> done) {
                    if (!done)
                      return close(what, done.error());
                    carry_out(what, next);
                  });
  // It is marked already, and was not ended before.
  if (planned->action == edit_action::remove && row && row->deleting
      && !has_finalizers(*document))
    return conclude(what);
  carry_out(what, std::move(*planned));
}

/// Writes the planned document, then makes it true, then answers.
void object_keeper::carry_out(const step_ptr& what, edit planned) {
  auto& document = planned.document;
  if (planned.created)
    if (auto ok = prepare_new(*what->kind, document); !ok)
      return close(what, ok.error());
  if (auto ok = fit_members(document); !ok)
    return close(what, ok.error());
  auto before = object_at(document, "status");
  if (what->request.subresource != "status") {
    auto status = status_now(*what->kind, document, generation_of(document));
    if (!status.empty())
      document["status"] = std::move(status);
  }
  auto now = object_at(document, "status");
  write(what->key, document,
        [this, what, before = std::move(before),
         now = std::move(now)](result<void> done) {
          if (!done) {
            if (done.error() == ec::timeout)
              retry_.insert(what->key); // It may have been written.
            return close(what, done.error());
          }
          tell_readiness(what->key, before, now);
          note_stored(*what);
          conclude(what);
        });
}

/// What only the server can say of a new object.
result<void> object_keeper::prepare_new(const resource_kind& kind,
                                        json::object& document) {
  if (core_.table.size() >= limits::resources_max)
    return failure{ec::overloaded, "there are "
                                     + std::to_string(limits::resources_max)
                                     + " objects already; remove some first"};
  auto space = string_at(document, "metadata.namespace");
  for (const auto* x : kinds())
    if (x->role == kind_role::space && !space.empty())
      if (const auto* row = core_.table.find(x->key("", space));
          row && row->deleting)
        return failure{ec::conflict, "namespace '" + std::string{space}
                                       + "' is being deleted; try again when "
                                         "it is gone"};
  if (kind.role != kind_role::log)
    return {};
  auto manifest = kind.read_log(document);
  if (!manifest)
    return manifest.error();
  return manifest->no_log.empty() ? give_log(kind, document) : result<void>{};
}

/// The log of this name, which another object may have already, or a new one.
result<void> object_keeper::give_log(const resource_kind& kind,
                                     json::object& document) {
  auto name = place_of(document);
  for (const auto& key :
       keys_of(kind_role::log, string_at(document, "metadata.namespace"),
               kind.run_name(string_at(document, "metadata.name")))) {
    const auto* other = kind_of_key(key);
    if (other == &kind)
      continue;
    const auto* row = core_.table.find(key);
    if (auto found = work_.find(key);
        !row && found != work_.end() && found->second.busy)
      return failure{ec::conflict, std::string{other->name} + " '" + name
                                     + "' is being made with its log; try "
                                       "again"};
    if (!row || !row->log)
      continue;
    if (row->deleting)
      return failure{ec::conflict, std::string{other->name} + " '" + name
                                     + "' is being deleted with its log; try "
                                       "again when it is gone"};
    const auto& info = row->log->info;
    auto wanted = kind.read_log(document);
    if (wanted && wanted->in_memory != info.in_memory)
      return failure{ec::conflict,
                     "metadata.annotations[eventd.dev/durability]: the "
                       + std::string{other->name}
                       + " of this name has the same log, and another "
                         "durability",
                     "metadata.annotations[eventd.dev/durability]"};
    document["status"] = json::object{{"eventd",
                                       {{"id", info.id.value},
                                        {"epoch", info.epoch.value},
                                        {"shard", info.shard.value},
                                        {"opened", row->log->opened}}}};
    return {};
  }
  if (channel_ids_end_ > UINT32_MAX)
    return failure{ec::overloaded, "all channel numbers are used up"};
  auto id = channel_ids_end_++;
  auto shard = stable_hash(name) % core_.replicas.size();
  document["status"]
    = json::object{{"eventd", {{"id", id}, {"epoch", id}, {"shard", shard}}}};
  return {};
}

/// Nodes of the first protocol would lose what they do not know.
result<void> object_keeper::fit_members(json::object& document) const {
  if (object_at(document, "metadata.annotations").contains("eventd.dev/mode"))
    return core_.wiring.members.all_speak(groups_protocol, "groups");
  for (auto key : {"eventd.dev/token-secret", "eventd.dev/signing-secret"})
    if (object_at(document, "metadata.annotations").contains(key))
      return core_.wiring.members.all_speak(groups_protocol, key);
  if (object_at(document, "metadata.annotations").contains("eventd.dev/filter"))
    return core_.wiring.members.all_speak(filters_protocol, "filters");
  auto all
    = core_.wiring.members.all_speak(objects_protocol, "finalizers and owners");
  if (all)
    return {};
  if (!is_old_protocol_safe(document))
    return all;
  document["metadata"].get_object().erase("managedFields");
  return {};
}

/// An object that is gone is answered as it was stored last.
void object_keeper::note_stored(step& what) const {
  const auto* row = core_.table.find(what.key);
  what.made.gone = !row || row->implied;
  if (what.made.gone)
    return;
  what.made.body = row->object->document();
  what.made.version = row->object->version;
}

/// Answers a change, and goes on with the next one of the same object.
void object_keeper::close(const step_ptr& what, result<void> done) {
  if (!done) {
    if (open_.erase(what->number) != 0)
      what->then(done.error());
    finish(what->key);
    return;
  }
  if (!what->request.dry_run)
    note_stored(*what);
  if (open_.erase(what->number) != 0)
    what->then(std::move(what->made));
  finish(what->key);
}

void object_keeper::finish(const std::string& key) {
  auto place = work_.find(key);
  if (place == work_.end())
    return;
  auto& x = place->second;
  if (!x.waiting.empty()) {
    auto next = std::move(x.waiting.front());
    x.waiting.pop_front();
    start(next);
    return;
  }
  x.busy = false;
  if (std::exchange(x.stale, false))
    dirty_.insert(key);
  auto exists = core_.table.find(key) != nullptr;
  if (!exists)
    starting_.erase(key); // Its creation may have failed.
  if (!x.problem || !exists)
    work_.erase(place);
  pump();
}

} // namespace eventd::actors
