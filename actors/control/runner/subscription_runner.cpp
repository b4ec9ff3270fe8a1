// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/subscription_runner.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/binary_serializer.hpp>

#include "actors/base/filter/filter.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/control/runner/filter_edits.hpp"
#include "actors/kind/eventing/eventing.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/objects/registry/registry.hpp"
#include "actors/objects/store/edit.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// Two specs with the same mark are the same to SUBSCRIPTION.
uint64_t mark_of(const subscription_spec& x) {
  std::vector<char> bytes;
  caf::binary_serializer sink{nullptr, bytes};
  auto copy = x;
  std::string filter{x.filter ? x.filter->text() : ""};
  auto edit
    = x.earlier_filters.empty() ? 0 : x.earlier_filters.back().generation;
  if (sink(copy, filter, edit, copy.retention_age_ms, copy.retention_waits,
           copy.delivery.is_for_webhook))
    return 0;
  // They are no part of what is sent to other nodes.
  if (x.cas)
    for (const auto* text :
         {&x.cas->subscriber, &x.cas->reply, &x.cas->dead_letter,
          &x.secrets.token, &x.secrets.signing, &x.secrets.headers}) {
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

/// Whether no server gets a request with its Secrets.
bool drops_secrets(const source_outlets& node, const subscription_spec& spec) {
  auto uri = spec.subscriber_uri;
  const auto& router = node.router;
  for (const auto& step :
       router.way_through(router.resolve(spec.namespace_name, uri))) {
    if (!step.is_transform)
      return step.is_job;
    if (step.namespace_name != spec.namespace_name)
      return true;
    uri = step.sink;
  }
  auto log = channel_target_of(uri, std::array{node.own_url, node.public_url});
  return uri.empty() || group_target_of(uri) || (log && !log->may_be_elsewhere);
}

subscription_spec spec_to_follow(const controller_core& core,
                                 const subscription_run& run) {
  auto spec = run.spec;
  if (run.sealed_shard)
    spec.predecessor = make_forwarder(
      core.self->system(), core.wiring.forwarding,
      call_address{.kind = call_target::subscription,
                   .shard = *run.sealed_shard,
                   .name = spec.namespace_name + '/'
                           + std::string{whole_name(spec.name)}});
  return spec;
}

result<subscription_manifest> manifest_to_run(const object_table& table,
                                              const resource_kind& kind,
                                              const json::object& document) {
  if (&kind != &replay_kind)
    return kind.read_subscription(document);
  auto through = document_in(table.find_live(through_of(document)));
  return through ? manifest_of_replay(document, *through) : through.error();
}

} // namespace

result<resolved_subscription> resolve(const controller_core& core,
                                      const resource_kind& kind,
                                      const json::object& document) {
  auto manifest = EVENTD_TRY(manifest_to_run(core.table, kind, document));
  const auto& to = manifest.channel;
  const auto* its_kind = kind_of_manifest(to.api_version, to.kind);
  auto known = its_kind && its_kind->role == kind_role::log;
  const auto* row = known ? core.table.find_live(to) : nullptr;
  // Without its engine, a KafkaChannel does not stand for a log of its name.
  const auto* log = row && (row->log || its_kind == &old_channel_kind)
                      ? core.table.find_log(to.namespace_name, to.run_name())
                      : nullptr;
  if (log && log->engine && log->engine->is_sink)
    return failure{ec::invalid_resource,
                   "a " + to.kind + " takes events, but cannot be read"};
  if (log && manifest.spec.start == start_kind::group
      && !(log->engine && log->engine->has_offsets()))
    return failure{
      ec::invalid_resource,
      "eventd.dev/start names a consumer group, but the events of '" + to.name
        + "' are not in Kafka or NATS"};
  if (log)
    EVENTD_TRY(check_start(manifest.spec, *log, document));
  auto made = resolve(manifest, log ? log->delivery.get() : nullptr,
                      core.finder(document));
  made.channel_known = known;
  made.channel_exists = log != nullptr;
  if (made.spec.start == start_kind::latest)
    made.spec.start_value
      = parse_rfc3339(string_at(document, "status.eventd.startTime"))
          .value_or(0);
  if (!log || !log->has_own_log())
    return made;
  made.spec.retention_waits = log->settings.is_age_default;
  if (!made.spec.retention_waits && group_target_of(made.spec.subscriber_uri))
    made.spec.retention_age_ms = log->settings.retention_age_ms;
  return made;
}

/// Returns the log that a subscription follows, or null.
const log_part* subscription_runner::log_of(const stored_object& x) const {
  const auto* row = core.table.find(x.key);
  return row ? core.table.find_log(x.namespace_name(), row->follows) : nullptr;
}

// -- on every node ------------------------------------------------------------

void subscription_runner::take_over(const table_row& row) {
  if (!row.log)
    return;
  for (auto& key : core.users_of(*row.object))
    if (const auto* user = core.table.find(key);
        user && user->follows == row.log->info.name)
      due_.insert(std::move(key));
  if (!is_starting_)
    start_some();
}

/// The next ones follow when SUPERVISOR has spawned these.
void subscription_runner::start_some() {
  is_starting_ = !due_.empty();
  if (!is_starting_)
    return;
  for (size_t i = 0; i < subscription_starts_max && !due_.empty(); ++i)
    refresh(due_.extract(due_.begin()).value());
  core.after_supervisor([this] { start_some(); });
}

/// A subscription that somebody asks for does not wait for its turn.
void subscription_runner::start_if_due(const std::string& key) {
  if (due_.erase(key) > 0)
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
  reports_.forget(uid_in(x));
  for (const auto& uid : sent_for(uid_in(x))) {
    sent_.erase(uid);
    core.command(core.wiring.supervisor, caf::infinite, {}, atom::unfollow_v,
                 uid);
  }
}

/// Returns the uids of the SUBSCRIPTIONs that run here for an object.
std::vector<std::string>
subscription_runner::sent_for(const std::string& uid) const {
  std::vector<std::string> found;
  for (auto i = sent_.lower_bound(uid);
       i != sent_.end() && whole_name(i->first) == uid; ++i)
    found.push_back(i->first);
  return found;
}

std::vector<std::string>
subscription_runner::replays_of(const stored_object& x) const {
  return core.table.users_of(x.key, replay_kind.key(x.namespace_name(), ""));
}

void subscription_runner::refresh(const std::string& key) {
  if (!leads_any())
    return;
  // `tear_down` ends a subscription that is being deleted.
  const auto* row = core.table.find_live(key);
  auto document = document_in(row && runs(row->object->kind) ? row : nullptr);
  if (!row || !document)
    return;
  for (const auto& replay : replays_of(*row->object))
    refresh(replay);
  auto found = resolve(core, *row->object->kind, *document);
  if (!found) {
    // A Replay must not go on with settings that its owner no longer has.
    for (const auto& uid : sent_for(uid_in(*row->object)))
      if (std::exchange(sent_[uid].mark, held) != held)
        core.self->send(core.wiring.supervisor, atom::pause_v, uid);
    return;
  }
  const auto& spec = found->spec;
  const auto* log = core.table.find_log(spec.namespace_name, spec.channel);
  std::vector<subscription_run> parts;
  if (found->channel_exists && log && log->opened)
    parts = runs_of(spec, *log, *document, core.replicas.size());
  std::erase_if(parts,
                [this](const subscription_run& x) { return !leads(x.shard); });
  // The others have ended with their logs.
  for (const auto& uid : sent_for(spec.uid))
    if (std::ranges::none_of(
          parts, [&](const subscription_run& x) { return x.spec.uid == uid; }))
      sent_.erase(uid);
  for (const auto& x : parts)
    send(x, found->ok());
}

void subscription_runner::send(const subscription_run& x, bool is_resolved) {
  auto mark = is_resolved ? mark_of(x.spec) : held;
  auto known = sent_.find(x.spec.uid);
  auto is_running = known != sent_.end();
  if (is_running && known->second.mark == mark)
    return;
  sent_[x.spec.uid] = {mark, x.shard};
  const auto& supervisor = core.wiring.supervisor;
  // It only pauses, because ending it would remove its cursor.
  if (mark == held && is_running)
    return core.self->send(supervisor, atom::pause_v, x.spec.uid);
  auto spec = spec_to_follow(core, x);
  if (mark == held) {
    spec.paused = true;
    spec.subscriber_uri.clear(); // So that no other node can resume it.
  }
  core.self->request(supervisor, caf::infinite, atom::follow_v, std::move(spec))
    .then([](const subscription_actor&) {}, [](const caf::error&) {});
}

void subscription_runner::rest(shard_id shard, answer_counter& pending) {
  core.command(core.wiring.supervisor, caf::infinite, pending.expect(),
               atom::rest_v, shard);
}

void subscription_runner::reports(const object_query& what,
                                  const statistics_handler& then) {
  for (const auto& x : what.chosen)
    start_if_due(x->key);
  reader.gather(what, [then](const std::vector<subscription_status>& found) {
    auto made = std::make_shared<object_statistics>();
    for (const auto& x : found)
      made->subscriptions[x.uid] = x;
    then(made);
  });
}

// -- finding one --------------------------------------------------------------

/// Returns an empty text if nothing keeps it from starting. The text names no
/// other object, because the caller may not be allowed to read this one.
std::string subscription_runner::why_not_started(const table_row& row) const {
  const auto* log = log_of(*row.object);
  if (log && !row.not_ready)
    return {};
  auto document = document_in(&row);
  auto found
    = document ? resolve(core, *row.object->kind, *document) : document.error();
  if (!found)
    return "its spec cannot be carried out";
  if (!log || !found->channel_exists)
    return "its channel or Broker does not exist, or has no log";
  if (found->ok() || core.wiring.members.all_speak(feature::held_start))
    return {};
  return "its subscriber, reply or dead letter sink has no address";
}

bool subscription_runner::lookup(const std::string& name,
                                 lookup_promise promise) {
  auto slash = name.find('/');
  const table_row* row = nullptr;
  for (const auto& key : keys_of(kind_role::subscription, name.substr(0, slash),
                                 whole_name(name).substr(slash + 1)))
    if (const auto* x = core.table.find_live(key);
        x && !(row && log_of(*row->object)))
      row = x;
  if (!row)
    return false;
  auto x = row->object;
  auto why = why_not_started(*row);
  if (why.empty()) {
    find_actor(*x, name, promise);
    return true;
  }
  // If it had started before the problem came up, it is only paused.
  reader.gather(
    {x->kind, std::string{x->namespace_name()}, std::string{x->name()}},
    [this, x, name, promise,
     why](const std::vector<subscription_status>& running) mutable {
      if (!running.empty())
        return find_actor(*x, name, promise);
      promise.deliver(to_caf(
        failure{ec::unreachable,
                std::string{x->kind->name} + " '" + std::string{x->name()}
                  + "' does not run: " + why + "; see its status",
                because{"NotRunning"}}));
    });
  return true;
}

void subscription_runner::find_actor(const stored_object& x,
                                     const std::string& name,
                                     lookup_promise promise) {
  auto fail
    = [promise](const caf::error& why) mutable { promise.deliver(why); };
  const auto* log = log_of(x);
  if (!log || !log->opened)
    return fail(to_caf(
      failure{ec::not_ready, "the subscription's channel is not open yet"}));
  auto all = log->partitions(core.replicas.size());
  auto i = partition_in(name);
  auto index = i ? *i + (log->has_own_log() ? 1 : 0) : 0;
  if (index >= all.size())
    return fail(
      to_caf(failure{ec::not_found, "the subscription has no such partition"}));
  call_address to{.kind = call_target::subscription,
                  .shard = all[index].shard,
                  .name
                  = i || log->has_own_log() ? name : partition_name(name, 0)};
  if (stage_of(to.shard) < lead_stage::behind) {
    promise.deliver(caf::actor_cast<subscription_actor>(make_forwarder(
      core.self->system(), core.wiring.forwarding, std::move(to))));
    return;
  }
  start_if_due(x.key);
  core.self
    ->request(core.wiring.supervisor, caf::infinite, atom::lookup_v, to.name)
    .then(
      [promise](const subscription_actor& found) mutable {
        promise.deliver(found);
      },
      fail);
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

term_task<log_offset> subscription_runner::end_of(std::string log) {
  constexpr std::chrono::seconds timeout{2};
  EVENTD_CO_ASSIGN(auto found,
                   co_await core.request<channel_actor>(
                     core.wiring.directory, timeout, atom::lookup_v, log));
  EVENTD_CO_ASSIGN(auto status, co_await core.request<channel_status>(
                                  found, timeout, atom::status_v));
  co_return status.end;
}

/// If the engine does not answer, each partition checks its offset later.
term_task<> subscription_runner::admit(const resource_kind& kind,
                                       edit& planned) {
  if (annotation_of(planned.document, "eventd.dev/start").empty())
    co_return {};
  auto found = resolve(core, kind, planned.document);
  if (!found)
    co_return found.error().field == start_field ? found.error()
                                                 : result<void>{};
  const auto& spec = found->spec;
  const auto* log = core.table.find_log(spec.namespace_name, spec.channel);
  if (spec.start != start_kind::offset || !log || !log->opened || !log->engine
      || !log->engine->has_offsets())
    co_return {};
  auto channel = spec.namespace_name + '/' + spec.channel;
  std::vector<log_offset> ends(log->engine->partitions);
  if (log->has_moved()) {
    if (auto end = co_await end_of(channel))
      EVENTD_CO_TRY(check_sealed_start(spec, *end));
    if (spec.start_offsets.empty())
      co_return {};
  }
  for (uint32_t i = 0; i < ends.size(); ++i) {
    auto end = co_await end_of(partition_name(channel, i));
    if (!end)
      co_return {};
    ends[i] = *end;
  }
  EVENTD_CO_ASSIGN(auto warning, check_start_offsets(spec, ends));
  if (!warning.empty())
    planned.warnings.push_back(std::move(warning));
  co_return {};
}

term_task<> subscription_runner::admit_change(const resource_kind& kind,
                                              const json::object& current,
                                              edit& planned) {
  return keep_earlier_filter(core, kind, current, planned);
}

result<void> subscription_runner::prepare(const resource_kind& kind,
                                          json::object& document) {
  if (&kind != &replay_kind)
    return {};
  auto through = through_of(document);
  const auto* row = core.table.find_live(through);
  if (!row)
    return failure{ec::not_found,
                   through.kind + " '" + through.name + "' was deleted"};
  std::erase_if(new_replays_, [this](const auto& x) {
    return !core.leader->creating.contains(x.second)
           || core.table.find(x.second);
  });
  const auto& owner = *row->object;
  if (replays_of(owner).size() + new_replays_.count(owner.key) < replays_max) {
    new_replays_.emplace(
      owner.key,
      kind.key(through.namespace_name, string_at(document, "metadata.name")));
    return {};
  }
  return failure{
    ec::conflict,
    through.kind + " '" + through.name + "' has " + std::to_string(replays_max)
      + " replays that are running or have failed events; cancel one first"};
}

placement subscription_runner::where(const stored_object& x) const {
  const auto* log = x.text ? log_of(x) : nullptr;
  return log ? core.place_of(*log) : placement{};
}

/// A subscription is held while it waits for an object that it refers to.
std::vector<subscription_run>
subscription_runner::running_parts(const std::string& key,
                                   bool also_held) const {
  const auto* row = core.table.find_live(key);
  auto document = document_in(row);
  if (!row || !document)
    return {};
  auto found = resolve(core, *row->object->kind, *document);
  if (!found || !found->channel_exists || !(found->ok() || also_held))
    return {};
  const auto* log = log_of(*row->object);
  if (!log || !log->opened)
    return {};
  return runs_of(found->spec, *log, *document, core.replicas.size());
}

/// Without its engine it cannot find its place, and its status says so.
std::vector<std::string>
subscription_runner::awaited_uids(const std::string& key,
                                  shard_id shard) const {
  auto parts = running_parts(
    key, core.wiring.members.all_speak(feature::held_start).has_value());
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
  constexpr std::chrono::seconds max_wait{3};
  if (const auto* row = core.table.find(key))
    for (const auto& replay : replays_of(*row->object))
      follow_again(replay);
  for (const auto& x : running_parts(key, false))
    core.self
      ->request(core.supervisors.at(x.shard.value), max_wait, atom::follow_v,
                spec_to_follow(core, x))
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
  for (const auto& each : log.partitions(core.replicas.size())) {
    auto i = partition_in(each.name);
    auto x = reports_.last(i ? partition_name(uid, *i) : uid);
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
    auto made = status_of(in, facts);
    carry_earlier_filters(in.old_status, made);
    return made;
  }
  facts.found = std::move(*found);
  facts.has_unused_secrets
    = facts.found.ok() && !facts.found.spec.secrets.empty()
      && drops_secrets(core.wiring.outlets, facts.found.spec);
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
  if (log && log->engine)
    facts.broken_order = broken_order_of(facts.found.spec, *log->engine);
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
  if (log && log->opened && log->engine
      && (in.old_status.empty() || !predates_move(*log, document)))
    made["eventd"] = start_in_engine(in, facts.found.spec, *log->engine);
  carry_earlier_filters(in.old_status, made);
  return made;
}

void subscription_runner::poll(bool wants_all) {
  if (wants_all)
    reader.want_all();
  reader.poll([this](uint64_t, const auto& update, bool) {
    for (const auto& report : update)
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
    auto update = reports_.take(report);
    if (auto i = partition_in(report.name); i && !update.text.empty())
      update.text = "partition " + std::to_string(*i) + ": " + update.text;
    if (!update.text.empty())
      core.note("subscription " + report.namespace_name + "/" + name + ": "
                  + update.text,
                update.is_bad);
    // A pause that a user has asked for needs no Event.
    if (update.is_bad || update.reason == "DeliveryResumed")
      leader.record(key, update.is_bad, update.reason, update.text);
    if (report.ready && leader.starting.contains(key)) {
      const auto* log = log_of(*row->object);
      if (!log || last_report(uid, *log).value_or(report).ready)
        leader.starting.erase(key);
    }
    if (update.changes_conditions)
      leader.mark(key);
  }
}

void subscription_runner::forget_reports() {
  reader.clear();
  reports_ = {};
}

/// Ends the SUBSCRIPTIONs, and removes their cursors.
term_task<> subscription_runner::tear_down(const table_row& row) {
  const auto* log = log_of(*row.object);
  if (!log)
    co_return {};
  auto uid = uid_in(*row.object);
  task_group removals;
  for (const auto& x : log->partitions(core.replicas.size())) {
    auto i = partition_in(x.name);
    removals.add(remove_cursor(x, i ? partition_name(uid, *i) : uid));
  }
  co_return co_await removals.join();
}

term_task<> subscription_runner::remove_cursor(channel_info partition,
                                               std::string uid) {
  EVENTD_CO_TRY(co_await ignore_not_found(
    core.request(core.supervisors.at(partition.shard.value), tear_down_timeout,
                 atom::unfollow_v, uid)));
  storage::put_cursors removal{{{uid, whole_id(partition.id), ""}}};
  co_return co_await core.propose(partition.shard, removal);
}

} // namespace eventd::actors
