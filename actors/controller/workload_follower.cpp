// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/workload_follower.hpp"

#include <algorithm>

#include "actors/controller/flow_state.hpp"
#include "actors/controller/workload_status.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/object/metadata.hpp"

namespace eventd::actors {

namespace {

bool selects_labels(const json::object& selector, const json::object& labels) {
  return !selector.empty() && std::ranges::all_of(selector, [&](const auto& x) {
    const auto* value = labels.if_contains(x.key());
    return value && *value == x.value();
  });
}

std::vector<pod_state> pods_of_workload(const object_table& table,
                                        const json::object& document) {
  std::vector<pod_state> made;
  for (const auto& key : table.owned_by(string_at(document, "metadata.uid")))
    if (const auto* row = table.find_live(key);
        row && row->object->kind == &pod_kind)
      if (auto pod = document_in(row))
        made.push_back(state_of_pod(*pod));
  return made;
}

bool cannot_start(const pod_state& x) {
  return x.phase == pod_phase::waiting && !x.reason.empty()
         && x.reason != "ContainerCreating";
}

json::object job_sink_status(const status_frame& in,
                             const controller_core& core,
                             const json::object& document,
                             const std::string& problem) {
  auto own = template_notes(document);
  // It has the host even if no job starts, so that no event leaves eventd.
  own["host"] = job_host(string_at(document, "metadata.namespace"),
                         string_at(document, "metadata.name"));
  condition allowed{"JobAllowed", condition_status::yes};
  auto spec
    = startable(in.kind, document, core.wiring.allowed, core.wiring.services);
  if (!spec) {
    own["notStarted"] = spec.error().detail;
    allowed = {allowed.type, condition_status::no, spec.error().reason,
               "eventd does not start its jobs: " + spec.error().detail};
  }
  for (const auto& x : pods_of_workload(core.table, document))
    if (spec && cannot_start(x))
      allowed = {allowed.type, condition_status::no, x.reason,
                 "Pod " + x.name + ": " + x.message};
  auto made = flow_status(in, core.table, document, problem, allowed);
  for (const auto& x : own)
    ensure_object(made["eventd"])[x.key()] = x.value();
  return made;
}

} // namespace

workload_follower::workload_follower(controller_core& core) : core_(core) {
  for (const auto* kind : {&deployment_kind, &service_kind})
    for (const auto& x : core_.table.list({kind, {}, {}}))
      read(*x);
}

void workload_follower::read(const stored_object& x) {
  deployments_.erase(x.key);
  selectors_.erase(x.key);
  auto document = document_in(core_.table.find_live(x.key));
  if (!document)
    return;
  if (x.kind == &service_kind) {
    selectors_[x.key] = object_at(*document, "spec.selector");
    return;
  }
  auto spec = running_spec(
    *x.kind, {*document, {}, core_.wiring.allowed, core_.wiring.services});
  deployments_[x.key] = {object_at(*document, "spec.template.metadata.labels"),
                         spec ? "" : spec.error().detail};
}

void workload_follower::changed(const stored_object& x,
                                const table_row& before) {
  if (x.kind == &service_kind)
    return read(x);
  if (x.kind == &deployment_kind) {
    auto was = deployments_[x.key];
    read(x);
    auto found = deployments_.find(x.key);
    auto is = found == deployments_.end() ? target{} : found->second;
    if (is == was)
      return;
    auto prefix = service_kind.key(x.namespace_name(), "");
    for (auto i = selectors_.lower_bound(prefix);
         i != selectors_.end() && i->first.starts_with(prefix); ++i)
      if (selects_labels(i->second, was.labels)
          || selects_labels(i->second, is.labels))
        core_.leader->mark(i->first);
    return;
  }
  if (x.kind->read_workload && x.kind->role == kind_role::source)
    for (const auto& key : core_.table.owned_by(uid_in(x)))
      core_.leader->mark(key);
  if (x.kind != &pod_kind)
    return;
  auto old = document_in(before.object ? &before : nullptr);
  auto pod = parse_document(x.document());
  if (!pod)
    return;
  auto owner = workload_of_pod(*pod);
  if (const auto* row = core_.table.find(owner);
      row
      && (row->object->kind->role == kind_role::workload
          || cannot_start(state_of_pod(*pod))
          || (old && cannot_start(state_of_pod(*old)))))
    core_.leader->mark(owner);
  if (auto what = pod_incident(old ? state_of_pod(*old) : pod_state{}, *pod))
    core_.leader->record(x.key, true, what->reason, what->message);
}

json::object
workload_follower::service_status(const status_frame& in,
                                  const json::object& document) const {
  const auto& services = core_.wiring.services;
  auto url = own_url(document, services);
  auto facts = in.kind.judge(document, services);
  auto prefix
    = deployment_kind.key(string_at(document, "metadata.namespace"), "");
  json::object own;
  for (auto i = deployments_.lower_bound(prefix);
       url.empty() && i != deployments_.end() && i->first.starts_with(prefix);
       ++i) {
    if (!selects_labels(object_at(document, "spec.selector"), i->second.labels))
      continue;
    auto name = i->first.substr(prefix.size());
    if (i->second.problem.empty()) {
      own = {{"deployment", name}, {"host", cluster_host_of(document)}};
      url = "http://" + cluster_host_of(document);
    } else {
      own.emplace("notStarted",
                  "Deployment " + name + ": " + i->second.problem);
    }
  }
  if (!own.empty())
    facts.status["eventd"] = std::move(own);
  return status_of(in, std::move(facts),
                   url.empty() ? std::nullopt : std::optional{resolution{url}});
}

std::optional<json::object>
workload_follower::status(const status_frame& in, const json::object& document,
                          const std::string& problem) const {
  if (&in.kind == &service_kind)
    return service_status(in, document);
  if (&in.kind == &job_sink_kind)
    return job_sink_status(in, core_, document, problem);
  if (in.kind.role != kind_role::workload)
    return {};
  auto pods = pods_of_workload(core_.table, document);
  workload_facts facts{document, pods, core_.wiring.allowed,
                       core_.wiring.services};
  return &in.kind == &deployment_kind ? deployment_status(in, facts)
                                      : knative_service_status(in, facts);
}

bool concerns_workloads(const resource_kind& kind) {
  return has_revisions(kind) || &kind == &service_kind || &kind == &pod_kind;
}

bool is_stray_pod(const object_table& table, const resource_kind& kind,
                  const json::object& document) {
  if (&kind != &pod_kind)
    return false;
  const auto* owner = table.find_live(workload_of_pod(document));
  if (!owner
      || uid_in(*owner->object) != string_at(controller_of(document), "uid"))
    return true;
  // The node to which a ContainerSource is bound now may never remove it.
  auto source
    = document_in(has_revisions(*owner->object->kind) ? nullptr : owner);
  auto bound = source ? string_at(*source, "spec.nodeName") : "";
  auto node = string_at(document, "spec.nodeName");
  return !bound.empty() && !node.empty() && bound != node;
}

result<edit> plan_pod(const object_table& table, const object_request& request,
                      const stored_document& current) {
  auto pod = parse_document(request.body);
  if (!pod)
    return pod.error();
  if (is_stray_pod(table, pod_kind, *pod))
    return failure{ec::not_found,
                   "the workload of Pod '" + request.name + "' is gone"};
  const auto* old = current.document;
  if (old && is_deleting(*old))
    return failure{ec::conflict, "Pod '" + request.name + "' is being deleted"};
  auto action = old && *old == *pod ? edit_action::none : edit_action::put;
  return edit{action, std::move(*pod), !old};
}

void warn_of_start(const resource_kind& kind, object_response& made) {
  auto document = parse_document(made.body);
  if (!document)
    return;
  auto why = string_at(*document, "status.eventd.notStarted");
  // The kind itself warns of what `read_workload` refuses.
  if (!why.empty() && kind.read_workload(*document))
    made.warnings.push_back("eventd does not start it: " + std::string{why});
}

} // namespace eventd::actors
