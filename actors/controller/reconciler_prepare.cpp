// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the leader adds to an object, and checks, just before it stores it.

#include "actors/controller/reconciler.hpp"

#include "actors/kind/core/core.hpp"
#include "actors/kind/flows/flow.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/object/metadata.hpp"
#include "actors/registry/registry.hpp"
#include "actors/store/edit_defaults.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// An object may adopt a topic only while an administrator has named it, and is
/// started only while the author of its template may run programs.
void reconciler::note_author(const step& what, json::object& document) const {
  if (has_revisions(*what.kind)) {
    auto stored = document_in(core_.table.find(what.key));
    note_template(*what.kind, document, stored ? &*stored : nullptr,
                  !core_.wiring.members.all_speak(workloads_protocol)
                    ? template_author::node_too_old
                  : what.request.may_run_programs
                    ? template_author::allowed
                    : template_author::lacks_right,
                  core_.histories());
  }
  if (!what.kind->read_log && !what.kind->read_flow)
    return;
  auto names_in = [](const json::object& x) {
    return json::array{
      annotation_of(x, "kafka.eventing.knative.dev/external.topic"),
      object_at(x, "spec.stream"), object_at(x, "spec.channelTemplate")};
  };
  auto old = document_in(core_.table.find(what.key));
  if (old && names_in(*old) == names_in(document))
    return;
  // The stored topic may be one that somebody else has named before.
  auto is_pending = find_path(document, "status.eventd.topic")
                    && !is_true_at(document, "status.eventd.opened");
  auto has_engine = what.kind->read_flow
                      ? has_engine_template(document)
                      : !old || !find_path(document, "status.eventd.id")
                          || find_path(document, "status.eventd.engine");
  set_by_administrator(document, what.request.is_by_administrator && has_engine
                                   && !is_pending);
}

/// Checks that a new object may be created, and lets its runner fill it in.
result<void> reconciler::prepare_new(const resource_kind& kind,
                                     json::object& document) {
  if (core_.table.size() >= limits::resources_max)
    return failure{ec::overloaded, "there are "
                                     + std::to_string(limits::resources_max)
                                     + " objects already; remove some first"};
  auto space = string_at(document, "metadata.namespace");
  if (const auto* row = core_.table.find(namespace_kind.key("", space));
      row && row->deleting)
    return failure{ec::conflict, "namespace '" + std::string{space}
                                   + "' is being deleted; try again when it is "
                                     "gone"};
  auto* its_runner = core_.runner_of(kind);
  return its_runner ? its_runner->prepare(kind, document) : result<void>{};
}

/// Refuses or removes the fields that an older member would lose.
result<void> reconciler::fit_members(const resource_kind& kind,
                                     json::object& document) const {
  if (&kind == &knative_service_kind)
    if (auto ok = workloads_.check_traffic(document); !ok)
      return ok;
  if (annotation_of(document, exchange_key("type")) == delayed_exchange_type)
    return core_.wiring.members.all_speak(schedule_protocol,
                                          "delayed exchanges");
  if (!annotation_of(document, exchange_key("type")).empty())
    return core_.wiring.members.all_speak(queue_kind.since, "exchanges");
  if (auto form = newer_form_in(document); !form.empty())
    return core_.wiring.members.all_speak(engines_protocol, form);
  if (annotation_of(document, "eventd.dev/start").starts_with("group:")
      || !annotation_of(document, "eventd.dev/partitions").empty())
    return core_.wiring.members.all_speak(engines_protocol, "engines");
  if (object_at(document, "metadata.annotations").contains("eventd.dev/mode"))
    return core_.wiring.members.all_speak(groups_protocol, "groups");
  for (auto key : {"eventd.dev/token-secret", "eventd.dev/signing-secret"})
    if (object_at(document, "metadata.annotations").contains(key))
      return core_.wiring.members.all_speak(groups_protocol, key);
  if (object_at(document, "metadata.annotations").contains("eventd.dev/filter"))
    return core_.wiring.members.all_speak(filters_protocol, "filters");
  auto all
    = core_.wiring.members.all_speak(objects_protocol, "finalizers and owners");
  if (all)
    return {};
  if (!is_old_protocol_safe(document))
    return all;
  document["metadata"].get_object().erase("managedFields");
  return {};
}

} // namespace eventd::actors
