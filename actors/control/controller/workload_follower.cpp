// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/workload_follower.hpp"

#include <algorithm>

#include "actors/base/object/metadata.hpp"
#include "actors/control/controller/flow_state.hpp"
#include "actors/extensions/rollout/derived_objects.hpp"
#include "actors/extensions/rollout/templates.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/workloads/workloads.hpp"

namespace eventd::actors {

namespace {

bool selects_labels(const json::object& selector,
                    std::span<const json::object> templates) {
  auto fits = [&](const json::object& labels) {
    return std::ranges::all_of(selector, [&](const auto& x) {
      const auto* value = labels.if_contains(x.key());
      return value && *value == x.value();
    });
  };
  return !selector.empty() && std::ranges::any_of(templates, fits);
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
  history past{in.kind, document, core.histories()};
  advance(past, {}, in.now_ms);
  auto own = past.notes();
  // It has the host even if no job starts, so that no event leaves eventd.
  own["host"] = job_host(string_at(document, "metadata.namespace"),
                         string_at(document, "metadata.name"));
  condition allowed{"JobAllowed", condition_status::yes};
  auto spec = past.startable(past.present());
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

void warn_of_revisions(const history& past, object_response& made) {
  const auto& present = past.present();
  auto& out = made.warnings;
  if (std::ranges::any_of(past.all, [&](const revision& x) {
        return x.name == present.name
               && !is_same_template(x.members, present.members);
      }))
    out.push_back("the template replaces the Revision " + present.name
                  + "; give it a new name to keep both");
  if (made.created
      && string_at(present.members, "template.metadata.name").empty()
      && std::ranges::count(targets_of(past.document), present.name,
                            &traffic_target::revision)
           > 0)
    out.push_back("the Service is new, so " + present.name
                  + " in its traffic means this template");
  if (!annotation_of(past.document, no_gc_key).empty())
    out.push_back(std::string{no_gc_key}
                  + " has an effect only in the template");
  if (static_cast<size_t>(std::ranges::count_if(past.all, &revision::has_no_gc))
      > no_gc_revisions_max)
    out.push_back(std::string{no_gc_key} + " keeps only the newest "
                  + std::to_string(no_gc_revisions_max)
                  + " Revisions; delete some");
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
  history past{*x.kind, *document, core_.histories()};
  auto spec = running_spec(past);
  auto labels_of = [](const revision* y) {
    return y ? object_at(y->members, "template.metadata.labels")
             : json::object{};
  };
  deployments_[x.key]
    = {{labels_of(&past.present()), labels_of(past.latest_ready())},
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
  // A user has deleted it.
  if (x.kind->is_derived && x.kind != &pod_kind && !core_.table.find(x.key))
    if (auto gone = parse_document(x.document()))
      core_.leader->mark(workload_of(*gone));
  if (x.kind != &pod_kind)
    return;
  auto old = document_in(before.object ? &before : nullptr);
  auto pod = parse_document(x.document());
  if (!pod)
    return;
  auto owner = workload_of(*pod);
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
  history past{in.kind, document, core_.histories()};
  advance(past, pods, in.now_ms);
  auto with_warning = [&](json::object whole) {
    for (const auto& pod : pods)
      if (!pod.warning.empty())
        ensure_object(whole["eventd"])["warning"] = pod.warning;
    return whole;
  };
  if (&in.kind == &deployment_kind)
    return with_warning(deployment_status(in, {past, pods, problem}));
  if (&in.kind == &knative_service_kind)
    return with_warning(knative_service_status(in, {past, pods, problem}));
  std::optional<resolution> sink;
  if (auto to = sink_of_transform(document))
    sink = resolve(*to, core_.finder(document));
  return transform_status(in, {past, pods}, sink);
}

workload_follower::derived_changes
workload_follower::changes_for(const resource_kind& kind,
                               const json::object& document) const {
  const auto& table = core_.table;
  auto pods = pods_of_workload(table, document);
  history past{kind, document, core_.histories()};
  advance(past, pods, core_.now());
  derived_changes made{derived_objects({past, pods}, core_.now()), {}};
  for (const auto& key : table.owned_by(string_at(document, "metadata.uid"))) {
    const auto* row = table.find_live(key);
    const auto* its = row ? row->object->kind : nullptr;
    if (!its || !its->is_derived || its == &pod_kind)
      continue;
    auto wanted = made.due.find(key);
    auto now = document_in(row);
    if (wanted == made.due.end())
      made.spare.push_back(key);
    else if (now && *now == wanted->second)
      made.due.erase(wanted);
  }
  return made;
}

result<void> workload_follower::check(const resource_kind& kind,
                                      const edit& planned,
                                      const stored_document& current) const {
  if (planned.action == edit_action::remove && current.document)
    return check_removal(kind, *current.document);
  if (planned.action == edit_action::put && &kind == &knative_service_kind)
    return check_revision_name(planned.document, current.document,
                               core_.histories());
  return {};
}

result<void>
workload_follower::check_removal(const resource_kind& kind,
                                 const json::object& document) const {
  const auto& table = core_.table;
  if ((&kind != &revision_kind && &kind != &replica_set_kind)
      || is_stray(table, kind, document)
      || !table.find_live(
        namespace_kind.key("", string_at(document, "metadata.namespace"))))
    return {};
  const auto* row = table.find(workload_of(document));
  auto owner = document_in(row);
  if (!owner)
    return {};
  history past{*row->object->kind, *owner, core_.histories()};
  const auto* x = past.find(revision_of(document));
  if (!x || !past.is_in_use(*x))
    return {};
  return failure{ec::conflict,
                 std::string{kind.name} + " '" + x->name
                   + "' is in use: it is the newest one, the newest that is "
                     "ready, or has traffic; change or delete its "
                   + std::string{past.kind.name}};
}

result<void>
workload_follower::check_traffic(const json::object& service) const {
  auto is_older = [&](const traffic_target& x) {
    return x.percent > 0 && !x.revision.empty()
           && x.revision != revision_name_of(service);
  };
  if (is_deleting(service) || !own_url(service, core_.wiring.services).empty()
      || std::ranges::none_of(targets_of(service), is_older))
    return {};
  return core_.wiring.members.all_speak(feature::revisions,
                                        "traffic for older revisions");
}

void workload_follower::warn(const resource_kind& kind,
                             object_response& made) const {
  if (!has_revisions(kind))
    return;
  auto document = parse_document(made.body);
  if (!document)
    return;
  history past{kind, *document, core_.histories()};
  if (past.runs_elsewhere())
    return;
  auto& out = made.warnings;
  auto why = string_at(*document, "status.eventd.notStarted");
  // The kind itself warns of what `read_workload` refuses.
  if (!why.empty() && kind.read_workload(*document))
    out.push_back("eventd does not start it: " + std::string{why});
  const auto& present = past.present();
  auto in_effect = present.members;
  drop_new_fields(in_effect);
  if (present.is_inherited && in_effect != present.members)
    out.emplace_back(
      "an earlier version of eventd stored this template, so its probes and "
      "modes take full effect only at its next change");
  if (&kind != &knative_service_kind)
    return;
  warn_of_revisions(past, made);
  if (auto routes = routes_ready({past, {}});
      routes.status == condition_status::no)
    out.push_back(routes.message);
}

bool concerns_workloads(const resource_kind& kind) {
  return has_revisions(kind) || &kind == &service_kind || kind.is_derived;
}

bool is_stray(const object_table& table, const resource_kind& kind,
              const json::object& document) {
  if (!kind.is_derived || kind.role == kind_role::subscription)
    return false;
  const auto* owner = table.find_live(workload_of(document));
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

result<edit> plan_derived(const object_table& table, const resource_kind& kind,
                          result<json::object> made,
                          const stored_document& current) {
  if (!made)
    return made.error();
  auto title = std::string{kind.name} + " '"
               + std::string{string_at(*made, "metadata.name")} + "'";
  if (is_stray(table, kind, *made))
    return failure{ec::not_found, "the workload of " + title + " is gone"};
  const auto* old = current.document;
  if (old && is_deleting(*old))
    return failure{ec::conflict, title + " is being deleted"};
  if (old && workload_of(*old) != workload_of(*made))
    return failure{ec::conflict, title + " belongs to another workload"};
  auto action = old && *old == *made ? edit_action::none : edit_action::put;
  return edit{action, std::move(*made), !old};
}

std::optional<incident> pod_incident(const pod_state& before,
                                     const json::object& pod) {
  auto x = state_of_pod(pod);
  const auto& container = container_status_of(pod);
  auto is_new = x.reason != before.reason;
  auto end = x.message.empty() ? "" : ": " + x.message;
  if (x.restarts > before.restarts
      || (is_new && x.reason == "CrashLoopBackOff"))
    return incident{true, "BackOff",
                    "Back-off restarting failed container "
                      + std::string{string_at(container, "name")} + " in pod "
                      + x.name + end};
  if (!x.warning.empty() && x.warning != before.warning)
    return incident{true, "RuntimeLimited", x.warning};
  if (!is_new || x.reason.empty() || x.reason == "ContainerCreating")
    return {};
  if (x.reason == "ImagePullBackOff")
    return incident{true, "BackOff",
                    "Back-off pulling image \""
                      + std::string{string_at(container, "image")} + '"' + end};
  if (x.reason == "Unschedulable")
    return incident{true, "FailedScheduling", x.message};
  if (x.reason == "Unhealthy" || x.reason == "ReadinessProbeFailed"
      || x.reason == "ProgressDeadlineExceeded")
    return incident{true, "Unhealthy", "Readiness probe failed" + end};
  return incident{true, "Failed", "Error: " + x.reason + end};
}

} // namespace eventd::actors
