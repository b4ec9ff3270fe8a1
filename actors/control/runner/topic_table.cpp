// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/topic_table.hpp"

#include <algorithm>
#include <utility>

#include "actors/objects/registry/registry.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// A check has its own connection, rights and quota, so it can fail where a
/// write would not. And a topic keeps its events for a bridge that is stuck.
bool may_take_events(std::string_view reason) {
  return reason == too_few_replicas || reason == write_refused
         || reason == "Unreachable" || reason == "Unauthorized"
         || reason == "Forbidden" || reason == "BridgeStuck";
}

} // namespace

/// A node that checks no callers has only administrators.
bool topic_table::is_trusted(const json::object& document) const {
  return !core_.wiring.checks_callers || is_true_at(document, by_administrator);
}

result<topic_order> topic_table::order_of(const json::object& document,
                                          engine_kind engine,
                                          std::set<std::string>& asked) const {
  auto find = [&](const reference& to) -> std::optional<json::object> {
    if (const auto* kind = kind_of_manifest(to.api_version, to.kind))
      asked.insert(kind->key(to.namespace_name, to.name));
    auto found = document_in(core_.table.find_live(to));
    return found ? std::optional{std::move(*found)} : std::nullopt;
  };
  topic_context in{core_.wiring.engine_names, find, is_trusted(document)};
  if (find_path(document, "status.eventd.origin"))
    in.origin = string_at(document, "status.eventd.origin");
  return read_topic(engine, document, in);
}

void topic_table::read(const std::string& key) {
  auto before = topics_.extract(key);
  const auto* row = core_.table.find(key);
  auto document = document_in(row);
  auto manifest = document ? row->object->kind->read_log(*document)
                           : result<channel_manifest>{document.error()};
  const auto* bound = row && row->log ? row->log->engine.get() : nullptr;
  if (!manifest || (!bound && !needs_engine(*manifest, *document))) {
    checks_.erase(key);
    return;
  }
  auto& x = topics_[key];
  x.uid = string_at(*document, "metadata.uid");
  auto order
    = order_of(*document, bound ? bound->kind : manifest->engine, x.asked);
  if (!bound)
    return;
  auto plan = order ? std::move(order->plan) : topic_plan{};
  if (order)
    x.warnings = std::move(order->warnings);
  else
    plan.problem = order.error().detail;
  const auto& stored = object_at(*document, "status.eventd");
  if (plan.problem.empty() && manifest->engine == bound->kind
      && plan.name != string_at(stored, "topic")
      && x.uid == string_at(stored, "owner"))
    x.warnings.push_back("it stays in '"
                         + std::string{string_at(stored, "topic")}
                         + "', and does not move to '" + plan.name + "'");
  plan.access.kind = bound->kind;
  plan.partitions = std::max(plan.partitions, bound->partitions);
  plan.name = string_at(stored, "topic");
  plan.subject = string_at(stored, "subject");
  plan.owner = string_at(stored, "owner");
  plan.may_create = plan.may_create && !is_true_at(stored, "adopted");
  if (is_true_at(stored, "adopted") && !bound->is_sink)
    x.warnings.emplace_back(
      "eventd has not created this topic, so it keeps "
      "its settings and partitions, and is never deleted");
  if (order && order->names_partitions
      && bound->partitions > plan.partitions_min)
    x.warnings.push_back("the topic has " + std::to_string(bound->partitions)
                         + " partitions, and Kafka cannot remove any");
  if (order)
    x.retention = std::move(order->retention);
  x.applied_retention = stored.contains("appliedRetention")
                          ? object_at(stored, "appliedRetention")
                          : x.retention;
  auto reason = string_at(
    stored_condition(object_at(*document, "status"), engine_ready), "reason");
  x.needs_attempt = may_take_events(reason);
  x.may_adopt = plan.access.is_guarded || is_trusted(*document);
  x.origin = string_at(stored, "origin");
  x.has_settings = manifest->engine == bound->kind || bound->moved_epoch;
  auto is_same
    = before && before.mapped().plan && *before.mapped().plan == plan;
  x.plan = is_same ? before.mapped().plan
                   : std::make_shared<const topic_plan>(std::move(plan));
}

std::vector<std::string> topic_table::users_of(const std::string& key) const {
  std::vector<std::string> found;
  for (const auto& [user, x] : topics_)
    if (x.asked.contains(key))
      found.push_back(user);
  return found;
}

result<json::object> topic_table::bind(const json::object& document,
                                       engine_kind engine) const {
  auto order = EVENTD_TRY(order_of(document, engine));
  auto all = core_.wiring.members.all_speak(
    feature::engines, "channels in " + std::string{title_of(engine)});
  if (!all)
    return failure{ec::conflict, all.error().detail, because{"NodeTooOld"}};
  // The topic and its servers stay for good, so they must be the right ones.
  if (!order.plan.problem.empty())
    return failure{ec::invalid_resource, order.plan.problem,
                   because{"ConfigInvalid"}};
  json::object made{{"engine", word_of(engine)},
                    {"topic", order.plan.name},
                    {"origin", order.origin},
                    {"owner", string_at(document, "metadata.uid")}};
  if (!order.plan.may_create && !order.plan.is_sink)
    made["adopted"] = true;
  if (engine == engine_kind::kafka && order.plan.may_create
      && !order.plan.is_sink
      && core_.wiring.members.all_speak(feature::subject_partitions))
    made["partitionBy"] = "subject";
  if (!order.plan.subject.empty())
    made["subject"] = order.plan.subject;
  return made;
}

} // namespace eventd::actors
