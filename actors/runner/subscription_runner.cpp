// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/runner/subscription_runner.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/binary_serializer.hpp>

#include "actors/filter/filter.hpp"
#include "actors/object/metadata.hpp"
#include "actors/registry/registry.hpp"
#include "actors/store/edit.hpp"
#include "actors/supervisor/report_table.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Two specs with the same mark are the same to SUBSCRIPTION.
uint64_t mark_of(const subscription_spec& x) {
  std::vector<char> bytes;
  caf::binary_serializer sink{nullptr, bytes};
  auto copy = x;
  std::string filter{x.filter ? x.filter->text() : ""};
  if (sink(copy, filter))
    return 0;
  // They are no part of what is sent to other nodes.
  if (x.cas)
    for (const auto* text :
         {&x.cas->subscriber, &x.cas->reply, &x.cas->dead_letter,
          &x.secrets.token, &x.secrets.signing}) {
      bytes.insert(bytes.end(), text->begin(), text->end());
      bytes.push_back('\0');
    }
  return stable_hash({bytes.data(), bytes.size()}) | 1;
}

/// The mark of a subscription that waits for an object that it refers to.
constexpr uint64_t held = 0;

/// A condition such as "BrokerReady", which repeats `Ready` of another object.
/// It leaves out the message, which would grow if objects wait for each other.
condition readiness_of(const controller_core& core, const std::string& what,
                       const reference& to) {
  auto type = what + "Ready";
  auto name = to.kind + " '" + to.name + "'";
  auto document = document_in(core.table.find_live(to));
  if (!document)
    return {type, condition_status::no, what + "DoesNotExist",
            name + " does not exist"};
  const auto& ready = ready_in(object_at(*document, "status"));
  if (ready.empty() || status_in(ready) == condition_status::yes)
    return {type, condition_status::yes};
  return {type, status_in(ready), what + "NotReady", name + " is not ready"};
}

} // namespace

result<resolved_subscription> resolve(const controller_core& core,
                                      const resource_kind& kind,
                                      const json::object& document) {
  auto manifest = kind.read_subscription(document);
  if (!manifest)
    return manifest.error();
  const auto& to = manifest->channel;
  const auto* its_kind = kind_of_manifest(to.api_version, to.kind);
  auto known = its_kind && its_kind->role == kind_role::log;
  auto exists = known && core.table.find_live(to);
  const auto* log
    = exists ? core.table.find_log(to.namespace_name, to.run_name()) : nullptr;
  auto made = resolve(*manifest, log ? &log->delivery : nullptr, core.finder());
  made.channel_known = known;
  made.channel_exists = log != nullptr;
  return made;
}

/// Returns the log that a subscription follows, or null.
const log_part* subscription_runner::log_of(const stored_object& x) const {
  auto document = parse_document(x.document());
  if (!document)
    return nullptr;
  auto manifest = x.kind->read_subscription(*document);
  return manifest
           ? core.table.find_log(x.namespace_name(), manifest->spec.channel)
           : nullptr;
}

// -- on every node ------------------------------------------------------------

void subscription_runner::take_over(shard_id) {
  for (const auto& [key, row] : core.table.rows())
    if (runs(row.object->kind))
      refresh(key);
}

void subscription_runner::let_go(shard_id shard) {
  std::erase_if(sent_, [&](const auto& x) { return x.second.shard == shard; });
}

void subscription_runner::changed(const stored_object& x,
                                  const table_row& before) {
  if (!runs(x.kind)) {
    for (const auto& key : core.users_of(x))
      refresh(key);
    return;
  }
  // After a snapshot, another object may have taken the name.
  if (core.table.is_reloading() && before.object
      && uid_in(*before.object) != uid_in(x))
    unfollow(*before.object);
  if (core.table.find(x.key))
    refresh(x.key);
  else
    unfollow(x);
}

/// Usually `tear_down` has ended it already. It still runs if this node took
/// its shard over before it heard of the removal.
void subscription_runner::unfollow(const stored_object& x) {
  auto uid = uid_in(x);
  reports_.forget(uid);
  if (sent_.erase(uid) != 0)
    core.command(core.wiring.supervisor, caf::infinite, {}, atom::unfollow_v,
                 uid);
}

void subscription_runner::refresh(const std::string& key) {
  // `tear_down` ends a subscription that is being deleted.
  const auto* row = core.table.find_live(key);
  auto document = document_in(row && runs(row->object->kind) ? row : nullptr);
  if (!row || !document)
    return;
  auto found = resolve(core, *row->object->kind, *document);
  if (!found)
    return;
  const auto& spec = found->spec;
  const auto* log = core.table.find_log(spec.namespace_name, spec.channel);
  if (!found->channel_exists || !log || !log->opened
      || !leads(log->info.shard)) {
    sent_.erase(spec.uid);
    return;
  }
  auto mark = found->ok() ? mark_of(spec) : held;
  auto known = sent_.find(spec.uid);
  if (known != sent_.end() ? known->second.mark == mark : mark == held)
    return;
  sent_[spec.uid] = {mark, log->info.shard};
  const auto& supervisor = core.wiring.supervisor;
  // It only pauses, because ending it would remove its cursor.
  if (mark == held)
    return core.self->send(supervisor, atom::pause_v, spec.uid);
  core.self->request(supervisor, caf::infinite, atom::follow_v, spec)
    .then([](const subscription_actor&) {}, [](const caf::error&) {});
}

void subscription_runner::rest(shard_id shard, answer_counter& pending) {
  core.command(core.wiring.supervisor, caf::infinite, pending.expect(),
               atom::rest_v, shard);
}

void subscription_runner::reports(const object_query& what,
                                  const figures_handler& then) {
  auto name = what.name.empty() ? "" : what.kind->run_name(what.name);
  reader.gather(report_prefix(what.namespace_name, name),
                [then](const std::vector<subscription_status>& found) {
                  auto made = std::make_shared<object_figures>();
                  for (const auto& x : found)
                    made->subscriptions[x.uid] = x;
                  then(made);
                });
}

caf::result<subscription_actor>
subscription_runner::lookup(const std::string& name) {
  auto slash = name.find('/');
  for (const auto& key : keys_of(kind_role::subscription, name.substr(0, slash),
                                 name.substr(slash + 1))) {
    const auto* row = core.table.find_live(key);
    const auto* log = row ? log_of(*row->object) : nullptr;
    if (!log)
      continue;
    if (stage_of(log->info.shard) >= lead_stage::behind)
      return core.self->delegate(
        caf::actor_cast<supervisor_actor>(core.wiring.supervisor),
        atom::lookup_v, name);
    call_address to;
    to.kind = call_target::subscription;
    to.shard = log->info.shard;
    to.name = name;
    return caf::actor_cast<subscription_actor>(
      core.self->spawn(forwarder, core.wiring.forwarding, std::move(to)));
  }
  return to_caf(failure{ec::not_found, "no running subscription " + name});
}

// -- on the leader of shard 0 -------------------------------------------------

std::string subscription_runner::key_of(const std::string& namespace_name,
                                        const std::string& name) const {
  auto keys = keys_of(kind_role::subscription, namespace_name, name);
  for (const auto& key : keys)
    if (core.table.find(key))
      return key;
  return keys.empty() ? "" : keys.front();
}

placement subscription_runner::where(const stored_object& x) const {
  const auto* log = x.text ? log_of(x) : nullptr;
  return log ? placement{log->info.shard} : placement{};
}

/// Returns nothing while it waits for an object that it refers to.
std::optional<subscription_spec>
subscription_runner::running_spec(const std::string& key) const {
  const auto* row = core.table.find_live(key);
  auto document = document_in(row);
  if (!row || !document)
    return {};
  auto found = resolve(core, *row->object->kind, *document);
  if (!found || !found->ok() || !found->channel_exists)
    return {};
  const auto* log = log_of(*row->object);
  if (!log || !log->opened)
    return {};
  return std::move(found->spec);
}

std::string subscription_runner::awaited_uid(const std::string& key,
                                             shard_id shard) const {
  auto spec = running_spec(key);
  return spec && where(*core.table.find(key)->object).shard == shard ? spec->uid
                                                                     : "";
}

void subscription_runner::follow_again(const std::string& key) {
  constexpr std::chrono::seconds patience{3};
  auto spec = running_spec(key);
  if (!spec)
    return;
  const auto* log = core.table.find_log(spec->namespace_name, spec->channel);
  core.self
    ->request(core.supervisors.at(log->info.shard.value), patience,
              atom::follow_v, *spec)
    .then([](const subscription_actor&) {}, [](const caf::error&) {});
}

std::optional<json::object>
subscription_runner::status(const status_frame& in,
                            const json::object& document, const std::string&) {
  subscription_facts facts;
  facts.deleting = is_deleting(document);
  auto found = resolve(core, in.kind, document);
  if (!found) {
    facts.problem = found.error().detail;
    return status_of(in, facts);
  }
  facts.found = std::move(*found);
  if (auto manifest = in.kind.read_subscription(document)) {
    facts.channel = manifest->channel;
    if (facts.channel.kind == "Broker")
      facts.broker = readiness_of(core, "Broker", facts.channel);
    if (const auto& other = manifest->dependency)
      facts.dependency = readiness_of(core, "Dependency", *other);
  }
  auto space = string_at(document, "metadata.namespace");
  const auto* log = core.table.find_log(space, facts.found.spec.channel);
  facts.channel_opened = log && log->opened;
  if (!facts.channel_opened)
    reports_.forget(facts.found.spec.uid);
  facts.report = reports_.last(facts.found.spec.uid);
  if (facts.found.ok() && facts.channel_opened
      && !(facts.report && facts.report->ready))
    core.leader->starting.try_emplace(
      in.kind.key(space, string_at(document, "metadata.name")),
      start_grace_ticks);
  return status_of(in, facts);
}

void subscription_runner::poll(bool wants_all) {
  if (wants_all)
    reader.want_all();
  reader.poll([this](uint64_t, const auto& news, bool) {
    for (const auto& report : news)
      take(report);
    core.leader->pump();
  });
}

void subscription_runner::take(const subscription_status& report) {
  auto& leader = *core.leader;
  for (const auto& key :
       keys_of(kind_role::subscription, report.namespace_name, report.name)) {
    const auto* row = core.table.find(key);
    // A uid has 36 characters, which appear nowhere else in a document.
    if (!row || row->object->document().find(report.uid) == std::string::npos)
      continue;
    auto news = reports_.take(report);
    if (!news.text.empty())
      core.note("subscription " + report.namespace_name + "/" + report.name
                + ": " + news.text);
    // A pause that a user has asked for needs no Event.
    if (news.is_bad || news.reason == "DeliveryResumed")
      leader.record(key, news.is_bad, news.reason, news.text);
    if (report.ready)
      leader.starting.erase(key);
    if (news.changes_conditions)
      leader.mark(key);
  }
}

void subscription_runner::forget_reports() {
  reader.clear();
  reports_ = {};
}

/// Ends the SUBSCRIPTION, and removes its cursor.
void subscription_runner::tear_down(const table_row& row,
                                    const done_handler& then) {
  const auto* log = log_of(*row.object);
  if (!log)
    return then({});
  auto uid = uid_in(*row.object);
  auto remove = [this, uid, info = log->info, then](const result<void>& done) {
    if (!done && done.error() != ec::not_found)
      return then(done);
    core.propose(info.shard, storage::put_cursors{{{uid, info.id, ""}}}, then);
  };
  core.command(core.supervisors.at(log->info.shard.value), tear_down_patience,
               core.in_term<const result<void>&>(remove), atom::unfollow_v,
               uid);
}

} // namespace eventd::actors
