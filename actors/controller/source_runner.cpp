// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/source_runner.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include <boost/json/serialize.hpp>
#include <caf/actor_cast.hpp>
#include <caf/send.hpp>

#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/sink.hpp"
#include "actors/store/edit.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// If the wall clock jumps by more, sources look at their schedules again.
constexpr int64_t clock_jump_ms = 500;

void mix(uint64_t& mark, std::string_view text) {
  mark = mark * 1'099'511'628'211U ^ stable_hash(text);
}

source_report first_report(const source_order& order) {
  source_report made;
  made.uid = order.uid;
  made.name = order.namespace_name + '/' + order.name;
  made.kind = order.kind;
  made.status["observedGeneration"] = order.generation;
  return made;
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
  // The shard may have been lost and won again.
  if (std::exchange(x.gone, false))
    on_report(key, x.report);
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
  auto read = found ? parse_document(found->object->document())
                    : result<json::object>{failure{ec::not_found}};
  mix(mark, read ? "found" : "none");
  if (!read)
    return {};
  // A new label on a Secret is no reason to restart its users.
  for (const auto& field : *read)
    if (field.key() != "metadata" && field.key() != "status")
      mix(mark, std::string{field.key()} + json::serialize(field.value()));
  return std::move(*read);
}

/// Makes an order of the object, and starts the SOURCE if it is a new one.
void source_runner::order(child& x, const resource_kind& kind,
                          const json::object& document) {
  source_order made;
  // It grows with each change of the spec or of an annotation `eventd.dev/…`.
  made.generation = generation_of(document);
  uint64_t mark = made.generation + 1;
  made.uid = string_at(document, "metadata.uid");
  made.namespace_name = string_at(document, "metadata.namespace");
  made.name = string_at(document, "metadata.name");
  made.kind = kind.name;
  auto report = first_report(made);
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
  set_report(x, encode(report));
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
  if (!x.order || x.actor || is_stopped_)
    return;
  if (x.due_ms > steady_ms()) {
    due_.emplace(x.due_ms, x.uid);
    return;
  }
  source_wiring wiring;
  wiring.directory = core_.wiring.directory;
  // With the replica of this node, a deposed leader cannot write a position.
  wiring.home
    = x.node.empty()
        ? caf::actor_cast<replica_actor>(core_.wiring.shards.at(x.home.value))
        : core_.replicas.at(x.home.value);
  wiring.shards = core_.replicas;
  wiring.members = core_.wiring.members;
  wiring.dispatcher = core_.wiring.outlets.dispatcher;
  wiring.outside = core_.wiring.outlets.outside;
  wiring.watcher = watcher_;
  wiring.wall_ms = core_.wiring.wall_ms;
  wiring.warn = core_.wiring.note;
  x.actor = core_.self->spawn(source, std::move(wiring), *x.order);
  core_.self->monitor(x.actor);
  running_[x.actor.address()] = x.order->uid;
  x.ending = false;
  x.policy.started(steady_ms());
}

void source_runner::remove(const std::string& uid) {
  auto found = children_.find(uid);
  if (found == children_.end())
    return;
  auto& x = found->second;
  if (auto known = uids_.find(x.key);
      known != uids_.end() && known->second == uid) {
    uids_.erase(known);
    on_report(x.key, {});
  }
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
  for (const auto& then : std::exchange(x.when_down, {}))
    then();
  if (x.gone) {
    forget_asked(x, found->first);
    auto ended = std::move(x);
    children_.erase(found);
    if (auto then = std::exchange(ended.when_ended, {}))
      take_leave(std::move(ended), std::move(then));
    return;
  }
  if (!x.ending && x.order) {
    auto delay = x.policy.died(steady_ms());
    x.due_ms = steady_ms() + delay;
    auto report = first_report(*x.order);
    report.standing = source_standing::failing;
    report.reason = "Died";
    report.message = from_caf(dead.reason).detail;
    set_report(x, encode(report));
    core_.note(x.name + " died (" + report.message + "), starts again in "
               + std::to_string(delay) + " ms");
  }
  start(x);
}

int64_t source_runner::steady_ms() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
           core_.self->clock().now().time_since_epoch())
    .count();
}

void source_runner::tick() {
  auto now = steady_ms();
  while (!due_.empty() && due_.begin()->first <= now) {
    auto found = children_.find(due_.extract(due_.begin()).value().second);
    if (found != children_.end() && !found->second.gone)
      start(found->second);
  }
  // One look at the clock here spares each sleeping source a timer for it.
  auto offset = core_.now() - now;
  if (std::abs(offset - clock_offset_ms_) <= clock_jump_ms)
    return;
  clock_offset_ms_ = offset;
  for (const auto& [uid, x] : children_)
    if (x.actor)
      caf::anon_send(x.actor, atom::tick_v);
}

void source_runner::take(const std::string& uid, std::string report) {
  auto found = children_.find(uid);
  // An actor that is ending may still report on the order before.
  if (found != children_.end() && !found->second.ending)
    set_report(found->second, std::move(report));
}

void source_runner::set_report(child& x, std::string report) {
  x.report = std::move(report);
  if (!x.gone)
    on_report(x.key, x.report);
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
