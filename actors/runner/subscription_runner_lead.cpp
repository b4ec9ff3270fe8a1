// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the leader of shard 0 does for subscriptions.

#include <chrono>
#include <utility>

#include "actors/object/metadata.hpp"
#include "actors/protocol/partition.hpp"
#include "actors/registry/registry.hpp"
#include "actors/runner/subscription_runner.hpp"
#include "actors/store/edit.hpp"

namespace eventd::actors {

namespace {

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

/// Returns why the channel lacks its engine, or cannot reach it, or else "".
std::string engine_problem_of(const controller_core& core,
                              const reference& to) {
  const auto* row = core.table.find_live(to);
  if (!row || !row->object->kind->read_log)
    return {};
  if (row->log)
    return row->log->engine ? row->log->engine->problem : "";
  auto document = document_in(row);
  return std::string{
    document ? string_at(ready_in(object_at(*document, "status")), "message")
             : ""};
}

} // namespace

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
  return log ? core.place_of(*log) : placement{};
}

/// Returns none while it waits for an object that it refers to.
std::vector<subscription_runner::part>
subscription_runner::running_parts(const std::string& key) const {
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
  return parts_of(found->spec, *log, *document);
}

/// Without its engine it cannot find its place, and its status says so.
std::vector<std::string>
subscription_runner::awaited_uids(const std::string& key,
                                  shard_id shard) const {
  auto parts = running_parts(key);
  const auto* log
    = parts.empty() ? nullptr : log_of(*core.table.find(key)->object);
  if (!log || (log->engine && !log->engine->problem.empty()))
    return {};
  std::vector<std::string> found;
  for (const auto& x : parts)
    if (x.shard == shard)
      found.push_back(x.spec.uid);
  return found;
}

void subscription_runner::follow_again(const std::string& key) {
  constexpr std::chrono::seconds patience{3};
  for (const auto& x : running_parts(key))
    core.self
      ->request(core.supervisors.at(x.shard.value), patience, atom::follow_v,
                x.spec)
      .then([](const subscription_actor&) {}, [](const caf::error&) {});
}

/// It is ready if all its partitions are, and paused if one of them is.
std::optional<subscription_status>
subscription_runner::last_report(const std::string& uid,
                                 const log_part& log) const {
  if (!log.engine)
    return reports_.last(uid);
  subscription_status made;
  made.ready = true;
  for (uint32_t i = 0; i < log.engine->partitions; ++i) {
    auto x = reports_.last(partition_name(uid, i));
    made.ready = made.ready && x && x->ready;
    if (x && x->paused && !std::exchange(made.paused, true))
      made.paused_reason = x->paused_reason;
  }
  return made;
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
    facts.channel_problem = engine_problem_of(core, facts.channel);
    if (facts.channel.kind == "Broker")
      facts.broker = readiness_of(core, "Broker", facts.channel);
    if (const auto& other = manifest->dependency)
      facts.dependency = readiness_of(core, "Dependency", *other);
  }
  auto space = string_at(document, "metadata.namespace");
  const auto* log = core.table.find_log(space, facts.found.spec.channel);
  facts.channel_opened = log && log->opened;
  if (log && log->opened)
    facts.report = last_report(facts.found.spec.uid, *log);
  else
    reports_.forget(facts.found.spec.uid);
  if (facts.found.ok() && facts.channel_opened
      && !(facts.report && facts.report->ready))
    core.leader->starting.try_emplace(
      in.kind.key(space, string_at(document, "metadata.name")),
      start_grace_ticks);
  auto made = status_of(in, facts);
  if (log && log->opened && log->engine) {
    auto first = number_at(in.old_status, "eventd.firstPartitions");
    made["eventd"].emplace_object()["firstPartitions"]
      = first > 0 && first < log->engine->partitions ? first
                                                     : log->engine->partitions;
  }
  return made;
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
  std::string name{whole_name(report.name)};
  std::string uid{whole_name(report.uid)};
  for (const auto& key :
       keys_of(kind_role::subscription, report.namespace_name, name)) {
    const auto* row = core.table.find(key);
    // A uid has 36 characters, which appear nowhere else in a document.
    if (!row || row->object->document().find(uid) == std::string::npos)
      continue;
    auto news = reports_.take(report);
    if (auto i = partition_in(report.name); i && !news.text.empty())
      news.text = "partition " + std::to_string(*i) + ": " + news.text;
    if (!news.text.empty())
      core.note("subscription " + report.namespace_name + "/" + name + ": "
                  + news.text,
                news.is_bad);
    // A pause that a user has asked for needs no Event.
    if (news.is_bad || news.reason == "DeliveryResumed")
      leader.record(key, news.is_bad, news.reason, news.text);
    if (report.ready && leader.starting.contains(key)) {
      const auto* log = log_of(*row->object);
      if (!log || last_report(uid, *log).value_or(report).ready)
        leader.starting.erase(key);
    }
    if (news.changes_conditions)
      leader.mark(key);
  }
}

void subscription_runner::forget_reports() {
  reader.clear();
  reports_ = {};
}

/// Ends the SUBSCRIPTIONs, and removes their cursors.
void subscription_runner::tear_down(const table_row& row,
                                    const done_handler& then) {
  const auto* log = log_of(*row.object);
  if (!log)
    return then({});
  auto whole = uid_in(*row.object);
  answer_counter answers{then};
  for (const auto& x : log->partitions(core.replicas.size())) {
    auto i = partition_in(x.name);
    auto uid = i ? partition_name(whole, *i) : whole;
    auto remove
      = [this, uid, x, end = answers.expect()](const result<void>& done) {
          if (!done)
            return end(done);
          core.propose(x.shard,
                       storage::put_cursors{{{uid, whole_id(x.id), ""}}}, end);
        };
    core.command(core.supervisors.at(x.shard.value), tear_down_patience,
                 unless_not_found(core.in_term<const result<void>&>(remove)),
                 atom::unfollow_v, uid);
  }
  answers.close();
}

} // namespace eventd::actors
