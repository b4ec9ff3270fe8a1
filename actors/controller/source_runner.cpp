// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/source_runner.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/json/serialize.hpp>
#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>

#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/sink.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// For a server outside. The object is gone soon after.
constexpr std::chrono::seconds farewell_patience{5};

void mix(uint64_t& mark, std::string_view text) {
  mark = mark * 1'099'511'628'211U ^ stable_hash(text);
}

source_context context_for(const source_order& order,
                           const std::string& sink_uri,
                           const source_outlets& node) {
  source_context made{
    {}, sink_uri, node.own_url, node.public_url, node.cluster};
  made.tokens = node.tokens.get();
  if (order.channel.empty())
    return made;
  auto key = order.namespace_name + '/' + order.channel;
  made.sink_url = node.own_url + '/' + key;
  if (made.tokens)
    made.sink_token = made.tokens->for_sink(key);
  return made;
}

} // namespace

shard_id home_of(std::string_view namespace_name, std::string_view name,
                 size_t shards) {
  return shard_id{
    stable_hash(std::string{namespace_name} + '/' + std::string{name})
    % shards};
}

uint64_t node_of_source(const controller_core& core,
                        const json::object& document) {
  if (auto bound = string_at(document, "spec.nodeName"); !bound.empty())
    return parse_number(bound).value_or(0);
  return core.wiring.map->owner(
    home_of(string_at(document, "metadata.namespace"),
            string_at(document, "metadata.name"), core.replicas.size()));
}

bool source_runner::is_ours(const child& x) const {
  return x.node.empty() ? own_.contains(x.home.value)
                        : x.node == std::to_string(core_.wiring.map->self());
}

void source_runner::take_over(shard_id shard) {
  own_.insert(shard.value);
  std::vector<std::string> keys;
  for (const auto& [key, row] : core_.table.rows()) {
    const auto& x = *row.object;
    if (x.kind && x.kind->role == kind_role::source
        && home_of(x.namespace_name(), x.name(), core_.replicas.size())
             == shard)
      keys.push_back(key);
  }
  for (const auto& key : keys)
    refresh(key);
}

void source_runner::let_go(shard_id shard) {
  own_.erase(shard.value);
  std::vector<std::string> gone;
  for (const auto& [uid, x] : children_)
    if (!is_ours(x))
      gone.push_back(uid);
  for (const auto& uid : gone)
    remove(uid);
}

void source_runner::changed(const stored_object& x) {
  if (!x.kind)
    return;
  if (x.kind->role == kind_role::source)
    return refresh(x.key);
  // A log has several names: one for each kind of channel.
  for (const auto* kind : kinds())
    if (kind == x.kind
        || (kind->role == kind_role::log && x.kind->role == kind_role::log))
      for (const auto& user :
           core_.table.users_of(kind->key(x.namespace_name(), x.name())))
        if (const auto* row = core_.table.find(user);
            row && row->object->kind
            && row->object->kind->role == kind_role::source)
          refresh(user);
  std::vector<std::string> users;
  for (auto i = users_.lower_bound({x.key, {}});
       i != users_.end() && i->first == x.key; ++i)
    users.push_back(children_.at(i->second).key);
  for (const auto& key : users)
    refresh(key);
}

/// Compares what runs with what the object asks for.
void source_runner::refresh(const std::string& key) {
  const auto* row = core_.table.find(key);
  auto known = uids_.find(key);
  auto document = row ? parse_document(row->object->document())
                      : result<json::object>{failure{ec::not_found}};
  auto uid = document ? std::string{string_at(*document, "metadata.uid")}
                      : std::string{};
  if (known != uids_.end() && known->second != uid)
    remove(std::string{known->second});
  // Who removes a source ends it, when its turn has come.
  if (!document || row->deleting)
    return;
  child seen;
  seen.home = home_of(row->object->namespace_name(), row->object->name(),
                      core_.replicas.size());
  seen.node = string_at(*document, "spec.nodeName");
  if (!is_ours(seen))
    return remove(uid);
  auto& x = children_[uid];
  x.uid = uid;
  x.key = key;
  x.home = seen.home;
  x.node = seen.node;
  x.gone = false; // The shard may have been lost and won again.
  uids_[key] = uid;
  order(x, *row->object->kind, *document);
}

/// Finds an object for a source, which is read again when that changes.
std::optional<json::object>
source_runner::look_up(child& x, const reference& to, uint64_t& mark) {
  if (const auto* its_kind = kind_of_manifest(to.api_version, to.kind)) {
    auto key = its_kind->key(to.namespace_name, to.name);
    users_.emplace(key, x.uid);
    x.asked.insert(std::move(key));
  }
  const auto* found = core_.table.find_live(to);
  mix(mark, found ? found->object->document() : std::string_view{"none"});
  auto read = found ? parse_document(found->object->document())
                    : result<json::object>{failure{ec::not_found}};
  return read ? std::optional{std::move(*read)} : std::nullopt;
}

/// Makes an order of the object, and starts the SOURCE if it is a new one.
void source_runner::order(child& x, const resource_kind& kind,
                          const json::object& document) {
  uint64_t mark = 1;
  mix(mark, json::serialize(object_at(document, "spec")));
  mix(mark, json::serialize(object_at(document, "metadata.annotations")));
  source_order made;
  made.uid = string_at(document, "metadata.uid");
  made.namespace_name = string_at(document, "metadata.namespace");
  made.name = string_at(document, "metadata.name");
  made.kind = kind.name;
  source_report report;
  report.uid = made.uid;
  report.name = made.namespace_name + '/' + made.name;
  report.kind = made.kind;
  auto refuse = [&](const std::string& reason, const std::string& message) {
    report.standing = source_standing::broken;
    report.reason = reason;
    report.message = message;
  };
  auto manifest = read_sink(document);
  auto sink = manifest ? resolve(manifest->sink, core_.finder())
                       : resolution{{}, "BadSink", manifest.error().detail};
  mix(mark, sink.uri + sink.reason);
  if (!sink.ok())
    refuse(sink.reason, sink.message);
  else if (manifest->sink.ref && manifest->sink.ref->is_channel())
    made.channel = manifest->sink.ref->run_name();
  auto context = context_for(made, sink.uri, core_.wiring.outlets);
  context.find = [&](const reference& to) { return look_up(x, to, mark); };
  forget_asked(x, made.uid);
  x.asked.clear();
  auto plan = kind.read_source(document, context);
  if (plan)
    x.plan = *plan;
  if (sink.ok() && !plan)
    refuse(plan.error().field.empty() ? "Invalid" : plan.error().field,
           plan.error().detail);
  if (x.mark == mark)
    return;
  x.mark = mark;
  x.order.reset();
  x.name = report.kind + ' ' + report.name;
  x.report = encode(report);
  if (sink.ok() && plan) {
    made.sink_uri = sink.uri;
    made.ca = std::make_shared<const std::string>(manifest->sink.ca_certs);
    made.overrides = manifest->overrides;
    made.plan = std::move(*plan);
    x.order = std::move(made);
  }
  if (x.actor)
    halt(x); // It starts again when it is down.
  else
    start(x);
}

void source_runner::start(child& x) {
  if (!x.order || x.actor)
    return;
  source_wiring wiring;
  wiring.directory = core_.wiring.directory;
  wiring.home = core_.replicas.at(x.home.value);
  wiring.dispatcher = core_.wiring.outlets.dispatcher;
  wiring.outside = core_.wiring.outlets.outside;
  wiring.watcher = watcher_;
  wiring.wall_ms = core_.wiring.wall_ms;
  wiring.warn = core_.wiring.note;
  x.actor = core_.self->spawn(source, std::move(wiring), *x.order);
  core_.self->monitor(x.actor);
  running_[x.actor.address()] = x.order->uid;
  x.ending = false;
  x.due_ms = 0;
  x.policy.started(core_.now());
}

void source_runner::halt(child& x) {
  if (!std::exchange(x.ending, true))
    core_.self->send_exit(x.actor, caf::exit_reason::user_shutdown);
}

void source_runner::remove(const std::string& uid) {
  auto found = children_.find(uid);
  if (found == children_.end())
    return;
  auto& x = found->second;
  if (auto known = uids_.find(x.key);
      known != uids_.end() && known->second == uid)
    uids_.erase(known);
  x.gone = true;
  if (x.actor) {
    halt(x);
    return;
  }
  forget_asked(x, uid);
  children_.erase(found);
}

void source_runner::forget_asked(const child& x, const std::string& uid) {
  for (const auto& key : x.asked)
    users_.erase({key, uid});
}

void source_runner::down(const caf::down_msg& dead) {
  auto entry = running_.extract(caf::actor_cast<caf::actor_addr>(dead.source));
  auto found = entry ? children_.find(entry.mapped()) : children_.end();
  if (found == children_.end())
    return;
  auto& x = found->second;
  x.actor = nullptr;
  if (x.gone) {
    forget_asked(x, found->first);
    auto ended = std::move(x);
    children_.erase(found);
    if (auto then = std::exchange(ended.when_ended, {}))
      take_leave(std::move(ended), std::move(then));
    return;
  }
  if (x.ending)
    return start(x);
  auto delay = x.policy.died(core_.now());
  x.due_ms = core_.now() + delay;
  core_.note(x.name + " died (" + from_caf(dead.reason).detail
             + "), starts again in " + std::to_string(delay) + " ms");
}

void source_runner::tick() {
  auto now = core_.now();
  for (auto& [uid, x] : children_)
    if (!x.actor && x.due_ms > 0 && x.due_ms <= now)
      start(x);
}

void source_runner::take(const std::string& uid, std::string report) {
  auto found = children_.find(uid);
  if (found != children_.end() && found->second.order)
    found->second.report = std::move(report);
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
        auto call = x.plan->farewell(marks_in_place(place), core_.now());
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
      halt(x);
  }
}

source_actor source_runner::find(const std::string& key) const {
  auto uid = uids_.find(key);
  auto found
    = uid == uids_.end() ? children_.end() : children_.find(uid->second);
  return found == children_.end() ? source_actor{} : found->second.actor;
}

std::vector<std::string> source_runner::reports() const {
  std::vector<std::string> made;
  made.reserve(children_.size());
  for (const auto& [uid, x] : children_)
    made.push_back(x.report);
  return made;
}

} // namespace eventd::actors
