// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the leader of shard 0 creates, checks and deletes topics.

#include <utility>

#include "actors/base/host/driver_call.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/control/runner/topic_table.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::actors {

namespace {

constexpr uint64_t check_ticks = 2 * ticks_a_second;
constexpr uint64_t removal_ticks_max = 60 * ticks_a_second;

std::string topic_title(const topic_plan& x) {
  return (x.access.kind == engine_kind::jetstream ? "the stream '"
                                                  : "the topic '")
         + x.name + "'";
}

/// Adds what the user can do about it.
failure explained(failure why, const topic_plan& plan) {
  if (why.reason == "TopicExists")
    why.detail = topic_title(plan)
                 + " exists already, and only an administrator can adopt it: "
                   "ask one to create this object, or choose another name";
  return why;
}

void add_warnings(const topic_state& x, std::vector<std::string>& all) {
  all.insert(all.end(), x.warnings.begin(), x.warnings.end());
  if (!x.keeps_more || x.keeps_more->empty())
    return;
  std::string text = "the topic keeps more than this object asks for, with ";
  for (const auto& [name, value] : *x.keeps_more)
    text.append(name).append("=").append(value).append(", ");
  all.push_back(
    text
    + "and eventd shortens retention only when you change it in the object");
}

} // namespace

void topic_table::poll() {
  std::vector<std::string> due;
  for (const auto& [key, x] : topics_)
    if (x.plan && core_.leader->ticks >= checks_[key].due_tick)
      due.push_back(key);
  for (const auto& key : due)
    begin_check(key);
}

void topic_table::note_working(const std::string& key, std::string uid,
                               topic_state state) {
  checks_[key] = {.uid = std::move(uid),
                  .plan = nullptr,
                  .applied = nullptr,
                  .state = std::move(state),
                  .ready = {engine_ready, condition_status::yes}};
}

bool topic_table::is_checking(const std::string& key) {
  auto x = topics_.find(key);
  if (x == topics_.end() || !x->second.plan || !core_.table.find_live(key)
      || checks_[key].plan == x->second.plan)
    return false;
  begin_check(key);
  return checks_[key].is_open;
}

/// Whether another object that shares the log has opened it.
bool topic_table::is_open_as_another(const log_part& log) const {
  for (const auto& key :
       keys_of(kind_role::log, log.info.namespace_name, log.info.name))
    if (const auto* row = core_.table.find(key);
        row && row->log && row->log->opened)
      return true;
  return false;
}

/// Of the objects that share a log, the one that has created it decides about
/// the settings of its topic. When that is gone, the first of the others does.
bool topic_table::sets_topic(const std::string& key,
                             const log_part& log) const {
  std::string found;
  for (const auto& other :
       keys_of(kind_role::log, log.info.namespace_name, log.info.name))
    if (auto x = topics_.find(other);
        x != topics_.end() && x->second.plan && x->second.has_settings
        && (found.empty() || x->second.uid == x->second.plan->owner))
      found = other;
  return found == key;
}

/// Whether the topic belongs to another log: one that is open, or an older one
/// that has not failed to open it.
bool topic_table::is_taken(const std::string& key) const {
  const auto& plan = *topics_.at(key).plan;
  auto id = core_.table.find(key)->log->info.id;
  for (const auto& [other_key, other] : topics_) {
    const auto* x = other.plan.get();
    if (!x || x->is_sink || x->name != plan.name
        || x->access.kind != plan.access.kind
        || (x->access.servers != plan.access.servers
            && (x->access.is_guarded || plan.access.is_guarded)))
      continue;
    const auto* row = core_.table.find(other_key);
    auto its = checks_.find(other_key);
    auto has_failed = its != checks_.end() && !its->second.state
                      && its->second.ready.status == condition_status::no;
    if (row && row->log && row->log->info.id != id
        && (row->log->opened || (row->log->info.id < id && !has_failed)))
      return true;
  }
  return false;
}

void topic_table::begin_check(const std::string& key) {
  const auto* row = core_.table.find_live(key);
  if (!row || !row->log || !core_.wiring.engines)
    return;
  const auto& x = topics_.at(key);
  auto& now = checks_[key];
  if (now.uid != x.uid)
    now = {x.uid, {}, {}, {}, {engine_ready}};
  if (std::exchange(now.is_open, true))
    return;
  auto is_new = !is_open_as_another(*row->log);
  auto applied = now.applied_retention.value_or(x.applied_retention);
  auto is_setter = sets_topic(key, *row->log);
  topic_check how{is_new && !x.may_adopt,
                  is_setter
                    && (now.applied != x.plan || applied != x.retention)};
  for (const auto& limit : applied)
    if (!x.retention.contains(limit.key()))
      how.removed.emplace(limit.key());
  for (const auto& limit : x.retention)
    if (applied[limit.key()] != limit.value())
      how.may_shorten.emplace(limit.key());
  auto take = [this, key, how, is_setter, uid = x.uid, plan = x.plan,
               retention = x.retention](result<topic_state> y) {
    auto found = checks_.find(key);
    if (found == checks_.end() || found->second.uid != uid)
      return;
    auto& done = found->second;
    if (std::exchange(done.plan, plan) != plan)
      done.ready = {engine_ready};
    if (y && how.applies_settings)
      done.applied = plan;
    if (y && !is_setter)
      y->keeps_more.emplace();
    // A change stays due while eventd may not read the mark of its own topic.
    auto is_settled
      = !is_setter || (y && (y->is_own != false || !plan->may_create));
    if (is_settled
        && std::exchange(done.applied_retention, retention) != retention)
      done.ready = {engine_ready};
    take_state(key, std::move(y));
  };
  auto then = answer_in<topic_state>(*core_.self,
                                     core_.in_term<result<topic_state>>(take));
  if (is_new && !x.plan->is_sink && is_taken(key))
    then(failure{ec::conflict,
                 topic_title(*x.plan) + " belongs to another object",
                 because{"TopicTaken"}});
  else
    core_.wiring.engines->ensure(*x.plan, how, then);
}

void topic_table::take_state(const std::string& key,
                             result<topic_state> found) {
  auto& x = checks_.at(key);
  if (found && found->partitions > partitions_max)
    found = failure{ec::invalid_resource,
                    topic_title(*x.plan) + " has more than "
                      + std::to_string(partitions_max) + " partitions",
                    because{"TopicRefused"}};
  if (found) {
    auto before = x.state.value_or(topic_state{0, {}});
    if (!found->is_own)
      found->is_own = before.is_own;
    if (!found->keeps_more)
      found->keeps_more = before.keeps_more;
    if (before.partitions != found->partitions || before.is_own != found->is_own
        || before.keeps_more != found->keeps_more
        || before.warnings != found->warnings
        || before.refusal.has_value() != found->refusal.has_value())
      x.ready = {engine_ready};
    x.state = *found;
  }
  auto why = found ? found->refusal : explained(found.error(), *x.plan);
  if (!why)
    return probe(key, [this, key, uid = x.uid](const result<void>& outcome) {
      if (checks_.contains(key) && checks_.at(key).uid == uid)
        end_check(key, outcome);
    });
  // The partitions have to see it, too: they remember a missing topic.
  if (found || *why == ec::not_found)
    probe(key, [](const result<void>&) {});
  end_check(key, *why);
}

/// Asks the partitions, because their nodes may not reach what this one does.
void topic_table::probe(const std::string& key, const done_handler& then) {
  const auto* row = core_.table.find_live(key);
  auto route = row && row->log && row->log->opened ? route_of(*row->log)
                                                   : channel_actor{};
  // News of the topic itself must not wait for a partition that is gone.
  const auto& state = checks_.at(key).state;
  if (!route || (state && state->partitions != row->log->engine->partitions))
    return then({});
  core_.self
    ->request(caf::actor_cast<caf::actor>(route), caf::infinite, atom::check_v)
    .then(core_.in_term<bool>([then](bool) { then({}); }),
          core_.in_term<const caf::error&>(
            [then](const caf::error& why) { then(from_caf(why)); }));
}

void topic_table::end_check(const std::string& key,
                            const result<void>& outcome) {
  auto& x = checks_.at(key);
  x.is_open = false;
  x.due_tick = core_.leader->ticks + check_ticks;
  condition now{engine_ready, condition_status::yes};
  if (!outcome) {
    const auto& why = outcome.error();
    now = {engine_ready, condition_status::no,
           why.reason.empty() ? "Unreachable" : why.reason, why.detail};
  }
  // The message may differ from check to check, and each change is a write.
  if (now.status == x.ready.status && now.reason == x.ready.reason)
    return;
  if (!outcome || x.has_failed)
    core_.note(
      topic_title(*x.plan)
        + (outcome ? " works again" : " does not work: " + now.message),
      !outcome);
  x.has_failed = !outcome;
  x.ready = std::move(now);
  core_.leader->mark(key);
  core_.leader->pump();
}

std::optional<topic_state> topic_table::state_of(const std::string& key) const {
  auto x = checks_.find(key);
  return x == checks_.end() ? std::nullopt : x->second.state;
}

void topic_table::record_retention(const std::string& key,
                                   json::object& own) const {
  auto x = topics_.find(key);
  auto last = checks_.find(key);
  if (x == topics_.end() || !x->second.plan || is_true_at(own, "adopted"))
    return;
  if (auto kind = x->second.plan->access.kind;
      kind != engine_kind::kafka && kind != engine_kind::jetstream)
    return;
  const auto& stored = x->second.applied_retention;
  own["appliedRetention"]
    = last != checks_.end() && last->second.uid == x->second.uid
        ? last->second.applied_retention.value_or(stored)
        : stored;
}

void topic_table::describe(const std::string& key, const json::object& document,
                           channel_facts& facts) const {
  auto uid = string_at(document, "metadata.uid");
  if (auto x = topics_.find(key); x != topics_.end() && x->second.uid == uid)
    facts.warnings = x->second.warnings;
  if (auto state = state_of(key); state && checks_.at(key).uid == uid)
    add_warnings(*state, facts.warnings);
  if (auto x = checks_.find(key);
      x != checks_.end() && x->second.uid == uid
      && x->second.ready.status != condition_status::unknown) {
    facts.engine = x->second.ready;
    return;
  }
  // What an earlier check has found holds until there is a new one.
  const auto& old
    = stored_condition(object_at(document, "status"), engine_ready);
  facts.engine
    = {engine_ready, status_in(old), std::string{string_at(old, "reason")},
       std::string{string_at(old, "message")}};
  if (old.empty())
    facts.engine = {engine_ready, condition_status::unknown, "Checking",
                    "eventd is checking the topic"};
}

term_task<> topic_table::remove(const std::string& key) {
  auto plan = plan_of(key);
  if (!core_.wiring.engines || (!plan->may_create && plan->problem.empty()))
    co_return {};
  // The eventd that the backup came from may still use the topic.
  if (auto document = document_in(core_.table.find(key));
      document && is_true_at(*document, "status.eventd.restored")) {
    core_.note(topic_title(*plan) + " is left in "
               + std::string{title_of(plan->access.kind)}
               + ", because its channel was restored from a backup");
    co_return {};
  }
  auto& x = checks_[key];
  if (x.is_open) // It might create the topic again.
    co_return failure{ec::timeout, "the topic is being checked"};
  x.removal_tick = x.removal_tick.value_or(core_.leader->ticks);
  // A namespace that is deleted may have lost its Secrets already.
  auto is_last = !plan->problem.empty()
                 || core_.leader->ticks >= *x.removal_tick + removal_ticks_max;
  auto removed = co_await from_callback<bool>([&](auto then) {
    core_.wiring.engines->remove(*plan, answer_in<bool>(*core_.self, then));
  });
  if (!removed && !is_last)
    co_return failure{ec::conflict, removed.error().detail};
  if (!removed)
    core_.note(topic_title(*plan) + " is left in "
               + std::string{title_of(plan->access.kind)}
               + ", if it exists: " + removed.error().detail);
  co_return {};
}

} // namespace eventd::actors
