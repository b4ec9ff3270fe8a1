// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What CONTROLLER answers: as STORE, and for the whole cluster.

#include <algorithm>
#include <chrono>
#include <iterator>
#include <type_traits>
#include <utility>

#include <boost/json/serialize.hpp>
#include <caf/actor_cast.hpp>

#include "actors/controller/controller.hpp"
#include "actors/controller/old_calls.hpp"
#include "actors/protocol/error.hpp"

namespace eventd::actors {

namespace {

/// For the figures of another node. A node that is away has none.
constexpr auto figures_patience = std::chrono::milliseconds(1'000);

/// Only the gateway's keeper of rights and keys watches everything.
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

} // namespace

// -- changes ------------------------------------------------------------------

caf::result<object_response> controller_state::change(object_request request) {
  auto promise = core_.self->make_response_promise<object_response>();
  if (keeper_) {
    keeper_->change(std::move(request), answer_to(promise));
    return promise;
  }
  const auto& w = core_.wiring;
  auto leader = w.map->owner(shard_id{0});
  call_address to;
  to.shard = shard_id{0};
  auto fail
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  if (leader == 0 || leader == w.map->self()
      || w.members.version_of(leader) >= objects_protocol) {
    to.kind = call_target::store;
    core_.self
      ->request(core_.self->spawn(forwarder, w.forwarding, to), caf::infinite,
                atom::change_v, encode(request))
      .then(
        [promise](const std::string& answer) mutable {
          answer_to(promise)(decode_object_response(answer));
        },
        fail);
    return promise;
  }
  auto old = as_old_call(request);
  if (!old) {
    promise.deliver(
      to_caf(w.members.all_speak(objects_protocol, "this request").error()));
    return promise;
  }
  to.kind = call_target::resources;
  core_.self
    ->request(core_.self->spawn(forwarder, w.forwarding, to), caf::infinite,
              atom::resource_v, std::move(*old))
    .then(
      [promise](const resource_response& answer) mutable {
        answer_to(promise)(from_old_answer(answer));
      },
      fail);
  return promise;
}

caf::result<std::string>
controller_state::change_for_other(const std::string& text) {
  if (!keeper_)
    return to_caf(failure{ec::not_leader, "this node does not lead shard 0"});
  auto request = decode_object_request(text);
  if (!request)
    return to_caf(request.error());
  auto promise = core_.self->make_response_promise<std::string>();
  keeper_->change(
    std::move(*request),
    [answer = answer_to(promise)](const result<object_response>& x) mutable {
      answer(x ? result<std::string>{encode(*x)} : x.error());
    });
  return promise;
}

// -- reads --------------------------------------------------------------------

caf::result<object_list> controller_state::find(const object_query& what) {
  auto promise = core_.self->make_response_promise<object_list>();
  auto finish = [this, what, promise](auto figures) mutable {
    promise.deliver(object_list{core_.table.list(what), core_.table.version(),
                                std::move(figures)});
  };
  auto go_on = [this, what, finish]() mutable {
    if (what.figures)
      with_figures(what, finish);
    else
      finish(std::shared_ptr<const object_figures>{});
  };
  if (!what.fresh) {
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

caf::result<object_changes>
controller_state::watch(object_query what, uint64_t after, uint64_t wait_ms) {
  auto found = core_.table.changes_after(what, after);
  if (is_about_rights(what) && wait_ms != 0)
    note_rights(after, found && found->changes.empty());
  if (!found)
    return to_caf(found.error());
  if (!found->changes.empty() || wait_ms == 0)
    return std::move(*found);
  if (watches_.size() >= limits::object_watches_max && !is_about_rights(what))
    return to_caf(failure{ec::overloaded, "too many watches wait already"});
  auto promise = core_.self->make_response_promise<object_changes>();
  watches_.push_back({std::move(what), found->version,
                      core_.now() + static_cast<int64_t>(wait_ms), promise});
  return promise;
}

/// Answers the watches that match the object, or with null those that have
/// waited long enough.
void controller_state::wake(const stored_object* x) {
  auto now = core_.now();
  std::erase_if(watches_, [&](waiting_watch& w) {
    // A namespace comes and goes with what is in it.
    auto of_spaces = w.what.kind && w.what.kind->role == kind_role::space;
    auto may_match = x && (matches(w.what, *x) || of_spaces);
    if (x ? !may_match : now < w.end_ms)
      return false;
    auto found = core_.table.changes_after(w.what, w.after);
    if (x && found && found->changes.empty())
      return false;
    if (is_about_rights(w.what))
      rights_version_ = w.after;
    answer_to(w.promise)(std::move(found));
    return true;
  });
}

/// After a snapshot nobody knows what has changed: the watches list again.
void controller_state::wake_all() {
  for (auto& x : watches_)
    x.end_ms = 0;
  wake(nullptr);
}

// -- for the whole cluster ----------------------------------------------------

caf::result<subscription_actor>
controller_state::lookup(const std::string& name) {
  failure missing{ec::not_found, "no running subscription " + name};
  auto slash = name.find('/');
  for (const auto& key : keys_of(kind_role::subscription, name.substr(0, slash),
                                 name.substr(slash + 1))) {
    const auto* row = core_.table.find_live(key);
    auto document = row ? parse_document(row->object->document())
                        : result<json::object>{missing};
    auto manifest = document ? row->object->kind->read_subscription(*document)
                             : result<subscription_manifest>{missing};
    const auto* log = manifest ? core_.table.find_log(name.substr(0, slash),
                                                      manifest->spec.channel)
                               : nullptr;
    if (!log)
      continue;
    if (runner_->leads(log->info.shard))
      return core_.self->delegate(
        caf::actor_cast<supervisor_actor>(core_.wiring.supervisor),
        atom::lookup_v, name);
    call_address to;
    to.kind = call_target::subscription;
    to.shard = log->info.shard;
    to.name = name;
    return caf::actor_cast<subscription_actor>(
      core_.self->spawn(forwarder, core_.wiring.forwarding, std::move(to)));
  }
  return to_caf(missing);
}

/// The reports whose keys have this prefix, from all nodes that may have one.
/// Nodes of an older version send all that they have.
template <class T, class Atom>
void controller_state::gather(Atom what, const std::string& prefix,
                              std::function<void(std::vector<T>)> then) {
  constexpr auto of_sources = std::is_same_v<Atom, atom::sources>;
  struct all {
    std::vector<T> found;
    size_t open = 0;
    std::function<void(std::vector<T>)> then;
  };
  auto x = std::make_shared<all>();
  x->then = std::move(then);
  auto take = [x](std::vector<T>& part) {
    if (x->found.empty())
      x->found = std::move(part);
    else
      std::move(part.begin(), part.end(), std::back_inserter(x->found));
    if (--x->open == 0)
      x->then(std::move(x->found));
  };
  auto none = [take](const caf::error&) mutable {
    std::vector<T> nothing;
    take(nothing);
  };
  auto nodes = of_sources ? core_.reachable() : core_.leaders();
  auto whom = of_sources ? call_target::controller : call_target::supervisor;
  x->open = nodes.size();
  for (auto node : nodes) {
    if (core_.speaks(node, effects_protocol))
      core_.ask(node, whom, figures_patience, take, none, what, prefix);
    else if (of_sources)
      core_.ask(node, whom, figures_patience, take, none, what, false);
    else
      core_.ask(node, whom, figures_patience, take, none, what);
  }
}

caf::result<std::vector<subscription_status>>
controller_state::subscriptions() {
  auto promise
    = core_.self->make_response_promise<std::vector<subscription_status>>();
  gather<subscription_status>(atom::subs_v, "", [promise](auto x) mutable {
    promise.deliver(std::move(x));
  });
  return promise;
}

caf::result<std::vector<channel_status>> controller_state::channels() {
  auto promise
    = core_.self->make_response_promise<std::vector<channel_status>>();
  gather<channel_status>(atom::chans_v, "", [promise](auto x) mutable {
    promise.deliver(std::move(x));
  });
  return promise;
}

void controller_state::with_figures(
  const object_query& what,
  std::function<void(std::shared_ptr<const object_figures>)> then) {
  auto made = std::make_shared<object_figures>();
  const auto& kind = *what.kind;
  auto prefix = report_prefix(
    what.namespace_name, what.name.empty() || kind.role == kind_role::source
                           ? what.name
                           : kind.run_name(what.name));
  if (kind.role == kind_role::log)
    gather<channel_status>(atom::chans_v, prefix, [made, then](auto found) {
      for (const auto& x : found)
        made->channels[x.info.id] = x;
      then(made);
    });
  else if (kind.role == kind_role::subscription)
    gather<subscription_status>(atom::subs_v, prefix, [made, then](auto found) {
      for (const auto& x : found)
        made->subscriptions[x.uid] = x;
      then(made);
    });
  else if (kind.role == kind_role::source)
    gather<std::string>(
      atom::sources_v, kind.key_prefix() + prefix, [made, then](auto found) {
        for (const auto& text : found)
          if (auto x = decode_source_report(text))
            made->sources[x->uid] = json::serialize(x->figures);
        then(made);
      });
  else
    then(made);
}

caf::result<raft_index> controller_state::confirm() {
  auto promise = core_.self->make_response_promise<raft_index>();
  confirmed([this, promise](result<void> done) mutable {
    if (done)
      promise.deliver(raft_index{core_.table.version()});
    else
      promise.deliver(to_caf(done.error()));
  });
  return promise;
}

/// What the leader of shard 0 has committed now is applied here, and our
/// replica tells of it before it answers.
void controller_state::confirmed(std::function<void(result<void>)> then) {
  auto fail = [then](const caf::error& why) { then(from_caf(why)); };
  core_.self->request(core_.replicas[0], caf::infinite, atom::confirm_v)
    .then(
      [this, then, fail](raft_index index) {
        core_.self
          ->request(core_.wiring.shards[0], caf::infinite, atom::await_v, index)
          .then([then](raft_index) { then({}); }, fail);
      },
      fail);
}

// -- from nodes of the first protocol -----------------------------------------

caf::result<resource_response>
controller_state::old_call(const resource_request& request) {
  if (!keeper_)
    return to_caf(failure{ec::not_leader, "this node does not lead shard 0"});
  auto kind = find_kind(request.group, request.version, request.plural);
  if (!kind)
    return to_caf(kind.error());
  auto promise = core_.self->make_response_promise<resource_response>();
  if (auto change = as_change(request)) {
    keeper_->change(std::move(*change),
                    [promise](const result<object_response>& x) mutable {
                      answer_to(promise)(as_old_answer(x));
                    });
    return promise;
  }
  object_query what{*kind, request.namespace_name, request.name};
  confirmed([this, what, promise, request](result<void> done) mutable {
    if (!done)
      return answer_to(promise)(done.error());
    with_figures(what, [this, what, promise,
                        request](const auto& figures) mutable {
      answer_to(promise)(old_read(request, *what.kind, core_.table, *figures));
    });
  });
  return promise;
}

caf::result<resource_response>
controller_state::pause(const std::string& namespace_name,
                        const std::string& name, bool paused) {
  if (!keeper_)
    return to_caf(failure{ec::not_leader, "this node does not lead shard 0"});
  auto promise = core_.self->make_response_promise<resource_response>();
  keeper_->pause(namespace_name, name, paused,
                 [promise](const result<object_response>& x) mutable {
                   answer_to(promise)(as_old_answer(x));
                 });
  return promise;
}

} // namespace eventd::actors
