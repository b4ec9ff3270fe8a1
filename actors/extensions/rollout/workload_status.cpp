// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/workload_status.hpp"

#include <algorithm>

#include "actors/kind/service_address.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "actors/objects/registry/channel_target.hpp"

namespace eventd::actors {

namespace {

std::string words_of_pod(const pod_state& x) {
  return "Pod " + x.name + ": " + x.message;
}

/// Returns an empty text unless a Service has a host that the workload needs.
std::string taken_host(const history& past) {
  for (const auto& x : rivals_for_hosts(past.document))
    if (past.in.table.find_live(x))
      return "its host " + cluster_host_of(past.document, x.name)
             + " is that of the Service " + x.name + "; rename one of them";
  return {};
}

std::string public_url_of(const history& past, const std::string& tag) {
  auto label = tag + (tag.empty() ? "" : "-")
               + std::string{string_at(past.document, "metadata.name")};
  if (is_cluster_local(past.document))
    return "http://" + cluster_host_of(past.document, label);
  return "http://" + label + '.'
         + std::string{string_at(past.document, "metadata.namespace")} + '.'
         + past.in.allowed.domain;
}

json::array shown_traffic(const history& past) {
  json::array made;
  for (const auto& x : past.traffic) {
    json::object shown{{"revisionName", past.find(x.revision)->name},
                       {"latestRevision", x.is_latest},
                       {"percent", x.percent}};
    if (!x.tag.empty())
      shown.insert({{"tag", x.tag}, {"url", public_url_of(past, x.tag)}});
    made.push_back(std::move(shown));
  }
  return made;
}

/// A sender does not know which revision gets its event.
int64_t longest_timeout_ms(const history& past) {
  int64_t most = 0;
  for (const auto& x : past.all)
    if (past.is_in_use(x))
      if (auto spec = past.startable(x))
        most = std::max(most, spec->timeout_ms);
  return most;
}

/// Says why a revision has failed, and what eventd does about it.
std::string words_of_failure(const history& past, const revision& x,
                             const workload_spec& spec, bool is_on_trial) {
  auto made = x.message;
  if (x.is_withdrawn() && percent_of(past.traffic, x.number) == 0)
    made += "; eventd has rolled back to the previous revision";
  if (auto ms = trial_ms_of(past, x, spec); is_on_trial && ms > 0)
    made += "; its new process must stay ready for at least "
            + std::to_string(ms / 1'000) + " s";
  return made;
}

condition progressing(const workload_facts& facts, uint32_t wanted,
                      uint32_t all, int64_t now_ms) {
  constexpr auto type = "Progressing";
  const auto& present = facts.past.present();
  auto pods = summary_of(present, facts.pods);
  if (auto own = condition_of(facts, present, type);
      own.status == condition_status::no) {
    // `kubectl rollout status` gives up only for this reason.
    auto spec = facts.past.startable(present);
    for (const auto& x : facts.pods)
      if (spec && !present.is_ready() && x.revision == present.number
          && now_ms > x.created_ms + spec->progress_deadline_ms)
        own.reason = "ProgressDeadlineExceeded";
    return own;
  }
  if (pods.failing)
    return {type, condition_status::no, pods.failing->reason,
            words_of_pod(*pods.failing)};
  if (!facts.problem.empty())
    return {type, condition_status::no, "ReplicaSetCreateError", facts.problem};
  if (all == wanted && pods.ready == all)
    return {type, condition_status::yes, "NewReplicaSetAvailable",
            "all its Pods are up to date and ready"};
  return {type, condition_status::yes, "ReplicaSetUpdated",
          pods.late ? words_of_pod(*pods.late)
                    : "its Pods are being started or replaced"};
}

/// Says which revision still lacks the Pods for its share, if any.
condition traffic_moved(const workload_facts& facts, const char* type) {
  const auto& past = facts.past;
  auto move = move_with(past, past.latest_ready());
  auto is_in_effect = move && move->to == past.traffic;
  for (const auto& x : past.all) {
    auto pods = summary_of(x, facts.pods);
    if (!move || pods.percent >= percent_of(move->to, x.number))
      continue;
    auto words = "Revision " + x.name + " has " + std::to_string(pods.ready)
                 + " of " + std::to_string(pods.all)
                 + " Pods ready, so the previous Pods still serve"
                 + (pods.failing ? "; " + words_of_pod(*pods.failing) : "");
    if (pods.has_failed && pods.failing)
      return {type, condition_status::no, pods.failing->reason, words};
    if (is_in_effect)
      return {type, condition_status::unknown, "TrafficNotMigrated", words};
  }
  if (is_in_effect)
    return {type, condition_status::yes};
  return {type, condition_status::unknown, "TrafficNotMigrated",
          "the traffic moves once each revision that gets more of it has a "
          "ready Pod, or as many as its min-scale"};
}

} // namespace

bool is_cluster_local(const json::object& object) {
  const auto& labels = object_at(object, "metadata.labels");
  for (const auto* key :
       {"networking.knative.dev/visibility", "serving.knative.dev/visibility"})
    if (const auto* value = labels.if_contains(key);
        value && *value == "cluster-local")
      return true;
  return false;
}

std::string cluster_host_of(const json::object& object,
                            std::string_view label) {
  auto host
    = std::string{label.empty() ? string_at(object, "metadata.name") : label}
      + '.' + std::string{string_at(object, "metadata.namespace")} + ".svc";
  // The whole host of a Service named "a-channel" is that of the channel "a".
  auto whole = host + ".cluster.local";
  return channel_of_host(whole) ? host : whole;
}

result<workload_spec> running_spec(const history& past) {
  auto made = past.startable(past.present());
  if (const auto* old = made ? nullptr : past.latest_ready())
    if (auto spec = past.startable(*old))
      return spec;
  return made;
}

json::object notes_with_refusal(const history& past) {
  auto made = past.notes();
  if (auto spec = past.startable(past.present()); !spec)
    made["notStarted"] = spec.error().detail;
  return made;
}

condition condition_of(const workload_facts& facts, const revision& x,
                       const char* type) {
  auto spec = facts.past.startable(x);
  if (!spec)
    return {type, condition_status::no, spec.error().reason,
            "eventd does not start it: " + spec.error().detail};
  auto pods = summary_of(x, facts.pods);
  // On a full node, one Pod is enough to prove a revision.
  if (pods.failing && pods.ready == 0
      && (!pods.failing->lacks_room() || pods.without_room == pods.all))
    return {type, condition_status::no, pods.failing->reason,
            words_of_pod(*pods.failing)};
  if (x.is_ready() && pods.has_failed && pods.passed == 0)
    return {type, condition_status::unknown, "Recovering",
            "its Pod has failed, and the new process has not run for long yet"};
  // The others serve, for example with the old value of a Secret.
  if (x.is_ready() && pods.failing)
    return {type, condition_status::yes, pods.failing->reason,
            words_of_pod(*pods.failing)};
  if (x.is_ready() && pods.outdated > 0)
    return {type, condition_status::yes, "ReplacingPods",
            "Pods that still have an old Secret, ConfigMap or sink: "
              + std::to_string(pods.outdated)};
  if (x.is_ready())
    return {type, condition_status::yes};
  if (!x.reason.empty())
    return {
      type, condition_status::no, x.reason,
      words_of_failure(facts.past, x, *spec, pods.all > 0 && !pods.failing)};
  if (!facts.past.is_in_use(x))
    return {type, condition_status::unknown, "Superseded",
            "the template was changed before it was ready"};
  if (pods.passed > 0 && awaits_upgrade(facts.past, x))
    return {type, condition_status::unknown, "NodeTooOld",
            "the traffic names another revision, so all nodes must be upgraded "
            "first"};
  return {type, condition_status::unknown, "Deploying",
          pods.late ? words_of_pod(*pods.late)
                    : "its first Pod is not ready yet"};
}

condition routes_ready(const workload_facts& facts) {
  constexpr auto type = "RoutesReady";
  const auto& past = facts.past;
  for (const auto& target : targets_of(past.document)) {
    const auto& name = target.revision;
    const auto* x = name.empty() ? past.latest_ready() : past.find(name);
    if (!x && !name.empty())
      return {type, condition_status::no, "RevisionMissing",
              "the traffic names the Revision '" + name.substr(0, 80)
                + "', which this Service does not have"};
    if (x && (target.percent > 0 || !target.tag.empty()))
      if (auto own = condition_of(facts, *x, type);
          own.status == condition_status::no)
        return {type, own.status, own.reason,
                "Revision " + x->name + ": " + own.message};
  }
  if (auto why = taken_host(past); !why.empty())
    return {type, condition_status::no, "HostTaken", why};
  if (!past.latest_ready())
    return {type, condition_status::unknown, "RevisionMissing",
            "no revision has been ready yet"};
  return traffic_moved(facts, type);
}

json::object knative_service_status(const status_frame& in,
                                    const workload_facts& facts) {
  const auto& past = facts.past;
  if (auto url = own_url(past.document, past.in.services); !url.empty()) {
    condition routes{"RoutesReady", condition_status::yes};
    auto made = status_of(in, {{routes}, {{"url", url}}}, resolution{url});
    // The notes stay, for the day when its address is taken away.
    if (in.old_status.contains("eventd"))
      made["eventd"] = past.notes();
    return made;
  }
  auto own = notes_with_refusal(past);
  auto configured = condition_of(facts, past.present(), "ConfigurationsReady");
  if (!facts.problem.empty() && configured.status != condition_status::no)
    configured = {configured.type, condition_status::unknown, "NotStored",
                  "its Revisions, Route or Configuration cannot be stored: "
                    + facts.problem};
  const auto* ready = past.latest_ready();
  computed_status made;
  if (auto refusal = string_at(own, "notStarted"); !refusal.empty() && !ready) {
    // `Ready` takes the reason of the first. Where the operator lets nothing
    // run, that is the reason of earlier releases.
    auto why = unknown_address(past.document, refusal);
    if (past.in.allowed.runs_images || !past.in.allowed.program_dirs.empty())
      why.reason = configured.reason;
    made.conditions
      = {{"RoutesReady", condition_status::no, why.reason, why.message},
         configured};
    made.status["eventd"] = std::move(own);
    return status_of(in, std::move(made), {});
  }
  auto host = cluster_host_of(past.document);
  own["host"] = host;
  own["timeoutMs"] = longest_timeout_ms(past);
  made.status["url"] = public_url_of(past, "");
  made.status["latestCreatedRevisionName"] = past.present().name;
  if (ready)
    made.status["latestReadyRevisionName"] = ready->name;
  if (!past.traffic.empty())
    made.status["traffic"] = shown_traffic(past);
  made.conditions = {configured, routes_ready(facts)};
  made.status["eventd"] = std::move(own);
  return status_of(in, std::move(made), resolution{"http://" + host});
}

json::object deployment_status(const status_frame& in,
                               const workload_facts& facts) {
  const auto& past = facts.past;
  auto running = running_spec(past);
  auto wanted = running ? running->scale.min : 0;
  auto updated = summary_of(past.present(), facts.pods);
  auto all = updated.all;
  auto ready = updated.ready;
  for (const auto& x : facts.pods)
    if (x.revision != past.present().number && x.phase != pod_phase::stopping) {
      ++all;
      ready += x.is_ready ? 1 : 0;
    }
  condition available{"Available", condition_status::yes,
                      "MinimumReplicasAvailable",
                      "Deployment has minimum availability."};
  // Kubernetes' default of maxUnavailable is a quarter.
  if (!running || ready < wanted - wanted / 4)
    available
      = {available.type, condition_status::no, "MinimumReplicasUnavailable",
         "Deployment does not have minimum availability."};
  json::object made{
    {"observedGeneration", in.generation},
    {"conditions",
     write_conditions({available, progressing(facts, wanted, all, in.now_ms)},
                      in.old_status, in.now_ms)},
    {"eventd", notes_with_refusal(past)}};
  const std::pair<const char*, uint32_t> counts[]{
    {"replicas", all},
    {"updatedReplicas", updated.all},
    {"readyReplicas", ready},
    {"availableReplicas", ready},
    {"unavailableReplicas", wanted - std::min(wanted, ready)}};
  for (const auto& [name, count] : counts)
    if (count > 0) // Kubernetes leaves out the others, too.
      made[name] = count;
  return made;
}

json::object transform_status(const status_frame& in,
                              const workload_facts& facts,
                              const std::optional<resolution>& sink) {
  const auto& past = facts.past;
  auto own = notes_with_refusal(past);
  computed_status made{
    {condition_of(facts, past.present(), "TransformationReady")}, {}};
  if (sink)
    made.conditions.push_back(
      {"SinkProvided",
       sink->ok() ? condition_status::yes : condition_status::no, sink->reason,
       sink->message});
  if (sink && sink->ok())
    own["sink"] = made.status["sinkUri"] = sink->uri;
  std::optional<resolution> address;
  if (auto why = taken_host(past); !why.empty()) {
    own["notStarted"] = why;
    made.conditions.push_back(
      {"Addressable", condition_status::no, "HostTaken", why});
  } else if (running_spec(past)) {
    auto host
      = cluster_host_of(past.document, host_labels_of(past.document).front());
    own["host"] = host;
    address = {"http://" + host};
  }
  made.status["eventd"] = std::move(own);
  return status_of(in, std::move(made), address);
}

} // namespace eventd::actors
