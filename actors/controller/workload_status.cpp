// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/workload_status.hpp"

#include "actors/delivery/channel_target.hpp"
#include "actors/kind/service_address.hpp"
#include "actors/kind/workloads/workloads.hpp"

namespace eventd::actors {

namespace {

/// What the Pods of a workload add up to. Those that are stopping do not count.
struct pod_summary {
  uint32_t all = 0;
  uint32_t ready = 0;
  uint32_t updated = 0; ///< Of the present revision, as the rest.
  uint32_t updated_ready = 0;
  const pod_state* failing = nullptr;
  const pod_state* late = nullptr; ///< Its port is not open yet.
};

pod_summary summary_of(const workload_facts& facts) {
  pod_summary made;
  for (const auto& x : facts.pods) {
    if (x.phase != pod_phase::waiting && x.phase != pod_phase::running)
      continue;
    ++made.all;
    made.ready += x.is_ready ? 1 : 0;
    if (x.revision != revision_of(facts.document))
      continue;
    ++made.updated;
    if (x.is_ready)
      ++made.updated_ready;
    else if (x.reason == "Unhealthy")
      made.late = &x;
    else if (!x.reason.empty() && x.reason != "ContainerCreating")
      made.failing = &x;
  }
  return made;
}

condition failure_of_pod(const char* type, const pod_state& x) {
  return {type, condition_status::no, x.reason,
          "Pod " + x.name + ": " + x.message};
}

/// Returns `status.eventd`, and notes there if the template has proved itself.
json::object notes_after(const workload_facts& facts,
                         const result<workload_spec>& spec,
                         const pod_summary& pods) {
  auto made = template_notes(facts.document);
  if (!spec) {
    made["notStarted"] = spec.error().detail;
  } else if (pods.updated_ready > 0
             || (!spec->scale.proves && spec->scale.min == 0)) {
    made["readyRevision"] = revision_of(facts.document);
    made.erase("readyTemplate");
  }
  return made;
}

condition configurations_ready(const result<workload_spec>& spec,
                               const pod_summary& pods, bool was_ready) {
  constexpr auto type = "ConfigurationsReady";
  if (!spec)
    return {type, condition_status::no, spec.error().reason,
            "eventd does not start it: " + spec.error().detail};
  if (pods.failing && pods.updated_ready == 0)
    return failure_of_pod(type, *pods.failing);
  if (was_ready)
    return {type, condition_status::yes};
  return {type, condition_status::unknown, "Deploying",
          pods.late ? failure_of_pod(type, *pods.late).message
                    : "its first Pod is not ready yet"};
}

condition progressing(const result<workload_spec>& spec,
                      const pod_summary& pods) {
  constexpr auto type = "Progressing";
  if (!spec)
    return {type, condition_status::no, spec.error().reason,
            "eventd does not start it: " + spec.error().detail};
  if (pods.failing)
    return failure_of_pod(type, *pods.failing);
  if (pods.all == spec->scale.min && pods.updated_ready == pods.all)
    return {type, condition_status::yes, "NewReplicaSetAvailable",
            "all its Pods are up to date and ready"};
  return {type, condition_status::yes, "ReplicaSetUpdated",
          pods.late ? failure_of_pod(type, *pods.late).message
                    : "its Pods are being started or replaced"};
}

} // namespace

std::string cluster_host_of(const json::object& service) {
  auto host = std::string{string_at(service, "metadata.name")} + '.'
              + std::string{string_at(service, "metadata.namespace")} + ".svc";
  // The whole host of a Service named "a-channel" is that of the channel "a".
  auto whole = host + ".cluster.local";
  return channel_of_host(whole) ? host : whole;
}

result<workload_spec> running_spec(const resource_kind& kind,
                                   const workload_facts& facts) {
  auto made = startable(kind, facts.document, facts.allowed, facts.services);
  if (auto old = made ? std::nullopt : with_ready_template(facts.document))
    if (auto spec = startable(kind, *old, facts.allowed, facts.services))
      return spec;
  return made;
}

json::object knative_service_status(const status_frame& in,
                                    const workload_facts& facts) {
  const auto& document = facts.document;
  condition routes{"RoutesReady", condition_status::yes};
  if (auto url = own_url(document, facts.services); !url.empty()) {
    // The notes stay, for the day when its address is taken away.
    auto made = status_of(in, {{routes}, {{"url", url}}}, resolution{url});
    if (auto own = template_notes(document); !own.empty())
      made["eventd"] = std::move(own);
    return made;
  }
  auto spec = startable(in.kind, document, facts.allowed, facts.services);
  auto pods = summary_of(facts);
  auto own = notes_after(facts, spec, pods);
  auto revision = revision_of(document);
  auto ready = number_at(own, "readyRevision");
  auto configured = configurations_ready(spec, pods, ready == revision);
  standing made;
  if (!spec && ready == 0) {
    // `Ready` takes the reason of the first. Where the operator lets nothing
    // run, that is the reason of earlier releases.
    auto why = unknown_address(document, spec.error().detail);
    if (facts.allowed.runs_images || !facts.allowed.program_dirs.empty())
      why.reason = spec.error().reason;
    made.conditions = {
      {routes.type, condition_status::no, why.reason, why.message}, configured};
    made.status["eventd"] = std::move(own);
    return status_of(in, std::move(made), {});
  }
  auto host = cluster_host_of(document);
  own["host"] = host;
  made.status["url"]
    = "http://" + host.substr(0, host.rfind("svc")) + facts.allowed.domain;
  made.status["latestCreatedRevisionName"] = revision_name_of(document);
  if (ready == 0) {
    routes = {routes.type, condition_status::unknown, "RevisionMissing",
              "no revision has been ready yet"};
  } else {
    auto old = ready == revision ? std::nullopt : with_ready_template(document);
    std::string name{string_at(in.old_status, "latestReadyRevisionName")};
    if (old || ready == revision)
      name = revision_name_of(old ? *old : document);
    made.status["latestReadyRevisionName"] = name;
    made.status["traffic"].emplace_array().push_back(json::object{
      {"revisionName", name}, {"latestRevision", true}, {"percent", 100}});
  }
  made.conditions = {configured, routes};
  made.status["eventd"] = std::move(own);
  return status_of(in, std::move(made), resolution{"http://" + host});
}

json::object deployment_status(const status_frame& in,
                               const workload_facts& facts) {
  auto spec = startable(in.kind, facts.document, facts.allowed, facts.services);
  auto running = spec ? spec : running_spec(in.kind, facts);
  auto pods = summary_of(facts);
  auto wanted = running ? running->scale.min : 0;
  condition available{"Available", condition_status::yes,
                      "MinimumReplicasAvailable",
                      "Deployment has minimum availability."};
  // Kubernetes' default of maxUnavailable is a quarter.
  if (!running || pods.ready < wanted - wanted / 4)
    available
      = {available.type, condition_status::no, "MinimumReplicasUnavailable",
         "Deployment does not have minimum availability."};
  json::object made{
    {"observedGeneration", in.generation},
    {"conditions", write_conditions({available, progressing(spec, pods)},
                                    in.old_status, in.now_ms)},
    {"eventd", notes_after(facts, spec, pods)}};
  const std::pair<const char*, uint32_t> counts[]{
    {"replicas", pods.all},
    {"updatedReplicas", pods.updated},
    {"readyReplicas", pods.ready},
    {"availableReplicas", pods.ready},
    {"unavailableReplicas", wanted - std::min(wanted, pods.ready)}};
  for (const auto& [name, count] : counts)
    if (count > 0) // Kubernetes leaves out the others, too.
      made[name] = count;
  return made;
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
  if (!is_new || x.reason.empty() || x.reason == "ContainerCreating")
    return {};
  if (x.reason == "ImagePullBackOff")
    return incident{true, "BackOff",
                    "Back-off pulling image \""
                      + std::string{string_at(container, "image")} + '"' + end};
  if (x.reason == "Unschedulable")
    return incident{true, "FailedScheduling", x.message};
  if (x.reason == "Unhealthy" || x.reason == "ProgressDeadlineExceeded")
    return incident{true, "Unhealthy", "Readiness probe failed" + end};
  return incident{true, "Failed", "Error: " + x.reason + end};
}

} // namespace eventd::actors
