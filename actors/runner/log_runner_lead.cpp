// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the leader of shard 0 gives objects their logs, opens them, and ends
// them.

#include <algorithm>
#include <utility>

#include "actors/object/metadata.hpp"
#include "actors/registry/registry.hpp"
#include "actors/runner/log_runner.hpp"
#include "actors/store/edit.hpp"

namespace eventd::actors {

namespace {

std::string key_in(const resource_kind& kind, const json::object& document) {
  return kind.key(string_at(document, "metadata.namespace"),
                  string_at(document, "metadata.name"));
}

std::string title_in(const stored_object& x) {
  return std::string{x.kind->name} + " '" + std::string{x.namespace_name()}
         + '/' + std::string{x.name()} + "'";
}

} // namespace

// -- which log ----------------------------------------------------------------

/// Returns another object that has a log of the same name, or null.
/// @errors `ec::conflict` while such an object comes or goes
result<const table_row*>
log_runner::twin_of(const resource_kind& kind,
                    const json::object& document) const {
  std::string space{string_at(document, "metadata.namespace")};
  std::string own{string_at(document, "metadata.name")};
  for (const auto& key : keys_of(kind_role::log, space, kind.run_name(own))) {
    const auto* other = kind_of_key(key);
    if (other == &kind)
      continue;
    const auto* row = core.table.find(key);
    if ((!row || (!row->log && binding_.contains(key)))
        && core.leader->is_busy(key))
      return failure{ec::conflict, std::string{other->name} + " '" + space + '/'
                                     + own
                                     + "' is being created with its log; try "
                                       "again"};
    if (!row || !row->log)
      continue;
    if (row->deleting)
      return failure{ec::conflict, title_in(*row->object)
                                     + " is being deleted with its log; try "
                                       "again when it is gone"};
    return row;
  }
  return nullptr;
}

/// Returns the `status.eventd` of the log to share, or that of a new log in the
/// engine, without its numbers.
/// @errors why the object cannot have its engine. It has a `reason`
result<json::object>
log_runner::choose_engine(const resource_kind& kind,
                          const json::object& document,
                          const channel_manifest& wanted) const {
  auto twin = twin_of(kind, document);
  if (!twin)
    return failure{ec::conflict, twin.error().detail, because{"NameTaken"}};
  if (!*twin)
    return topics_.bind(document, wanted.engine);
  const auto& engine = (*twin)->log->engine;
  if (!engine || engine->kind != wanted.engine)
    return failure{ec::already_exists,
                   title_in(*(*twin)->object)
                     + " has a log of this name, which is not in "
                     + std::string{title_of(wanted.engine)},
                   because{"NameTaken"}};
  return object_at(document_in(*twin).value(), "status.eventd");
}

/// Stores `own` as `status.eventd`, with new numbers unless it has some.
result<void> log_runner::give_log(json::object& document, json::object own) {
  auto is_new = !own.contains("id");
  if (is_new) {
    if (core.leader->channel_ids_end > UINT32_MAX)
      return failure{ec::overloaded, "all channel numbers are used up"};
    own["id"] = own["epoch"] = core.leader->channel_ids_end++;
    own["shard"] = core
                     .home_of(string_at(document, "metadata.namespace"),
                              string_at(document, "metadata.name"))
                     .value;
  }
  own.erase("appliedRetention"); // That of another object.
  // A log that another object is opening has the topic that it has named.
  auto is_trusted = is_true_at(document, by_administrator)
                    && (is_new || is_true_at(own, "opened")
                        || is_true_at(own, "byAdministrator"));
  ensure_object(document["status"])["eventd"] = std::move(own);
  set_by_administrator(
    document, is_trusted && find_path(document, "status.eventd.engine"));
  return {};
}

/// Gives the object the log that another object of its name has, or a new one.
result<void> log_runner::prepare(const resource_kind& kind,
                                 json::object& document) {
  auto wanted = kind.read_log(document);
  if (!wanted)
    return wanted.error();
  if (!wanted->no_log.empty())
    return {};
  if (wanted->engine != engine_kind::none) {
    auto own = choose_engine(kind, document, *wanted);
    if (own)
      return give_log(document, std::move(*own));
    if (!wanted->needs_engine && own.error() == ec::invalid_resource)
      ensure_object(ensure_object(document["status"])["eventd"])["awaitsEngine"]
        = true;
    if (needs_engine(*wanted, document))
      return {};
  }
  auto twin = twin_of(kind, document);
  if (!twin)
    return twin.error();
  if (!*twin)
    return give_log(document, {});
  if (wanted->in_memory != (*twin)->log->info.in_memory)
    return failure{
      ec::conflict,
      "metadata.annotations[eventd.dev/durability]: the "
        + std::string{(*twin)->object->kind->name}
        + " of this name shares the log, but has a different durability",
      "metadata.annotations[eventd.dev/durability]"};
  return give_log(document,
                  object_at(document_in(*twin).value(), "status.eventd"));
}

// -- opening it ---------------------------------------------------------------

bool log_runner::advance(const table_row& row, const json::object& document,
                         const step_handler& then) {
  const auto& kind = *row.object->kind;
  const auto& key = row.object->key;
  binding_.erase(key);
  if (!row.log) {
    auto wanted = kind.read_log(document);
    if (!wanted || !needs_engine(*wanted, document) || row.deleting)
      return false;
    auto own = choose_engine(kind, document, *wanted);
    if (!own && own.error() != ec::conflict)
      return false;
    auto next = document;
    auto given = own ? give_log(next, std::move(*own)) : own.error();
    if (given)
      binding_.insert(key);
    then(given ? result<json::object>{std::move(next)} : given.error());
    return true;
  }
  auto own = object_at(document, "status.eventd");
  own["opened"] = true;
  if (row.log->engine) {
    auto state = topics_.state_of(key);
    if (!state && !row.log->opened)
      return false;
    if (state)
      own["partitions"] = state->partitions;
    if (state && state->is_own && !row.log->opened)
      own["adopted"] = is_true_at(own, "adopted") || !*state->is_own;
    topics_.record_retention(key, own);
  }
  if (own == object_at(document, "status.eventd"))
    return false;
  auto partitions = static_cast<uint32_t>(number_at(own, "partitions"));
  auto next = document;
  ensure_object(next["status"])["eventd"] = std::move(own);
  open_on_shards(*row.log, partitions, [next, then](const result<void>& done) {
    then(done ? result<json::object>{next} : done.error());
  });
  return true;
}

/// Each shard that has a partition knows the log, so that it keeps its cursors.
void log_runner::open_on_shards(const log_part& log, uint32_t partitions,
                                const done_handler& then) {
  const auto& x = log.info;
  auto shards = core.replicas.size();
  size_t count = !log.engine ? 1 : log.engine->is_sink ? 0 : partitions;
  answer_counter answers{then};
  for (size_t i = 0; i < std::min(count, shards); ++i)
    core.propose(shard_id{(x.shard.value + i) % shards},
                 storage::open_channel{x.id, x.epoch, x.namespace_name, x.name,
                                       x.in_memory},
                 answers.expect());
  answers.close();
}

placement log_runner::where(const stored_object& x) const {
  const auto* row = core.table.find(x.key);
  return row && row->log ? core.place_of(*row->log) : placement{};
}

std::optional<json::object> log_runner::status(const status_frame& in,
                                               const json::object& document,
                                               const std::string& problem) {
  channel_facts facts;
  facts.own = object_at(document, "status.eventd");
  facts.deleting = is_deleting(document);
  facts.problem = problem;
  auto has_engine = facts.own.contains("engine");
  if (auto manifest = in.kind.read_log(document)) {
    facts.no_log = manifest->no_log;
    if (needs_engine(*manifest, document) && !has_engine) {
      auto own = choose_engine(in.kind, document, *manifest);
      facts.no_log = own ? "it is getting its engine" : own.error().detail;
      facts.no_log_reason = own ? "Opening" : own.error().reason;
      if (!own && own.error() == ec::not_found)
        facts.no_log_reason = "EngineNotConfigured";
      facts.problem.clear();
      facts.engine = {engine_ready, condition_status::no, facts.no_log_reason,
                      facts.no_log};
    } else if (!has_engine && facts.no_log.empty()) {
      facts.lacks = manifest->engine;
      if (!annotation_of(document, "eventd.dev/partitions").empty())
        facts.warnings.emplace_back("eventd's own log has no partitions");
    }
    if (const auto& sink = manifest->delivery.dead_letter)
      facts.dead_letter = resolve(*sink, core.finder(document));
  } else if (problem.empty()) {
    // The object was valid by the rules of the time when it was stored.
    facts.problem = manifest.error().detail;
  }
  if (has_engine)
    topics_.describe(key_in(in.kind, document), document, facts);
  return status_of(in, facts, string_at(document, "metadata.namespace"),
                   string_at(document, "metadata.name"));
}

void log_runner::forget_reports() {
  topics_.forget_checks();
  binding_.clear();
}

// -- ending it ----------------------------------------------------------------

/// The log ends with the last of its objects.
void log_runner::tear_down(const table_row& row, const done_handler& then) {
  binding_.erase(row.object->key);
  if (!row.log
      || core.table.find_log(row.log->info.namespace_name, row.log->info.name)
      || row.log->info.shard.value >= core.supervisors.size())
    return then({});
  if (!row.log->engine)
    return close_on_shards(*row.log, then);
  close_on_shards(
    *row.log, [this, key = row.object->key, then](const result<void>& done) {
      if (done && core.table.find(key))
        topics_.remove(key, then);
      else
        then(done);
    });
}

void log_runner::close_on_shards(const log_part& log,
                                 const done_handler& then) {
  auto close = [this, id = log.info.id, shards = core.place_of(log).shards,
                then](const result<void>& done) {
    if (!done)
      return then(done);
    answer_counter closed{then};
    for (auto shard : shards)
      core.propose(shard, storage::close_channel{id}, closed.expect());
    closed.close();
  };
  answer_counter answers{core.in_term<const result<void>&>(close)};
  for (const auto& x : log.partitions(core.replicas.size()))
    core.command(core.supervisors[x.shard.value], tear_down_patience,
                 unless_not_found(answers.expect()), atom::shut_v, x.id);
  answers.close();
}

} // namespace eventd::actors
