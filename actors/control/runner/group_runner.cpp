// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/group_runner.hpp"

#include <chrono>
#include <memory>

#include <boost/json/serialize.hpp>

#include "actors/group/group.hpp"

namespace eventd::actors {

namespace {

/// Returns "namespace/name".
std::string group_named_by(const std::string& key) {
  return key.substr(key.find('/') + 1);
}

} // namespace

void group_runner::changed(const stored_object& x, const table_row& before) {
  if (!runs(x.kind))
    return;
  refresh(x.key);
  // The first member creates its group, also if it has mistyped the name.
  if (!before.object && !core.table.is_reloading() && groups_.contains(x.key)
      && core.users_of(x).empty())
    core.note("group " + group_named_by(x.key)
              + " is new, and no Subscription or Trigger sends events to it");
}

/// A GROUP also runs while it is being deleted: it removes its members itself.
void group_runner::refresh(const std::string& key) {
  const auto* row = core.table.find(key);
  if (!row || !leads(core.home_of(*row->object)))
    return stop(key);
  auto uid = uid_in(*row->object);
  if (auto x = groups_.find(key); x != groups_.end() && x->second.uid == uid)
    return;
  stop(key);
  groups_[key] = {uid, core.home_of(*row->object)};
  children.start(key);
}

spawned_child group_runner::spawn(const std::string& key) {
  const auto* row = core.table.find(key);
  EVENTD_ASSERT(row != nullptr);
  const auto& w = core.wiring;
  group_wiring made;
  made.namespace_name = row->object->namespace_name();
  made.name = row->object->name();
  made.home = core.home_of(*row->object);
  made.replica = w.shards.at(made.home.value);
  made.map = w.map;
  made.router = w.outlets.router;
  made.host = w.outlets.host;
  made.wall_ms = w.wall_ms;
  made.warn = w.note;
  made.members = w.members;
  made.memory = w.stats->memory;
  auto actor
    = caf::actor_cast<caf::actor>(spawn_group(core.self->system(), made));
  auto name = group_named_by(key);
  return {actor, "group " + name, call_target::group, name};
}

void group_runner::stop(const std::string& key) {
  if (auto group = groups_.extract(key))
    children.stop(group.key());
}

void group_runner::let_go(shard_id shard) {
  for (auto i = groups_.begin(); i != groups_.end();)
    if (const auto& x = *i++; x.second.home == shard)
      stop(x.first);
}

void group_runner::rest(shard_id shard, answer_counter& pending) {
  // An actor that ends while it rests never answers.
  constexpr std::chrono::milliseconds max_wait{call_rest_ms_max + 250};
  for (const auto& [key, x] : groups_) {
    auto actor = children.find(key);
    if (x.home != shard || !actor)
      continue;
    auto done = pending.expect();
    core.self
      ->request(actor, max_wait, atom::call_v,
                group_request{{}, group_verb::rest{}})
      .then([done](const group_answer&) { done({}); },
            [done](const caf::error&) { done({}); });
  }
}

/// A group that does not answer in time is shown without a count of members.
void group_runner::reports(const object_query& what,
                           const statistics_handler& then) {
  constexpr std::chrono::seconds timeout{1};
  auto statistics = std::make_shared<object_statistics>();
  answer_counter answers{
    [statistics, then](const result<void>&) { then(statistics); }};
  for (const auto& x : what.chosen) {
    auto take
      = [statistics, uid = uid_in(*x), senders = core.users_of(*x).size(),
         done = answers.expect()](json::object own) {
          own["senders"] = senders;
          statistics->groups[uid] = json::serialize(own);
          done({});
        };
    core.self
      ->request(core.wiring.groups, timeout, atom::call_v,
                group_request{group_named_by(x->key),
                              group_verb::members{.counts = true}})
      .then(
        [take](const group_answer& group) {
          take({{"members", group.after + group.members.size()}});
        },
        [take](const caf::error&) { take({}); });
  }
  answers.close();
}

/// The GROUP removes its members itself, so that it stores none afterwards.
term_task<> group_runner::tear_down(const table_row& row) {
  group_request request{group_named_by(row.object->key), group_verb::end{}};
  auto done = co_await core.request<group_answer>(
    core.wiring.groups, tear_down_timeout, atom::call_v, std::move(request));
  co_return without_value(done);
}

} // namespace eventd::actors
