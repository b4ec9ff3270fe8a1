// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/log_guard.hpp"

#include <algorithm>

#include <array>
#include <boost/json/serialize.hpp>
#include <functional>

#include "actors/base/object/duration.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/control/controller/dependents.hpp"
#include "actors/control/controller/flow_state.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/flows/part_numbers.hpp"
#include "actors/kind/queues/policy.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace guarding {

constexpr std::string_view no_shorter_limit = "it cannot get a shorter limit";

const table_row* row_of(const object_table& table, const resource_kind& kind,
                        const json::object& document) {
  return table.find(kind.key(string_at(document, "metadata.namespace"),
                             string_at(document, "metadata.name")));
}

std::vector<const table_row*> twins_beside(const object_table& table,
                                           const resource_kind& kind,
                                           const json::object& document) {
  return twins_of(table, kind, string_at(document, "metadata.namespace"),
                  string_at(document, "metadata.name"));
}

/// Returns the flow of which this log is a part, or null.
const table_row* flow_of(const object_table& table, const json::object& log) {
  const auto& owner = controller_of(log);
  const auto* row = table.find_live(
    reference{std::string{string_at(owner, "apiVersion")},
              std::string{string_at(owner, "kind")},
              std::string{string_at(log, "metadata.namespace")},
              std::string{string_at(owner, "name")}});
  return row && row->object->kind->read_flow ? row : nullptr;
}

/// A flow would protect its Channel again, so the refusal names the flow.
const stored_object& protector_of(const object_table& table,
                                  const stored_object& log) {
  auto document = parse_document(log.document());
  const auto* flow = document ? flow_of(table, *document) : nullptr;
  return flow && is_protected(*flow->object) ? *flow->object : log;
}

/// Refuses to change a protected part's retention or protection if its flow
/// sets that. The flow would undo the change.
result<void> check_part(const object_table& table, const json::object& old,
                        const json::object& next) {
  const auto* row
    = is_protected(old) || is_protected(next) ? flow_of(table, old) : nullptr;
  auto flow = document_in(row);
  if (!row || !flow)
    return {};
  for (const auto& [key, value] : object_at(*flow, "metadata.annotations"))
    if (auto given = annotation_of(next, key);
        (key == protect_key || key.starts_with("eventd.dev/retention-"))
        && given != annotation_of(old, key)
        && given != annotation_of(*flow, key))
      return failure{ec::forbidden, title_of(*row->object) + " sets "
                                      + std::string{key}
                                      + " for its parts; change it there"};
  return {};
}

result<void> check_removal(const object_table& table,
                           const std::vector<object_ptr>& removed,
                           const stored_object& asked) {
  for (const auto& object : removed) {
    if (!is_protected(*object))
      continue;
    const auto& protector = protector_of(table, *object);
    if (object->key == asked.key && protector.key == asked.key)
      return refusal_by_protection(protector, "it cannot be deleted");
    if (object->key == protector.key)
      return refusal_by_protection(protector, "it cannot be deleted with "
                                                + title_of(asked));
    return refusal_by_protection(protector, "its " + title_of(*object)
                                              + " cannot be deleted");
  }
  return {};
}

/// Returns whether the Queue's own arguments get a lower limit.
bool note_queue_change(const object_ptr& queue, const json::object& old,
                       const json::object& next, log_effects& effects) {
  auto was = read_queue(old);
  auto is = read_queue(next);
  if (!was || !is)
    return false;
  if (was->arguments != is->arguments || was->is_protected != is->is_protected)
    effects.queues.push_back({queue, *is});
  return drops_sooner(was->declared, is->declared);
}

const stored_object*
protected_among(const std::vector<const table_row*>& twins) {
  for (const auto* twin : twins)
    if (is_protected(*twin->object))
      return twin->object.get();
  return nullptr;
}

/// Checks a new version of a log's object, or a new object for a log that
/// exists. Of twins, the one with the lowest rank decides.
result<void> check_log(const object_table& table, const resource_kind& kind,
                       const json::object* old, edit& planned,
                       log_effects& effects) {
  auto& next = planned.document;
  auto twins = twins_beside(table, kind, next);
  const auto* deciding = old ? row_of(table, kind, next) : nullptr;
  for (const auto* twin : twins)
    if (!deciding || twin->object->kind->rank < deciding->object->kind->rank)
      deciding = twin;
  auto before = document_in(deciding);
  if (!deciding || !before)
    return {};
  const auto& log = *deciding->object;
  // An engine keeps whatever age its topic has, until the object names one.
  auto limits_of = [&](const resource_kind& of, const json::object& document) {
    auto limits = retention_of(of, document);
    if (deciding->log && !deciding->log->has_own_log()
        && deciding->log->engine->has_offsets() && !names_an_age(document))
      limits.age_ms = 0;
    return limits;
  };
  auto in_effect = limits_of(*log.kind, *before);
  if (log.kind->rank < kind.rank) {
    if (in_effect.is_shorter_than(limits_of(kind, next)))
      planned.warnings.push_back(title_of(log)
                                 + " shares this log, and its shorter "
                                   "retention applies; raise it there");
    return {};
  }
  if (auto kept = omitted_limits(*log.kind, *before, kind, next);
      !old && !kept.empty()) {
    set_annotations(next, kept);
    planned.warnings.push_back("it shares the log of " + title_of(log)
                               + ", and gets its retention: "
                               + json::serialize(kept));
  }
  auto limits = limits_of(kind, next);
  auto is_shorter = limits.is_shorter_than(in_effect);
  auto is_lower = old && &kind == &queue_kind
                  && note_queue_change(deciding->object, *old, next, effects);
  auto is_stricter = limits.is_stricter_than(in_effect);
  if (!is_shorter && !is_lower && !is_stricter)
    return {};
  const auto* protector = old && is_protected(*old) && is_protected(next)
                            ? &protector_of(table, log)
                            : protected_among(twins);
  if (protector && (is_shorter || is_lower))
    return refusal_by_protection(*protector, no_shorter_limit);
  if (protector)
    effects.refusal_of_loss = refusal_by_protection(
      *protector, "it cannot get a limit that removes events");
  if (is_shorter || is_stricter)
    effects.shortened.push_back({deciding->object, limits, !is_shorter});
  return {};
}

/// Checks what the parts of a flow will become.
result<void> check_flow(const object_table& table, const resource_kind& kind,
                        const json::object& old_flow, const json::object& flow,
                        log_effects& effects) {
  auto space = string_at(flow, "metadata.namespace");
  for (const auto& part : kind.read_flow(flow)) {
    const auto* row = table.find_live(part.kind->key(space, part.name));
    auto old = document_in(row);
    if (!row || !old || !part.kind->read_log
        || state_of_part(table, flow, part).phase != part_phase::due)
      continue;
    if (auto next = plan_part(flow, part, {&*old, row->object->version}, {}, 0))
      EVENTD_TRY(check_log(table, *part.kind, &*old, *next, effects));
  }
  auto spare = spare_parts(table, kind, flow);
  // Parts that an earlier edit has left are no business of this one.
  std::vector<std::string> leaving;
  auto entry = kind.run_name(string_at(flow, "metadata.name"));
  for (const auto& part : kind.read_flow(old_flow)) {
    auto key = part.kind->key(space, part.name);
    auto leaves = std::ranges::contains(spare, key);
    if (const auto* row = table.find_live(key);
        row && part.kind->read_subscription
        && (leaves
            || (part.name == entry && replaces_first_step(old_flow, flow))))
      effects.to_drain.push_back(row->object);
    if (leaves)
      leaving.push_back(std::move(key));
  }
  effects.removed = with_dependents(table, std::move(leaving));
  return check_removal(table, effects.removed,
                       *row_of(table, kind, flow)->object);
}

/// Finds the queues from which a policy may drop messages.
void check_policy(const object_table& table, edit& planned,
                  log_effects& effects) {
  constexpr size_t named_max = 5;
  auto read = read_policy(planned.document);
  if (!read || keys_that_drop(read->definition).empty())
    return;
  auto policy = std::make_shared<const queue_policy>(std::move(*read));
  auto space = string_at(planned.document, "metadata.namespace");
  size_t named = 0;
  for (const auto* row : table.rows(queue_kind.key(space, ""))) {
    auto document = document_in(row);
    auto queue = document ? read_queue(*document) : document.error();
    if (!queue || (policy->targets & policy_type_of(*queue)) == 0)
      continue;
    auto matches = policy->pattern.matches(queue->name);
    if (!matches)
      return; // The pattern is too costly to try with all queues at once.
    if (*matches && !queue->is_protected)
      effects.queues.push_back({row->object, {}, policy});
    else if (*matches && ++named <= named_max)
      planned.warnings.push_back(
        refusal_by_protection(*row->object,
                              "this policy neither deletes it nor drops its "
                              "messages")
          .detail);
  }
}

/// Queues and declared exchanges have a size by default.
void warn_of_default_size(const resource_kind& kind, edit& planned) {
  const auto& document = planned.document;
  if (!names_an_age(document)
      || !annotation_of(document, "eventd.dev/retention-bytes").empty()
      || find_path(document, "status.eventd.engine"))
    return;
  if (auto limits = retention_of(kind, document);
      limits.age_ms == 0 && limits.bytes != 0)
    planned.warnings.push_back(
      "it still keeps only " + std::to_string(limits.bytes)
      + " bytes by default; set eventd.dev/retention-bytes to change that");
}

} // namespace guarding

} // namespace

result<log_effects> guard_logs(const object_table& table,
                               const resource_kind& kind,
                               const json::object* current, edit& planned,
                               propagation dependents) {
  using namespace guarding;
  log_effects effects;
  const auto& next = planned.document;
  result<void> ok;
  if (current && is_deleting(*current)) {
    if (kind.has_log() && is_protected(next) && !is_protected(*current))
      ok = failure{ec::conflict,
                   "it cannot be protected, because it is being deleted"};
  } else if (current && is_deleting(next)) {
    const auto* row = row_of(table, kind, next);
    if (!row) // An implied namespace has gone with its last object.
      return effects;
    const auto& object = row->object;
    effects.removed
      = dependents == propagation::orphan && !kind.contains_objects
          ? std::vector{object}
          : with_dependents(table, {object->key});
    ok = check_removal(table, effects.removed, *object);
  } else if (&kind == &queue_policy_kind) {
    check_policy(table, planned, effects);
  } else if (planned.action == edit_action::put && kind.read_log) {
    if (current)
      ok = check_part(table, *current, next);
    if (ok)
      ok = check_log(table, kind, current, planned, effects);
    warn_of_default_size(kind, planned);
  } else if (planned.action == edit_action::put && kind.read_flow && current) {
    ok = check_flow(table, kind, *current, next, effects);
  }
  if (!ok)
    return ok.error();
  return effects;
}

bool drops_sooner(const queue_rules& now, const queue_rules& next) {
  auto limits_of = [](const queue_rules& rules) {
    auto if_dropping = [&rules](std::optional<uint64_t> limit) {
      return rules.overflow == queue_overflow::drop_head
               ? limit.value_or(UINT64_MAX)
               : UINT64_MAX;
    };
    return std::array{rules.ttl_ms.value_or(UINT64_MAX),
                      rules.delivery_limit.value_or(UINT64_MAX),
                      if_dropping(rules.length_max),
                      if_dropping(rules.bytes_max)};
  };
  return !std::ranges::equal(limits_of(next), limits_of(now),
                             std::greater_equal{});
}

std::vector<const table_row*> twins_of(const object_table& table,
                                       const resource_kind& kind,
                                       std::string_view namespace_name,
                                       std::string_view name) {
  std::vector<const table_row*> twins;
  if (kind.role != kind_role::log)
    return twins;
  for (const auto& key :
       keys_of(kind_role::log, namespace_name, kind.run_name(name)))
    if (const auto* row = table.find_live(key);
        row && row->log && row->object->kind != &kind)
      twins.push_back(row);
  return twins;
}

result<edit> inherit_retention(const stored_object& leaving,
                               const resource_kind& kind,
                               const stored_document& twin) {
  auto old = parse_document(leaving.document());
  if (!old || !twin.document || is_deleting(*twin.document))
    return edit{};
  auto had = retention_of(*leaving.kind, *old);
  auto has = retention_of(kind, *twin.document);
  json::object longer;
  if (retention_limits{.age_ms = has.age_ms}.is_shorter_than(
        {.age_ms = had.age_ms}))
    longer["eventd.dev/retention-age"]
      = to_iso_duration(static_cast<int64_t>(had.age_ms));
  if (retention_limits{.bytes = has.bytes}.is_shorter_than(
        {.bytes = had.bytes}))
    longer["eventd.dev/retention-bytes"] = std::to_string(had.bytes);
  if (retention_limits{.events = has.events}.is_shorter_than(
        {.events = had.events}))
    longer["eventd.dev/retention-events"] = std::to_string(had.events);
  edit next{longer.empty() ? edit_action::none : edit_action::put,
            *twin.document};
  set_annotations(next.document, longer);
  return next;
}

} // namespace eventd::actors
