// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What an object's status says now: gathered from the table, and from what
// runs.

#include <utility>

#include "actors/controller/flow_state.hpp"
#include "actors/controller/object_keeper.hpp"
#include "actors/controller/status.hpp"

namespace eventd::actors {

namespace {

channel_facts facts_of_log(const controller_core& core,
                           const resource_kind& kind,
                           const json::object& document) {
  channel_facts made;
  made.id = number_at(document, "status.eventd.id");
  made.epoch = number_at(document, "status.eventd.epoch");
  made.shard = number_at(document, "status.eventd.shard");
  const auto* opened = find_path(document, "status.eventd.opened");
  made.opened = opened && opened->is_bool() && opened->get_bool();
  made.deleting = is_deleting(document);
  auto manifest = kind.read_log(document);
  if (!manifest) {
    // It was valid when it was stored, by the rules of that time.
    made.problem = manifest.error().detail;
    return made;
  }
  made.no_log = manifest->no_log;
  if (manifest->delivery.dead_letter)
    made.dead_letter = resolve(*manifest->delivery.dead_letter, core.finder());
  return made;
}

/// A condition such as "BrokerReady", which repeats `Ready` of another object.
/// It leaves out the message, which would grow if objects wait for each other.
condition readiness_of(const controller_core& core, const std::string& what,
                       const reference& to) {
  auto type = what + "Ready";
  auto name = to.kind + " '" + to.name + "'";
  const auto* row = core.table.find_live(to);
  if (!row)
    return {type, condition_status::no, what + "DoesNotExist",
            name + " does not exist"};
  auto document = parse_document(row->object->document());
  const json::object none;
  const auto* ready
    = find_condition(document ? object_at(*document, "status") : none, "Ready");
  if (!ready || string_at(*ready, "status") == "True")
    return {type, condition_status::yes, {}, {}};
  return {type,
          string_at(*ready, "status") == "False" ? condition_status::no
                                                 : condition_status::unknown,
          what + "NotReady", name + " is not ready"};
}

void add_references(subscription_facts& facts, const controller_core& core,
                    const subscription_manifest& manifest) {
  facts.channel = manifest.channel;
  if (manifest.channel.kind == "Broker")
    facts.broker = readiness_of(core, "Broker", manifest.channel);
  if (manifest.dependency)
    facts.dependency = readiness_of(core, "Dependency", *manifest.dependency);
}

standing standing_by_references(const object_table& table,
                                const std::vector<reference>& all) {
  condition made{"ReferenceExists", condition_status::yes, {}, {}};
  for (const auto& to : all)
    if (!table.find_live(to))
      made = {made.type, condition_status::no, "ResourceDoesNotExist",
              to.kind + " '" + to.name + "' does not exist"};
  return {{made}, {}};
}

} // namespace

json::object object_keeper::status_now(const resource_kind& kind,
                                       const json::object& document,
                                       uint64_t generation) {
  status_frame frame{kind, object_at(document, "status"), generation,
                     core_.now()};
  auto space = string_at(document, "metadata.namespace");
  auto name = string_at(document, "metadata.name");
  auto key = kind.key(space, name);
  auto work = work_.find(key);
  auto problem = work == work_.end() || !work->second.problem
                   ? std::string{}
                   : work->second.problem->detail;
  if (kind.role == kind_role::log) {
    auto facts = facts_of_log(core_, kind, document);
    if (!problem.empty())
      facts.problem = problem;
    return status_of(frame, facts, space, name);
  }
  if (kind.role == kind_role::subscription) {
    subscription_facts facts;
    facts.deleting = is_deleting(document);
    auto found = resolve(core_, kind, document);
    if (!found) {
      facts.problem = found.error().detail;
      return status_of(frame, facts);
    }
    facts.found = std::move(*found);
    if (auto manifest = kind.read_subscription(document))
      add_references(facts, core_, *manifest);
    const auto* log = core_.table.find_log(space, facts.found.spec.channel);
    facts.channel_opened = log && log->opened;
    if (!facts.channel_opened)
      reports_.forget(facts.found.spec.uid);
    facts.report = reports_.last(facts.found.spec.uid);
    auto waits = facts.found.ok() && facts.channel_opened
                 && !(facts.report && facts.report->ready);
    if (waits)
      starting_.try_emplace(key, start_grace_ticks);
    return status_of(frame, facts);
  }
  if (kind.role == kind_role::source)
    return status_of(frame, standing_of(facts_of_source(key, document)), {});
  if (kind.role == kind_role::flow)
    return flow_status(frame, core_.table, document, problem);
  if (kind.refers_to)
    return status_of(
      frame, standing_by_references(core_.table, kind.refers_to(document)), {});
  if (!kind.judge)
    return object_at(document, "status");
  auto address
    = kind.address
        ? std::optional{kind.address(document, core_.wiring.services)}
        : std::nullopt;
  return status_of(frame, kind.judge(document, core_.wiring.services), address);
}

} // namespace eventd::actors
