// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What CONTROLLER answers: about objects, and for the whole cluster.

#include <memory>
#include <set>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/control/controller/controller.hpp"
#include "actors/control/controller/log_guard.hpp"
#include "actors/control/controller/old_calls.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/status.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// Only the access updater, which reads rights and keys, watches all objects.
bool is_about_rights(const object_query& what) {
  return !what.kind && what.namespace_name.empty();
}

template <class T>
auto answer_to(caf::typed_response_promise<T> promise) {
  return [promise](result<T> x) mutable {
    if (x)
      promise.deliver(std::move(*x));
    else
      promise.deliver(to_caf(x.error()));
  };
}

/// Each object that refers to the channel is parsed for each request. The list
/// lacks those beyond this many.
constexpr size_t subscribers_shown_max = 100;

json::object subscriber_status(const json::object& subscription) {
  const auto& ready = ready_in(object_at(subscription, "status"));
  json::object made{
    {"uid", string_at(subscription, "metadata.uid")},
    {"observedGeneration",
     number_at(subscription, "status.observedGeneration")},
    {"ready", ready.empty() ? "Unknown" : string_at(ready, "status")}};
  if (auto why = string_at(ready, "message"); !why.empty())
    made["message"] = why;
  return made;
}

/// Returns a channel with its Subscriptions in `status.subscribers`, and any
/// other object as it is. The list is never stored, because each new
/// Subscription would then write a channel that grows with all of them.
object_ptr with_subscribers(const controller_core& core, object_ptr x) {
  if (!x->kind || x->kind->role != kind_role::log || x->kind->has_own_names)
    return x;
  json::array list;
  std::set<std::string> seen;
  std::vector<std::string> users;
  for (const auto* kind : kinds())
    if (kind->read_subscription && !kind->is_derived)
      for (auto& key : core.users_of(*x, kind->key(x->namespace_name(), ""),
                                     subscribers_shown_max))
        users.push_back(std::move(key));
  for (const auto& key : users) {
    if (seen.size() == subscribers_shown_max)
      break;
    const auto* row = core.table.find_live(key);
    if (!row || !seen.insert(key).second)
      continue;
    auto user = document_in(row);
    if (user && string_at(*user, "spec.channel.name") == x->name())
      list.push_back(subscriber_status(*user));
  }
  auto document = parse_document(x->document());
  if (list.empty() || !document)
    return x;
  ensure_object((*document)["status"])["subscribers"] = std::move(list);
  auto made = std::make_shared<stored_object>(*x);
  made->text = std::make_shared<const std::string>(json::serialize(*document));
  return made;
}

/// If a twin decides the retention of the object's log, returns the object with
/// that retention in its status.
object_ptr with_shared_retention(const object_table& table, object_ptr object) {
  if (!object->kind || object->kind->rank == 0)
    return object;
  const table_row* deciding = nullptr;
  for (const auto* twin :
       twins_of(table, *object->kind, object->namespace_name(), object->name()))
    if (twin->log->rank < (deciding ? deciding->log->rank : object->kind->rank))
      deciding = twin;
  auto other = document_in(deciding);
  auto document = other ? parse_document(object->document()) : other;
  if (!deciding || !document)
    return object;
  show_retention(*document, retention_of(*deciding->object->kind, *other));
  auto shown = std::make_shared<stored_object>(*object);
  shown->text = std::make_shared<const std::string>(json::serialize(*document));
  return shown;
}

/// An older leader would let a long retention fall back to the default.
result<void> check_for_old_leader(const controller_core& core,
                                  const object_request& request) {
  if (auto leader = core.wiring.map->owner(shard_id{0});
      leader == 0 || core.speaks(leader, feature::safe_edits))
    return {};
  auto kind = find_kind(request.group, request.version, request.plural);
  if (!kind || !(*kind)->has_log() || request.name.empty())
    return {};
  auto prepared = prepare(**kind, request, {});
  const auto* row = prepared ? core.table.find((*kind)->key(
                                 prepared->namespace_name, prepared->name))
                             : nullptr;
  auto old = document_in(row);
  if (!row || !old)
    return {};
  auto planned
    = plan(**kind, *prepared, {&*old, row->object->version}, {}, core.now());
  if (!planned || !planned->keeps_safeguards)
    return {};
  return failure{ec::invalid_request,
                 "the change omits a retention annotation, and the leader runs "
                 "an older eventd, which would shorten the retention; name the "
                 "value that you want, or finish the upgrade first"};
}

} // namespace

// -- changes ------------------------------------------------------------------

caf::result<object_response> controller_state::change(object_request request) {
  if (auto ok = check_for_old_leader(core, request); !ok)
    return to_caf(ok.error());
  auto promise = core.self->make_response_promise<object_response>();
  if (reconciler_) {
    reconciler_->change(std::move(request), answer_to(promise));
    return promise;
  }
  const auto& w = core.wiring;
  auto leader = w.map->owner(shard_id{0});
  auto at_leader = [&](call_target whom) {
    return make_forwarder(core.self->system(), w.forwarding,
                          call_address{.kind = whom, .shard = shard_id{0}});
  };
  auto fail
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  if (leader == 0 || leader == w.map->self()
      || w.members.version_of(leader) >= feature::objects)
    core.self
      ->request(at_leader(call_target::store), caf::infinite, atom::change_v,
                forwarded_change{std::move(request)})
      .then([promise](
              object_response& x) mutable { promise.deliver(std::move(x)); },
            fail);
  else if (auto old = as_old_call(request))
    core.self
      ->request(at_leader(call_target::resources), caf::infinite,
                atom::resource_v, std::move(*old))
      .then(
        [promise](const resource_response& answer) mutable {
          answer_to(promise)(from_old_answer(answer));
        },
        fail);
  else
    fail(to_caf(w.members.all_speak(feature::objects, "this request").error()));
  return promise;
}

caf::result<object_response>
controller_state::change_for_other(object_request request) {
  if (!reconciler_)
    return to_caf(failure{ec::not_leader, "this node does not lead shard 0"});
  return change(std::move(request));
}

// -- reads --------------------------------------------------------------------

caf::result<object_list> controller_state::find(const object_query& what) {
  auto promise = core.self->make_response_promise<object_list>();
  auto go_on = [this, asked = what, promise]() mutable {
    auto found = asked.chosen.empty()
                   ? core.table.page(asked)
                   : object_list{asked.chosen, core.table.version(), {}};
    if (asked.chosen.empty())
      for (auto& x : found.objects)
        x = with_shared_retention(core.table, queues.shown(x));
    if (!asked.statistics || found.objects.empty()) {
      promise.deliver(std::move(found));
      return;
    }
    if (!asked.name.empty()) {
      asked.chosen = found.objects;
      for (auto& x : found.objects)
        x = with_subscribers(core, x);
    }
    with_statistics(asked, [promise, found](auto statistics) mutable {
      found.statistics = std::move(statistics);
      promise.deliver(std::move(found));
    });
  };
  // A node that has not loaded its objects must not say that there are none.
  if (!what.fresh && core.table.version() > 0) {
    go_on();
    return promise;
  }
  confirmed([promise, go_on](result<void> done) mutable {
    if (done)
      go_on();
    else
      promise.deliver(to_caf(done.error()));
  });
  return promise;
}

result<object_changes> controller_state::changes_after(const object_query& what,
                                                       uint64_t version) {
  auto found = core.table.changes_after(what, version);
  if (!found || is_about_rights(what))
    return found;
  auto& all = found->changes;
  size_t bytes = 0;
  for (size_t i = 0; i < all.size(); ++i) {
    auto stored = std::exchange(all[i].after, queues.shown(all[i].after));
    bytes += stored == all[i].after ? 0 : all[i].after->document().size();
    // Each version with rows is a new text. The rest is for the next answer.
    if (bytes > limits::manifest_bytes_max) {
      found->version = all[i].version;
      all.resize(i + 1);
    }
  }
  return found;
}

caf::result<object_changes>
controller_state::watch(object_query what, uint64_t after, uint64_t wait_ms) {
  auto found = changes_after(what, after);
  if (is_about_rights(what) && wait_ms != 0)
    note_rights(after, found && found->changes.empty());
  if (!found)
    return to_caf(found.error());
  if (!found->changes.empty() || wait_ms == 0)
    return std::move(*found);
  if (watches_.size() >= limits::object_watches_max && !is_about_rights(what))
    return to_caf(failure{ec::overloaded, "too many watches are open"});
  auto promise = core.self->make_response_promise<object_changes>();
  watches_.push_back({std::move(what), found->version,
                      core.now() + static_cast<int64_t>(wait_ms), promise});
  return promise;
}

/// Answers the watches that match the object. If `x` is null, it answers those
/// that have waited long enough.
void controller_state::wake(const stored_object* x) {
  auto now = core.now();
  std::erase_if(watches_, [&](waiting_watch& w) {
    // A namespace appears with its first object, and goes with its last.
    auto of_spaces = w.what.kind == &namespace_kind;
    auto may_match = x && (matches(w.what, *x) || of_spaces);
    if (x ? !may_match : now < w.end_ms)
      return false;
    auto found = changes_after(w.what, w.after);
    if (x && found && found->changes.empty()) {
      w.after = found->version; // So that it reads each change only once.
      return false;
    }
    if (is_about_rights(w.what))
      rights_version_ = w.after;
    answer_to(w.promise)(std::move(found));
    return true;
  });
}

/// A snapshot does not say what has changed, so the watchers must list again.
void controller_state::wake_all() {
  for (auto& x : watches_)
    x.end_ms = 0;
  wake(nullptr);
}

// -- for the whole cluster ----------------------------------------------------

void controller_state::with_statistics(const object_query& what,
                                       const statistics_handler& then) {
  if (auto* x = core.runner_of(*what.kind))
    x->reports(what, then);
  else
    then(std::make_shared<object_statistics>());
}

caf::result<subscription_actor>
controller_state::lookup(const std::string& name) {
  auto promise = core.self->make_response_promise<subscription_actor>();
  if (subscriptions.lookup(name, promise))
    return promise;
  // This node may not have heard of it yet.
  confirmed([this, name, promise](const result<void>& done) mutable {
    if (!done)
      promise.deliver(to_caf(done.error()));
    else if (!subscriptions.lookup(name, promise))
      promise.deliver(
        to_caf(failure{ec::not_found, "no running subscription "
                                        + std::string{whole_name(name)}}));
  });
  return promise;
}

caf::result<raft_index> controller_state::confirm() {
  auto promise = core.self->make_response_promise<raft_index>();
  confirmed([this, promise](result<void> done) mutable {
    if (done)
      promise.deliver(raft_index{core.table.version()});
    else
      promise.deliver(to_caf(done.error()));
  });
  return promise;
}

/// Waits until this node has applied all that the leader of shard 0 has
/// committed. The replica reports those changes before it answers.
void controller_state::confirmed(const done_handler& then) {
  auto fail = [then](const caf::error& why) { then(from_caf(why)); };
  core.self->request(core.replicas[0], caf::infinite, atom::confirm_v)
    .then(
      [this, then, fail](raft_index index) {
        core.self
          ->request(core.wiring.shards[0], caf::infinite, atom::await_v, index)
          .then([then](raft_index) { then({}); }, fail);
      },
      fail);
}

// -- from nodes of the first protocol -----------------------------------------

caf::result<resource_response>
controller_state::old_call(const resource_request& request) {
  if (!reconciler_)
    return to_caf(failure{ec::not_leader, "this node does not lead shard 0"});
  auto kind = find_kind(request.group, request.version, request.plural);
  if (!kind)
    return to_caf(kind.error());
  auto promise = core.self->make_response_promise<resource_response>();
  if (auto change = as_change(request)) {
    reconciler_->change(std::move(*change),
                        [promise](const result<object_response>& x) mutable {
                          answer_to(promise)(as_old_answer(x));
                        });
    return promise;
  }
  object_query what{*kind, request.namespace_name, request.name};
  confirmed([this, what, promise, request](result<void> done) mutable {
    if (!done)
      return answer_to(promise)(done.error());
    with_statistics(
      what, [this, what, promise, request](const auto& statistics) mutable {
        answer_to(promise)(
          old_read(request, *what.kind, core.table, *statistics));
      });
  });
  return promise;
}

caf::result<resource_response>
controller_state::pause(const std::string& namespace_name,
                        const std::string& name, bool paused) {
  if (!reconciler_)
    return to_caf(failure{ec::not_leader, "this node does not lead shard 0"});
  auto promise = core.self->make_response_promise<resource_response>();
  auto key = subscriptions.key_of(namespace_name, name);
  auto plan = [namespace_name, name, paused](const stored_document& current) {
    return plan_pause(namespace_name, name, paused, current);
  };
  // Resuming also ends a pause that SUBSCRIPTION began by itself.
  auto resume = [this, key, paused] {
    if (!paused)
      subscriptions.follow_again(key);
  };
  reconciler_->change(key, plan, resume,
                      [promise](const result<object_response>& x) mutable {
                        answer_to(promise)(as_old_answer(x));
                      });
  return promise;
}

} // namespace eventd::actors
