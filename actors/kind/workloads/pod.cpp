// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod.hpp"

#include <array>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/status.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

namespace pod_parts {

constexpr schema objects{value_type::list, {}, &schemas::open_object};

constexpr open_schema spec({
  {"containers", &objects, "The one container, as its workload describes it."},
  {"nodeName", &schemas::text, "The number of the node that runs it."},
  {"restartPolicy", &schemas::text, "Never for a job, otherwise Always."},
  {"serviceAccountName", &schemas::text, "Has no effect."},
});

constexpr object_schema status({
  {"phase", &schemas::text,
   "Pending or Running. A job ends as Succeeded or Failed."},
  {"conditions", &shapes::conditions,
   "Whether the Pod is ready, and if not, why."},
  {"containerStatuses", &objects,
   "The state of its process, how the last one ended, and how often it was "
   "restarted."},
  {"startTime", &schemas::time, "When the Pod was created."},
  {"eventd", &schemas::open_object,
   "The revision of its template, why it is not ready, and a warning."},
});

constexpr shapes::spec_and_status
  whole(spec, "What the instance runs. Only eventd writes it.", status);

std::string show_ready(const json::object& pod) {
  return state_of_pod(pod).is_ready ? "1/1" : "0/1";
}

std::string show_status(const json::object& pod) {
  auto x = state_of_pod(pod);
  switch (x.phase) {
  case pod_phase::waiting:
    return x.reason.empty()              ? "ContainerCreating"
           : x.reason == "Unschedulable" ? "Pending"
                                         : x.reason;
  case pod_phase::running:
    return "Running";
  case pod_phase::stopping:
    return "Terminating";
  case pod_phase::succeeded:
    return "Completed";
  case pod_phase::failed:
    break;
  }
  return x.last_exit ? x.last_exit->reason : "Error";
}

constexpr auto short_names = std::to_array<std::string_view>({"po"});
constexpr auto categories = std::to_array<std::string_view>({"all"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"Ready", "status.containerStatuses[*].ready",
   "How many of its containers are ready.", false, false, show_ready},
  {"Status", "status.phase",
   "The state of its container, or why it is waiting.", false, false,
   show_status},
  {"Restarts", "status.containerStatuses[*].restartCount",
   "How many times its process was restarted."},
  age_column,
  {"Node", "spec.nodeName", "The node that runs it.", true},
});

/// Returns a text in the form of a UUID.
std::string uid_of(const pod_frame& frame, const pod_state& x) {
  std::string made;
  for (const auto& seed : {frame.owner_uid + x.name, x.name + frame.owner_uid})
    for (int shift = 0; shift < 64; shift += 8)
      ascii::append_hex(made,
                        static_cast<unsigned char>(stable_hash(seed) >> shift));
  for (size_t at : {8, 13, 18, 23})
    made.insert(at, 1, '-');
  return made;
}

bool has_ended(const pod_state& x) {
  return x.phase == pod_phase::succeeded || x.phase == pod_phase::failed;
}

json::object metadata_of(const pod_frame& frame, const pod_state& x) {
  json::object owner{
    {"apiVersion", frame.owner_kind->api_version()},
    {"kind", frame.owner_kind->name},
    {"metadata", {{"name", frame.owner_name}, {"uid", frame.owner_uid}}}};
  auto made = object_at(controlled_by(owner), "metadata");
  made["name"] = x.name;
  made["namespace"] = frame.namespace_name;
  made["uid"] = uid_of(frame, x);
  made["creationTimestamp"] = format_time(x.created_ms);
  if (!frame.labels.empty())
    made["labels"] = frame.labels;
  if (!frame.annotations.empty())
    made["annotations"] = frame.annotations;
  return made;
}

json::object spec_of(const pod_frame& frame, const pod_state& x) {
  auto made = frame.spec;
  auto given = objects_at(frame.spec, "containers");
  auto container = given.empty() ? json::object{} : *given.front();
  container["name"] = frame.container;
  container["image"] = frame.image;
  made["containers"].emplace_array().push_back(std::move(container));
  if (!x.lacks_room())
    made["nodeName"] = std::to_string(frame.node);
  return made;
}

json::object terminated(const pod_exit& x) {
  json::object made;
  made["terminated"] = {{"exitCode", x.code},
                        {"reason", x.reason},
                        {"startedAt", format_time(x.started_ms)},
                        {"finishedAt", format_time(x.ended_ms)}};
  return made;
}

json::object container_status(const pod_frame& frame, const pod_state& x) {
  json::object state;
  if (has_ended(x)) {
    state = terminated(x.last_exit.value_or(
      pod_exit{128, "StartError", x.created_ms, x.changed_ms}));
  } else if (x.phase != pod_phase::waiting) {
    state["running"].emplace_object()["startedAt"] = format_time(x.started_ms);
  } else {
    auto& waiting = state["waiting"].emplace_object();
    waiting["reason"] = x.reason.empty() ? "ContainerCreating" : x.reason;
    if (!x.message.empty())
      waiting["message"] = readable(x.message);
  }
  auto has_started = state.contains("running");
  return {{"name", frame.container},
          {"image", frame.image},
          {"imageID", x.pin.digest},
          {"ready", x.is_ready},
          {"started", has_started},
          {"restartCount", x.restarts},
          {"state", std::move(state)},
          {"lastState", x.last_exit && !has_ended(x) ? terminated(*x.last_exit)
                                                     : json::object{}}};
}

json::array conditions_of(const pod_frame& frame, const pod_state& x) {
  condition scheduled{"PodScheduled", condition_status::yes};
  if (x.lacks_room())
    scheduled = {scheduled.type, condition_status::no, x.reason, x.message};
  condition ready{"Ready", condition_status::yes};
  if (has_ended(x))
    ready = {ready.type, condition_status::no,
             x.phase == pod_phase::failed ? "PodFailed" : "PodCompleted"};
  else if (!x.is_ready)
    ready = {ready.type, condition_status::no, "ContainersNotReady",
             "containers with unready status: [" + frame.container + ']'
               + (x.message.empty() ? "" : ": " + x.message)};
  auto containers = ready;
  containers.type = "ContainersReady";
  auto made = write_conditions(
    {scheduled, {"Initialized", condition_status::yes}}, {}, x.created_ms);
  for (auto& one : write_conditions({containers, ready}, {},
                                    std::max(x.changed_ms, x.created_ms)))
    made.push_back(std::move(one));
  return made;
}

const char* phase_of(const pod_state& x) {
  if (has_ended(x))
    return x.phase == pod_phase::failed ? "Failed" : "Succeeded";
  // As in Kubernetes, a Pod stays Running while it waits for a restart.
  return x.phase == pod_phase::waiting && !x.last_exit ? "Pending" : "Running";
}

int64_t time_at(const json::object& x, std::string_view path) {
  return parse_rfc3339(string_at(x, path)).value_or(0);
}

} // namespace pod_parts

} // namespace

const resource_kind pod_kind{
  .group = "",
  .version = "v1",
  .name = "Pod",
  .plural = "pods",
  .about = "Shows one instance of a Service, Deployment, JobSink or "
           "ContainerSource. You can read it and its log, and delete it to "
           "restart it, but only eventd creates and changes it.",
  .short_names = pod_parts::short_names,
  .categories = pod_parts::categories,
  .since = feature::workloads,
  .is_derived = true,
  .fields = &pod_parts::whole,
  .columns = pod_parts::columns,
  .node_subresource = pod_by_node,
};

failure is_not_written(const resource_kind& kind) {
  if (kind.role == kind_role::subscription)
    return {
      ec::method_not_allowed,
      "a Replay cannot be written; start one with replay --through, or with a "
      "POST to /v1/namespaces/NAMESPACE/subscriptions/NAME/replays"};
  if (kind.name == "Revision")
    return {ec::method_not_allowed,
            "only eventd creates and changes Revisions; change the template of "
            "the Service, or give a Revision a tag in its traffic to keep it"};
  return {ec::method_not_allowed, "only eventd creates and changes "
                                    + std::string{kind.name}
                                    + "s; to run a program, create a "
                                      "Deployment or a Knative Service"};
}

json::object pod_document(const pod_frame& frame, const pod_state& x) {
  json::object status{{"phase", pod_parts::phase_of(x)},
                      {"conditions", pod_parts::conditions_of(frame, x)},
                      {"startTime", format_time(x.created_ms)}};
  status["containerStatuses"].emplace_array().push_back(
    pod_parts::container_status(frame, x));
  // Kubernetes has no place for these. It shows that a Pod stops by its
  // deletionTimestamp, but here that would remove the Pod at once.
  auto& own = status["eventd"].emplace_object();
  own["revision"] = x.revision;
  if (x.phase == pod_phase::stopping)
    own["stopping"] = true;
  if (x.trial != trial_state::passed)
    own["trial"] = x.trial == trial_state::failed ? "Failed" : "Pending";
  if (x.percent != 100)
    own["percent"] = x.percent;
  if (x.is_outdated)
    own["outdated"] = true;
  if (!x.pin.id.empty())
    own["imageId"] = x.pin.id;
  if (!x.reason.empty())
    own["reason"] = x.reason;
  if (!x.message.empty())
    own["message"] = readable(x.message);
  if (!x.warning.empty())
    own["warning"] = readable(x.warning);
  return {{"apiVersion", pod_kind.api_version()},
          {"kind", pod_kind.name},
          {"metadata", pod_parts::metadata_of(frame, x)},
          {"spec", pod_parts::spec_of(frame, x)},
          {"status", std::move(status)}};
}

const json::object& container_status_of(const json::object& pod) {
  static const json::object none;
  auto all = objects_at(pod, "status.containerStatuses");
  return all.empty() ? none : *all.front();
}

pod_state state_of_pod(const json::object& pod) {
  using pod_parts::time_at;
  const auto& container = container_status_of(pod);
  auto phase = string_at(pod, "status.phase");
  pod_state x;
  x.name = string_at(pod, "metadata.name");
  x.revision = number_at(pod, "status.eventd.revision");
  x.phase = phase == "Succeeded"                        ? pod_phase::succeeded
            : phase == "Failed"                         ? pod_phase::failed
            : is_true_at(pod, "status.eventd.stopping") ? pod_phase::stopping
            : find_path(container, "state.running")     ? pod_phase::running
                                                        : pod_phase::waiting;
  x.is_ready = is_true_at(container, "ready");
  x.restarts = static_cast<uint32_t>(number_at(container, "restartCount"));
  x.created_ms = time_at(pod, "metadata.creationTimestamp");
  x.started_ms = time_at(container, "state.running.startedAt");
  x.changed_ms
    = time_at(ready_in(object_at(pod, "status")), "lastTransitionTime");
  x.reason = string_at(pod, "status.eventd.reason");
  x.message = string_at(pod, "status.eventd.message");
  x.warning = string_at(pod, "status.eventd.warning");
  if (auto word = string_at(pod, "status.eventd.trial"); !word.empty())
    x.trial = word == "Failed" ? trial_state::failed : trial_state::pending;
  if (find_path(pod, "status.eventd.percent"))
    x.percent = static_cast<uint32_t>(number_at(pod, "status.eventd.percent"));
  x.is_outdated = is_true_at(pod, "status.eventd.outdated");
  x.pin = {std::string{string_at(pod, "status.eventd.imageId")},
           std::string{string_at(container, "imageID")}};
  const auto& end
    = object_at(container, pod_parts::has_ended(x) ? "state.terminated"
                                                   : "lastState.terminated");
  if (!end.empty())
    x.last_exit = {static_cast<int32_t>(number_at(end, "exitCode")),
                   std::string{string_at(end, "reason")},
                   time_at(end, "startedAt"), time_at(end, "finishedAt")};
  return x;
}

std::string workload_of(const json::object& pod) {
  const auto& owner = controller_of(pod);
  const auto* kind = kind_of_manifest(string_at(owner, "apiVersion"),
                                      string_at(owner, "kind"));
  return kind && kind->read_workload
           ? kind->key(string_at(pod, "metadata.namespace"),
                       string_at(owner, "name"))
           : std::string{};
}

} // namespace eventd::actors
