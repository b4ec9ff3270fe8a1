// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/derived_objects.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/extensions/rollout/templates.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

class object_deriver {
public:
  object_deriver(const workload_facts& facts, int64_t now_ms)
    : facts_(facts), past_(facts.past), owner_(past_.document),
      name_(string_at(owner_, "metadata.name")), now_ms_(now_ms) {}

  void add_replica_set(const revision& x) {
    auto old = stored(replica_set_kind, x.name);
    auto hash = template_hash_of(past_.document_of(x));
    auto pod = object_at(x.members, "template");
    auto& meta = ensure_object(pod["metadata"]);
    ensure_object(meta["labels"])[template_hash_label] = hash;
    if (x.author != template_author::allowed)
      ensure_object(meta["annotations"])[unapproved_key] = "true";
    auto selector = object_at(owner_, "spec.selector");
    ensure_object(selector["matchLabels"])[template_hash_label] = hash;
    // `kubectl rollout history` finds the cause of a change among these.
    auto is_present = &x == &past_.present();
    auto notes = object_at(is_present ? owner_ : old, "metadata.annotations");
    notes.erase("kubectl.kubernetes.io/last-applied-configuration");
    notes[revision_annotation] = std::to_string(x.serial);
    auto pods = summary_of(x, facts_.pods);
    auto& out = begin(replica_set_kind, x.name, old, object_at(meta, "labels"),
                      std::move(notes));
    out["spec"] = {
      {"replicas", is_present ? number_at(owner_, "spec.replicas") : pods.all},
      {"selector", std::move(selector)},
      {"template", std::move(pod)}};
    out["status"]
      = {{"observedGeneration", 1},          {"replicas", pods.all},
         {"fullyLabeledReplicas", pods.all}, {"readyReplicas", pods.ready},
         {"availableReplicas", pods.ready},  {"eventd", kept_template(x)}};
  }

  void add_revision(const revision& x) {
    auto given = template_of(x);
    // Templates may share a name. The object must keep one that has traffic.
    auto other = made.find(key_of(revision_kind, x.name));
    if (given.empty() || (past_.runs_elsewhere() && !x.is_stored)
        || (other != made.end() && is_routed(revision_of(other->second))))
      return;
    auto labels = texts_in(object_at(given, "metadata.labels"));
    labels["serving.knative.dev/service"] = name_;
    labels["serving.knative.dev/configuration"] = name_;
    labels["serving.knative.dev/configurationGeneration"]
      = std::to_string(x.number);
    const auto* unrouted
      = !x.is_ready() && past_.is_in_use(x) ? "pending" : "reserve";
    labels["serving.knative.dev/routingState"]
      = is_routed(x.number) ? "active" : unrouted;
    // `kn revision list` crashes if one with traffic has no annotation.
    auto notes = texts_in(object_at(given, "metadata.annotations"));
    if (past_.is_in_use(x))
      notes["serving.knative.dev/routes"] = name_;
    auto old = stored(revision_kind, x.name);
    auto& out
      = begin(revision_kind, x.name, old, std::move(labels), std::move(notes));
    out["spec"] = object_at(given, "spec");
    out["status"] = revision_status(x, old);
  }

  void add_route_and_configuration() {
    auto whole = knative_service_status(frame(past_.kind, owner_), facts_);
    auto labels = object_at(owner_, "metadata.labels");
    labels["serving.knative.dev/service"] = name_;
    auto add = [&](const resource_kind& kind, const condition& ready,
                   std::initializer_list<const char*> members) -> auto& {
      computed_status shown{{ready}, {}};
      for (const auto* key : members)
        if (const auto* x = whole.if_contains(key))
          shown.status[key] = *x;
      auto old = stored(kind, name_);
      auto& out = begin(kind, name_, old, labels, {});
      out["status"] = status_of(frame(kind, old), std::move(shown), {});
      auto generation = number_at(owner_, "metadata.generation");
      out["metadata"].get_object()["generation"] = generation;
      out["status"].get_object()["observedGeneration"] = generation;
      return out["spec"].emplace_object();
    };
    add(configuration_kind,
        condition_of(facts_, past_.present(), "LatestRevisionReady"),
        {"latestCreatedRevisionName", "latestReadyRevisionName"})["template"]
      = template_of(past_.present());
    auto assigned = routes_ready(facts_);
    assigned.type = "AllTrafficAssigned";
    add(route_kind, assigned, {"url", "address", "traffic"})["traffic"]
      = route_targets();
  }

  std::map<std::string, json::object> made;

private:
  static json::object kept_template(const revision& x) {
    return {{"revision", x.number}, {"template", json::serialize(x.members)}};
  }

  /// The template of a Service may have anything in its labels.
  static json::object texts_in(const json::object& all) {
    json::object texts;
    for (const auto& x : all)
      if (x.value().is_string())
        texts.insert(x);
    return texts;
  }

  /// Returns it in today's form, with Knative's defaults.
  json::object template_of(const revision& x) const {
    auto then = past_.document_of(x);
    auto given = object_at(then, template_path_of(then));
    if (given.empty())
      return given;
    auto& spec = ensure_object(given["spec"]);
    if (objects_at(spec, "containers").empty()) {
      auto container = object_at(spec, "container");
      spec.erase("container");
      spec["containers"].emplace_array().push_back(std::move(container));
    }
    auto& first = ensure_object(spec["containers"].get_array()[0]);
    if (string_at(first, "name").empty())
      first["name"] = "user-container";
    spec.emplace("containerConcurrency", 0);
    spec.emplace("timeoutSeconds", workload_spec{}.timeout_ms / 1'000);
    return given;
  }

  json::object revision_status(const revision& x,
                               const json::object& old) const {
    auto pods = summary_of(x, facts_.pods);
    condition active{"Active", condition_status::yes, "", "", true};
    if (pods.all == 0)
      active = {active.type, condition_status::no, "NoTraffic",
                "it has no requests, and so no Pod", true};
    auto given = template_of(x);
    json::object container{
      {"name", string_at(*objects_at(given, "spec.containers")[0], "name")}};
    if (!x.pin.digest.empty())
      container["imageDigest"] = x.pin.digest;
    computed_status shown{{active, condition_of(facts_, x, "ContainerHealthy")},
                          {{"actualReplicas", pods.ready},
                           {"desiredReplicas", pods.all},
                           {"eventd", kept_template(x)}}};
    shown.status["containerStatuses"].emplace_array().push_back(container);
    return status_of(frame(revision_kind, old), std::move(shown), {});
  }

  json::array route_targets() const {
    json::array all;
    for (const auto& x : targets_of(owner_)) {
      auto is_latest = x.revision.empty();
      json::object shown{{"latestRevision", is_latest}, {"percent", x.percent}};
      shown[is_latest ? "configurationName" : "revisionName"]
        = is_latest ? name_ : x.revision;
      if (!x.tag.empty())
        shown["tag"] = x.tag;
      all.push_back(std::move(shown));
    }
    return all;
  }

  bool is_routed(uint64_t number) const {
    return std::ranges::count(past_.traffic, number, &traffic_share::revision)
           > 0;
  }

  status_frame frame(const resource_kind& kind, const json::object& old) const {
    return {kind, object_at(old, "status"), 1, now_ms_};
  }

  std::string key_of(const resource_kind& kind, const std::string& name) const {
    return kind.key(string_at(owner_, "metadata.namespace"), name);
  }

  json::object stored(const resource_kind& kind,
                      const std::string& name) const {
    const auto* row = past_.in.table.find_live(key_of(kind, name));
    auto found = parse_document(row ? row->object->document() : "{}");
    return found ? std::move(*found) : json::object{};
  }

  json::object& begin(const resource_kind& kind, const std::string& name,
                      const json::object& old, json::object labels,
                      json::object annotations) {
    auto meta = object_at(controlled_by(owner_), "metadata");
    meta["name"] = name;
    meta["namespace"] = string_at(owner_, "metadata.namespace");
    meta["generation"] = 1;
    meta["creationTimestamp"] = format_time(now_ms_);
    for (const auto* key : {"uid", "creationTimestamp"})
      if (const auto* x = object_at(old, "metadata").if_contains(key))
        meta[key] = *x;
    meta["labels"] = std::move(labels);
    if (!annotations.empty())
      meta["annotations"] = std::move(annotations);
    return made[key_of(kind, name)] = {{"apiVersion", kind.api_version()},
                                       {"kind", kind.name},
                                       {"metadata", std::move(meta)}};
  }

  const workload_facts& facts_;
  const history& past_;
  const json::object& owner_;
  const std::string name_;
  const int64_t now_ms_;
};

} // namespace

std::map<std::string, json::object> derived_objects(const workload_facts& facts,
                                                    int64_t now_ms) {
  object_deriver deriver{facts, now_ms};
  auto is_service = &facts.past.kind == &knative_service_kind;
  for (const auto& x : facts.past.all)
    if (is_service)
      deriver.add_revision(x);
    else if (facts.past.is_shown(x))
      deriver.add_replica_set(x);
  if (is_service && !facts.past.runs_elsewhere() && !deriver.made.empty())
    deriver.add_route_and_configuration();
  return std::move(deriver.made);
}

} // namespace eventd::actors
