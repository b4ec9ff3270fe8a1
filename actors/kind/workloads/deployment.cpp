// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/annotations.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/label_selector.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/workloads/pod_shapes.hpp"
#include "actors/kind/workloads/pod_template.hpp"
#include "actors/kind/workloads/revision.hpp"
#include "actors/kind/workloads/workloads.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace deployment_parts {

using pod_shapes::no_effect;

constexpr uint64_t history_default = 10; ///< As in Kubernetes.
constexpr uint64_t history_max = 20; ///< Each change of a Pod reads them all.

constexpr object_schema strategy({
  {"type", &schemas::text,
   "Has no effect: eventd always starts the new Pods before it stops the old "
   "ones.",
   1},
  {"rollingUpdate", &schemas::open_object, no_effect},
});

constexpr object_schema spec({
  {"replicas", &pod_shapes::count,
   "How many Pods run. The default is 1, and more than 64 counts as 64.", 1},
  {"selector", &shapes::label_selector,
   "Finds the Pods. It must match the labels of the template, and cannot be "
   "changed.",
   2, true},
  {"template", &pod_shapes::pod_template, "What each Pod runs.", 3, true},
  {"progressDeadlineSeconds", &schemas::integer,
   "A new Pod counts as failed if its port is not open after this many "
   "seconds. The default is 120.",
   9},
  {"strategy", &strategy, "How Kubernetes would replace the Pods.", 4},
  {"minReadySeconds", &schemas::integer,
   "How long the first Pod of a changed template must stay ready before it "
   "replaces others. At least 2.",
   5},
  {"revisionHistoryLimit", &pod_shapes::count,
   "How many old ReplicaSets are kept. The default is 10, and more than 20 "
   "counts as 20.",
   6},
  {"paused", &schemas::boolean, no_effect, 7},
});

constexpr object_schema one_condition({
  shapes::condition.fields[0],
  shapes::condition.fields[1],
  shapes::condition.fields[3],
  shapes::condition.fields[4],
  shapes::condition.fields[5],
  {"lastUpdateTime", &schemas::time, "When the condition last changed."},
});
constexpr schema conditions = pod_shapes::list_by("type", one_condition);
constexpr object_schema status({
  {"conditions", &conditions,
   "Whether the Deployment is available, and if not, why."},
  shapes::applied_generation,
  {"replicas", &schemas::integer, "How many Pods it has."},
  {"updatedReplicas", &schemas::integer, "How many have the newest template."},
  {"readyReplicas", &schemas::integer, "How many are ready."},
  {"availableReplicas", &schemas::integer, "The same as readyReplicas."},
  {"unavailableReplicas", &schemas::integer,
   "How many are missing, or not ready."},
  {"eventd", &schemas::open_object, "eventd's notes about the template."},
});
constexpr object_schema whole({
  {"spec", &spec, "Which container runs, and how many replicas.", 2},
  shapes::status(status, 3),
});

uint64_t replicas_of(const json::object& document) {
  const auto* given = find_path(document, "spec.replicas");
  return given && !given->is_null() ? number_at(document, "spec.replicas") : 1;
}

std::string count_of(const json::object& document, std::string_view key) {
  return std::to_string(number_at(object_at(document, "status"), key));
}

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Ready", "status.readyReplicas", "Ready Pods, and how many there should be.",
   false, false,
   [](const json::object& x) {
     return count_of(x, "readyReplicas") + '/' + std::to_string(replicas_of(x));
   }},
  {"Up-to-date", "status.updatedReplicas", "Pods with the newest template.",
   false, false,
   [](const json::object& x) { return count_of(x, "updatedReplicas"); }},
  {"Available", "status.availableReplicas", "Pods that are ready.", false,
   false,
   [](const json::object& x) { return count_of(x, "availableReplicas"); }},
  age_column,
  {"Containers", "spec.template.spec.containers[*].name",
   "Name of the container.", true},
  {"Images", "spec.template.spec.containers[*].image", "Its image.", true},
  {"Selector", "spec.selector", "Finds the Pods.", true, false,
   [](const json::object& x) {
     std::optional<failure> problem;
     return read_label_selector({object_at(x, "spec.selector"), "", problem});
   }},
});
constexpr auto short_names = std::to_array<std::string_view>({"deploy"});
constexpr auto categories = std::to_array<std::string_view>({"all"});

} // namespace deployment_parts

/// kubectl and Helm rely on these defaults.
void complete_deployment(json::object& given) {
  auto* spec = given.emplace("spec", json::object{}).first->value().if_object();
  if (!spec)
    return;
  if (auto& replicas = (*spec)["replicas"]; replicas.is_null())
    replicas = 1;
  if (auto& strategy = (*spec)["strategy"]; strategy.is_null())
    strategy.emplace_object();
  auto* strategy = (*spec)["strategy"].if_object();
  if (!strategy
      || strategy->emplace("type", "RollingUpdate").first->value()
           != "RollingUpdate")
    return;
  if (auto* steps = strategy->emplace("rollingUpdate", json::object{})
                      .first->value()
                      .if_object())
    steps->insert({{"maxSurge", "25%"}, {"maxUnavailable", "25%"}});
}

result<void> admit_deployment(const json::object& given,
                              const json::object* current) {
  std::optional<failure> problem;
  annotation_reader{object_at(given, "metadata.annotations"), problem}.done();
  auto spec = strict_reader{given, "", problem}.object("spec");
  for (const auto* key : {"replicas", "progressDeadlineSeconds"})
    if (spec.integer(key).value_or(0) < 0)
      spec.refuse(key, "cannot be negative");
  auto meta = spec.object("template").object("metadata");
  auto labels = read_metadata(meta).labels;
  const auto& selector = object_at(given, "spec.selector");
  if (read_label_selector(spec.object("selector")).empty())
    spec.refuse("selector", "cannot be empty");
  if (!selects(selector, labels))
    meta.refuse("labels", "must match spec.selector");
  if (problem)
    return *problem;
  if (current && object_at(*current, "spec.selector") != selector)
    return immutable("spec.selector",
                     json::serialize(object_at(*current, "spec.selector")),
                     json::serialize(selector));
  return {};
}

result<workload_spec> read_deployment(const json::object& document) {
  auto made
    = EVENTD_TRY(read_template(document, "spec.template", program_use::server));
  auto& scale = made.scale;
  scale.min = static_cast<uint32_t>(
    std::min<uint64_t>(deployment_parts::replicas_of(document), instances_max));
  scale.max = std::max<uint32_t>(scale.min, 1);
  scale.proves = scale.min > 0;
  made.labels[template_hash_label] = template_hash_of(document);
  made.trial_ms = std::max(
    made.trial_ms,
    static_cast<int64_t>(number_at(document, "spec.minReadySeconds")) * 1'000);
  if (auto s = number_at(document, "spec.progressDeadlineSeconds"); s > 0)
    made.progress_deadline_ms = static_cast<int64_t>(s) * 1'000;
  return made;
}

std::vector<std::string> warn_of_deployment(const json::object& document) {
  idle_fields idle{document};
  idle.add_all_but("spec", {"replicas", "selector", "template", "strategy",
                            "progressDeadlineSeconds", "minReadySeconds",
                            "revisionHistoryLimit"});
  if (auto type = string_at(document, "spec.strategy.type");
      !type.empty() && type != "RollingUpdate")
    idle.add("spec.strategy.type");
  for (const auto& x : object_at(document, "spec.strategy.rollingUpdate"))
    if (x.value() != "25%" && x.value() != (x.key() == "maxSurge" ? 1 : 0))
      idle.add(path_to("spec.strategy.rollingUpdate", x.key()));
  idle.add_pod("spec.template.spec", program_use::server);
  auto made = idle.warnings(deployment_kind);
  if (deployment_parts::replicas_of(document) > instances_max)
    made.push_back("spec.replicas counts as " + std::to_string(instances_max)
                   + ", the maximum number of Pods per workload");
  if (auto most = history_limit_of(document);
      number_at(document, "spec.revisionHistoryLimit") > most)
    made.push_back("spec.revisionHistoryLimit counts as "
                   + std::to_string(most));
  return made;
}

} // namespace

std::string template_hash_of(const json::object& deployment) {
  auto number = std::to_string(revision_of(deployment));
  std::string uid{string_at(deployment, "metadata.uid")};
  return generated_name(generated_name("", number + uid), uid + number);
}

size_t history_limit_of(const json::object& workload) {
  constexpr auto path = "spec.revisionHistoryLimit";
  const auto* given = find_path(workload, path);
  return given && given->is_number()
             && string_at(workload, "kind") == deployment_kind.name
           ? std::min(number_at(workload, path), deployment_parts::history_max)
           : deployment_parts::history_default;
}

const resource_kind deployment_kind{
  .group = "apps",
  .version = "v1",
  .name = "Deployment",
  .plural = "deployments",
  .about = "Keeps a number of instances of a container running.",
  .short_names = deployment_parts::short_names,
  .categories = deployment_parts::categories,
  .since = feature::workloads,
  .fields = &deployment_parts::whole,
  .columns = deployment_parts::columns,
  .role = kind_role::workload,
  .admit = admit_deployment,
  .complete = complete_deployment,
  .warn = warn_of_deployment,
  .read_workload = read_deployment,
};

} // namespace eventd::actors
