// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/queue_runner.hpp"

#include <boost/json/serialize.hpp>

#include "actors/cluster/fitness.hpp"
#include "actors/extensions/queue/queue.hpp"
#include "actors/extensions/queue/queue_status.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/objects/store/edit.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

constexpr std::chrono::milliseconds queue_timeout{1'000};

constexpr uint64_t lost_node_ticks = lost_node_ms / controller_tick_ms;

/// So that queues cannot use up the objects of all other kinds.
constexpr size_t queues_max = limits::resources_max / 2;

condition log_condition(const json::object& document,
                        const std::string& problem) {
  constexpr auto type = "StoreReady";
  if (is_deleting(document))
    return {type, condition_status::no, "Deleting", "it is being deleted"};
  if (!problem.empty())
    return {type, condition_status::no, "OpenFailed", problem};
  if (find_path(document, "status.eventd.id")
      && !is_true_at(document, "status.eventd.opened"))
    return {type, condition_status::unknown, "Opening",
            "its log is being opened"};
  return {type, condition_status::yes};
}

condition exchanges_condition(const topology& routes, std::string_view space,
                              const queue_spec& spec,
                              const std::vector<std::string>& of_rows) {
  condition made{"ExchangesExist", condition_status::yes};
  auto need = [&](const std::string& name, const char* reason) {
    if (!name.empty() && !routes.exchange(space, name))
      made = {made.type, condition_status::no, reason,
              "there is no exchange '" + to_stored(name)
                + "'; declare it, or give the Channel " + object_name_for(name)
                + " the annotation " + exchange_key("type")};
  };
  need(spec.rules.dead_letter_exchange.value_or(""),
       "DeadLetterExchangeNotFound");
  for (const auto& x : spec.bindings)
    need(x.exchange, "ExchangeNotFound");
  for (const auto& name : of_rows)
    need(name, "ExchangeNotFound");
  return made;
}

void add_settings(json::object& statistics, const route_target& x) {
  const auto& queue = x.queue.value();
  statistics["type"] = queue.is_quorum() ? "quorum" : "classic";
  if (x.policies.policy)
    statistics["policy"] = to_stored(x.policies.policy->name);
  if (x.policies.operator_policy)
    statistics["operatorPolicy"] = to_stored(x.policies.operator_policy->name);
  auto settings = settings_with(queue, x.policies);
  auto names = ignored_arguments(queue.arguments);
  json::array warnings;
  if (queue.is_protected)
    for (const auto& key : keys_that_drop(x.policies.definition()))
      warnings.emplace_back("the policy's " + key
                            + " has no effect while the Queue is protected");
  if (auto why = why_strategy_is_ignored(settings); !why.empty()) {
    settings.erase(strategy_argument);
    if (queue.arguments.contains(strategy_argument))
      names.emplace_back(strategy_argument);
    warnings.emplace_back("dead-letter-strategy has no effect: "
                          + std::string{why});
  }
  if (!warnings.empty())
    statistics["warnings"] = std::move(warnings);
  for (const auto& [key, value] : settings)
    ensure_object(statistics["settings"])[key.substr(2)] = value;
  if (!names.empty())
    statistics["ignoredArguments"] = json::array(names.begin(), names.end());
}

/// The reports of some queues, and of the exchanges that they are bound to.
struct queue_survey {
  object_statistics statistics;
  std::map<std::string, result<queue_report>> reports;    ///< By uid.
  std::map<std::string, std::set<std::string>> exchanges; ///< Of each queue.
  std::map<channel_id, target_ptr> delayed; ///< The exchanges that delay.
  object_statistics delayed_logs;
  std::map<std::string, size_t> bindings; ///< Of each queue.
  std::map<std::string, target_ptr> queues;

  /// An EXCHANGE does not see a delayed message until it enters the log.
  void note_overdue() {
    for (const auto& [id, exchange] : delayed) {
      const auto& later = delayed_logs.channels[id].scheduled;
      auto& report = reports.at(exchange->uid);
      if (later.problem.empty() || !report || !report->reason.empty())
        continue;
      report->reason = "Overdue";
      report->message = "delayed messages of " + exchange->log_key
                        + " are overdue: " + later.problem;
      report->offset = delayed_logs.channels[id].end.value;
      report->since_ms = later.first_ms;
    }
  }

  void sum_up(int64_t now_ms) {
    note_overdue();
    for (const auto& [uid, sources] : exchanges) {
      queue_report worst;
      for (const auto& source : sources)
        if (const auto& x = reports.at(source); !x)
          worst
            = {.reason = "Unavailable",
               .message = "an exchange does not answer: " + x.error().detail};
        else if (!x->reason.empty())
          worst = *x;
      auto own = queue_statistics(reports.at(uid), &worst, now_ms);
      own["bindings"] = bindings.at(uid);
      add_settings(own, *queues.at(uid));
      statistics.queues[uid] = json::serialize(own);
    }
  }
};

} // namespace

target_ptr queue_runner::target_at(const std::string& key) const {
  auto found = targets_.find(key);
  return found == targets_.end() ? nullptr : found->second;
}

object_ptr queue_runner::shown(const object_ptr& x) {
  auto target = x ? target_at(x->key) : nullptr;
  return target ? rows().shown(*target, x) : x;
}

void queue_runner::set_reloading(bool x) {
  is_reloading_ = x;
  x ? rows().begin_reload() : rows().end_reload();
}

void queue_runner::changed(const stored_object& x, const table_row&) {
  auto before = target_at(x.key);
  const auto* row = core.table.find_live(x.key);
  auto after = row ? read_with_policies(row->object, before) : nullptr;
  if (!before && !after)
    return;
  if (is_reloading_ && before && before->loss
      && (!after || after->uid != before->uid))
    *before->loss = true;
  rows().replace(before, after);
  // The table of objects does not know which exchanges the rows refer to.
  if (const auto& own = after ? after : before;
      core.leader && own->exchange && !(before && after))
    for (const auto& to :
         hub().routes.bound_to(own->namespace_name, own->spec().name))
      if (hub().routes.rows_of(*to) > 0)
        core.leader->mark(to->object->key);
  if (after && after->is_tap())
    ++core.taps[after->namespace_name];
  if (before && before->is_tap() && --core.taps[before->namespace_name] == 0)
    core.taps.erase(before->namespace_name);
  if (after && after->has_loss_mark)
    marked_.insert(x.key);
  else
    marked_.erase(x.key);
  if (before && before->node() != 0)
    in_memory_[{before->node(), before->queue->run}].erase(x.key);
  if (after && after->node() != 0)
    in_memory_[{after->node(), after->queue->run}].insert(x.key);
  if (after)
    targets_[x.key] = after;
  else
    targets_.erase(x.key);
  if (before && after && before->uid != after->uid)
    children.stop(x.key);
  refresh(x.key);
  // If the Channel becomes an exchange again, it must not begin there.
  if (row && !after && before->exchange && leads(before->shard))
    core.command(core.wiring.shards.at(before->shard.value), caf::infinite, {},
                 atom::commit_v,
                 cursor_commit{before->uid, before->channel, "", true});
}

// -- policies -----------------------------------------------------------------

policy_choice queue_runner::choose(std::string_view space,
                                   std::string_view name, unsigned type) const {
  auto own = policies.find(space);
  auto chosen = own == policies.end()
                  ? policy_choice{}
                  : choose_policies(own->second, name, type);
  chosen.since_ms = static_cast<uint64_t>(core.now());
  return chosen;
}

target_ptr queue_runner::read_with_policies(const object_ptr& x,
                                            const target_ptr& before) const {
  auto plain = read_target(x, before);
  if (!plain)
    return plain;
  auto type = plain->policy_type();
  auto stays
    = before && before->uid == plain->uid && before->policy_type() == type;
  return with_policies(
    *plain, stays ? before->policies
                  : choose(x->namespace_name(), plain->spec().name, type));
}

void queue_runner::choose_again(const std::string& key) {
  auto& x = targets_.at(key);
  auto before = x;
  x = with_policies(
    *x, choose(x->namespace_name, x->spec().name, x->policy_type()));
  rows().replace(before, x);
  if (auto actor = children.find(key))
    core.self->anon_send(actor, atom::configure_v, x);
  if (core.leader && x->queue && !x->queue.value().rules.ttl_periods.empty())
    core.leader->mark(key);
}

json::array queue_runner::policy_ttls(const json::object& document,
                                      const queue_spec& spec) const {
  auto space = string_at(document, "metadata.namespace");
  if (auto x = hub().routes.queue(space, spec.name))
    return policy_ttls_with(spec, x->policies);
  auto chosen = choose(space, spec.name, policy_type_of(spec));
  chosen.since_ms = 0; // The queue is new.
  return policy_ttls_with(spec, chosen);
}

bool queue_runner::starts_as_quorum(const json::object& document) const {
  if (auto type = string_at(document, "spec.arguments.x-queue-type");
      !type.empty())
    return type == "quorum";
  if (find_path(document, "spec.memory.node")
      || is_true_at(document, "spec.autoDelete")
      || find_path(document, "spec.arguments.x-max-priority"))
    return false;
  auto space = document_in(core.table.find(
    namespace_kind.key("", string_at(document, "metadata.namespace"))));
  return space && annotation_of(*space, default_type_annotation) == "quorum";
}

// -- actors -------------------------------------------------------------------

bool queue_runner::should_run(const route_target& x) const {
  if (x.node() != 0)
    return x.node() == hub().node() && !hub().has_ended(x);
  const auto* row = core.table.find(x.object->key);
  return row && row->log && row->log->opened && leads(x.shard);
}

void queue_runner::refresh(const std::string& key) {
  auto x = target_at(key);
  if (!x || !should_run(*x))
    return children.stop(key);
  if (auto actor = children.find(key))
    return core.self->anon_send(actor, atom::configure_v, x);
  if (x->node() != 0)
    return children.start(key);
  // By then, its CHANNEL runs.
  core.after_supervisor([this, key] {
    if (auto target = target_at(key); target && should_run(*target))
      children.start(key);
  });
}

spawned_child queue_runner::spawn(const std::string& key) {
  const auto& x = targets_.at(key);
  queue_wiring made{
    core.wiring.queues, {}, controller_actor{core.self}, core.wiring.stats};
  if (x->node() == 0)
    made.replica = core.wiring.shards.at(x->shard.value);
  auto actor
    = (x->queue ? spawn_queue : spawn_exchange)(core.self->system(), made, x);
  auto name = key.substr(key.find('/') + 1);
  return {actor, (x->queue ? "queue " : "exchange ") + name, call_target::queue,
          x->uid};
}

void queue_runner::let_go(shard_id shard) {
  for (const auto& key : core.keys_by_shard[shard])
    children.stop(key);
}

void queue_runner::rest(shard_id shard, answer_counter& pending) {
  for (const auto& key : core.keys_by_shard[shard]) {
    auto actor = children.find(key);
    if (!actor)
      continue;
    auto done = pending.expect();
    core.self->request(actor, queue_timeout, atom::rest_v)
      .then([done](const queue_answer&) { done({}); },
            [done](const caf::error&) { done({}); });
  }
}

// -- objects that nobody else deletes -----------------------------------------

void queue_runner::tick() {
  if (core.table.is_reloading())
    return;
  remove_orphans();
  hub().routes.pass_time(controller_tick_ms);
  // An older leader does not know the mark.
  if (core.leader
      || (!marked_.empty()
          && !hub().members.all_speak(feature::health_reports)))
    for (const auto& key : marked_)
      remove(targets_.at(key));
  if (core.leader)
    for (const auto& x : hub().routes.abandoned())
      remove(x);
}

void queue_runner::remove_orphans() {
  std::erase_if(in_memory_, [](const auto& x) { return x.second.empty(); });
  auto before = std::exchange(away_ticks_, {});
  for (const auto& [place, keys] : in_memory_) {
    const auto& [node, run] = place;
    if (core.leader && hub().is_away(node))
      away_ticks_[node] = hub().members.is_leaving(node) ? lost_node_ticks + 1
                                                         : before[node] + 1;
    if (node == hub().node() ? run != hub().run
                             : away_ticks_[node] > lost_node_ticks)
      for (const auto& key : keys)
        remove(targets_.at(key), hub().wiring.link && !marked_.contains(key));
  }
}

/// After a failure, the next tick tries again.
void queue_runner::remove(const target_ptr& x, bool marks_first) {
  if (removing_.size() >= 4 * limits::reconciles_inflight_max
      || !removing_.insert(x->uid).second)
    return;
  auto finish = [this, x, marks_first](bool goes_on) {
    removing_.erase(x->uid);
    if (marks_first && goes_on)
      remove(x);
  };
  core.self
    ->request(controller_actor{core.self}, caf::infinite, atom::change_v,
              marks_first ? loss_mark_of(*x) : removal_of(*x))
    .then([finish](const object_response&) { finish(true); },
          [finish](const caf::error& error) {
            // A queue that has no room for the mark must still go.
            auto why = from_caf(error);
            finish(why == ec::no_space
                   || (!is_retryable(why) && why != ec::conflict));
          });
}

// -- status -------------------------------------------------------------------

result<void> queue_runner::prepare(const resource_kind& kind,
                                   json::object& document) {
  auto is_tap = annotation_of(document, tap_annotation) == "true";
  if (auto taps = core.taps.find(string_at(document, "metadata.namespace"));
      is_tap && taps != core.taps.end() && taps->second >= limits::taps_max)
    return failure{ec::too_many, "clients that may only read have "
                                   + std::to_string(limits::taps_max)
                                   + " queues in this namespace already"};
  auto most = is_tap ? queues_max / 2 : queues_max;
  if (core.table.rows(kind.key_prefix()).size() >= most)
    return failure{ec::too_many, "there are " + std::to_string(most)
                                   + " queues already; remove some first"};
  auto ok = logs_.prepare(kind, document);
  // Users cannot write here, so the order of a queue never changes.
  if (ok && starts_as_quorum(document)
      && hub().members.all_speak(feature::amqp_management))
    ensure_object(ensure_object(document["status"])["eventd"])["quorum"] = true;
  return ok;
}

std::optional<json::object> queue_runner::status(const status_frame& in,
                                                 const json::object& document,
                                                 const std::string& problem) {
  auto spec = read_queue(document);
  computed_status made{
    {log_condition(document, spec ? problem : spec.error().detail)}, {}};
  if (spec)
    made.conditions.push_back(exchanges_condition(
      hub().routes, string_at(document, "metadata.namespace"), *spec,
      rows().exchanges_of(string_at(document, "metadata.uid"))));
  if (const auto& own = object_at(document, "status.eventd"); !own.empty())
    made.status["eventd"] = own;
  if (spec && !is_deleting(document))
    if (auto ttls = policy_ttls(document, *spec); !ttls.empty())
      ensure_object(made.status["eventd"])["policyTtls"] = std::move(ttls);
  return status_of(in, std::move(made),
                   in.kind.address(document, core.wiring.services));
}

/// It asks the actors, so the statistics are exact, and an idle queue costs
/// nothing.
void queue_runner::reports(const object_query& what,
                           const statistics_handler& then) {
  auto all = std::make_shared<queue_survey>();
  answer_counter answers{[this, all, then](const result<void>&) {
    all->sum_up(core.now());
    then({all, &all->statistics});
  }};
  object_query delayed;
  auto ask = [&](const target_ptr& x) {
    auto [place, is_new] = all->reports.try_emplace(x->uid);
    if (!is_new)
      return;
    if (x->exchange && x->exchange->is_delayed) {
      all->delayed[x->channel] = x;
      delayed.chosen.push_back(x->object);
    }
    auto take = [to = place, done = answers.expect()](result<queue_report> y) {
      to->second = std::move(y);
      done({});
    };
    core.self
      ->request(hub().forwarder, queue_timeout, atom::call_v, queue_request{x})
      .then([take](const queue_answer& y) { take(y.report()); },
            [take](const caf::error& why) { take(from_caf(why)); });
  };
  for (const auto& x :
       what.chosen.empty() ? core.table.list(what) : what.chosen) {
    auto queue = target_at(x->key);
    if (!queue)
      continue;
    auto& sources = all->exchanges[queue->uid];
    all->bindings[queue->uid]
      = queue->spec().bindings.size() + hub().routes.rows_of(*queue);
    all->queues[queue->uid] = queue;
    ask(queue);
    for (const auto& source : hub().routes.upstream_of(queue)) {
      sources.insert(source->uid);
      ask(source);
    }
  }
  logs_.reports(what, [all, done = answers.expect()](const auto& logs) {
    all->statistics = *logs;
    done({});
  });
  if (!delayed.chosen.empty())
    logs_.reports(delayed, [all, done = answers.expect()](const auto& logs) {
      all->delayed_logs = *logs;
      done({});
    });
  answers.close();
}

} // namespace eventd::actors
