// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The kinds that show the revisions of a workload. actors/extensions/rollout
// writes them.

#include <array>

#include "actors/kind/shapes.hpp"
#include "actors/kind/workloads/workloads.hpp"

namespace eventd::actors {

namespace {

namespace revision_parts {

constexpr schema objects{value_type::list, {}, &schemas::open_object};
constexpr field notes{"eventd", &schemas::open_object,
                      "The template, as its author has written it."};

constexpr object_schema revision_status(
  shapes::judged,
  {{"actualReplicas", &schemas::integer, "How many of its Pods are ready."},
   {"desiredReplicas", &schemas::integer, "How many Pods it has."},
   {"containerStatuses", &objects, "The digest of its image, in imageDigest."},
   notes});

constexpr object_schema route_status(
  shapes::judged,
  {{"address", &shapes::address, "Where eventd sends the events for it."},
   {"url", &schemas::uri, "Where it answers requests."},
   {"traffic", &objects, "The traffic split and tags that are in effect."}});

constexpr object_schema
  configuration_status(shapes::judged,
                       {{"latestCreatedRevisionName", &schemas::text,
                         "The revision of the current template."},
                        {"latestReadyRevisionName", &schemas::text,
                         "The newest revision that has become ready."}});

constexpr object_schema set_status({
  shapes::applied_generation,
  {"replicas", &schemas::integer, "How many Pods it has."},
  {"fullyLabeledReplicas", &schemas::integer, "The same as replicas."},
  {"readyReplicas", &schemas::integer, "How many are ready."},
  {"availableReplicas", &schemas::integer, "The same as readyReplicas."},
  notes,
});

constexpr shapes::spec_and_status
  revision(schemas::open_object, "The spec of the template.", revision_status);
constexpr shapes::spec_and_status
  route(schemas::open_object, "The traffic of the Service.", route_status);
constexpr shapes::spec_and_status configuration(schemas::open_object,
                                                "The template of the Service.",
                                                configuration_status);
constexpr shapes::spec_and_status
  set(schemas::open_object, "Its replicas, selector and template.", set_status);

constexpr auto revision_columns = std::to_array<column>({
  name_column,
  {"Config Name", "metadata.ownerReferences[*].name", "Its Service."},
  {"Generation", "status.eventd.revision", "Its number in that Service."},
  ready_column,
  reason_column,
  {"Actual Replicas", "status.actualReplicas", "Pods that are ready."},
  {"Desired Replicas", "status.desiredReplicas", "All its Pods."},
});

constexpr auto route_columns = std::to_array<column>({
  name_column,
  {"URL", "status.url", "Where it answers requests."},
  ready_column,
  reason_column,
});

constexpr auto configuration_columns = std::to_array<column>({
  name_column,
  {"LatestCreated", "status.latestCreatedRevisionName",
   "The revision of the current template."},
  {"LatestReady", "status.latestReadyRevisionName",
   "The newest revision that has become ready."},
  ready_column,
  reason_column,
});

constexpr auto set_columns = std::to_array<column>({
  name_column,
  {"Desired", "spec.replicas", "How many Pods it should have."},
  {"Current", "status.replicas", "How many it has."},
  {"Ready", "status.readyReplicas", "How many are ready."},
  age_column,
  {"Images", "spec.template.spec.containers[*].image", "Its image.", true},
});

constexpr std::string_view categories[]{"all", "knative", "serving"};
constexpr std::string_view revision_names[]{"rev"};
constexpr std::string_view route_names[]{"rt"};
constexpr std::string_view configuration_names[]{"config", "cfg"};
constexpr std::string_view set_names[]{"rs"};

/// A Route has the address of its Service.
resolution route_address(const json::object& x, const service_map&) {
  if (auto url = string_at(x, "status.address.url"); !url.empty())
    return {std::string{url}};
  return {{}, "AddressUnknown", "eventd does not run the Route's Service"};
}

} // namespace revision_parts

} // namespace

const resource_kind revision_kind{
  .group = "serving.knative.dev",
  .version = "v1",
  .name = "Revision",
  .plural = "revisions",
  .about = "Shows one template that a Knative Service has had. You can read "
           "it, and delete it unless it is in use.",
  .short_names = revision_parts::revision_names,
  .categories = revision_parts::categories,
  .since = feature::revisions,
  .is_derived = true,
  .fields = &revision_parts::revision,
  .columns = revision_parts::revision_columns,
};

const resource_kind route_kind{
  .group = "serving.knative.dev",
  .version = "v1",
  .name = "Route",
  .plural = "routes",
  .about = "Shows the traffic of a Knative Service. Only eventd writes it.",
  .short_names = revision_parts::route_names,
  .categories = revision_parts::categories,
  .since = feature::revisions,
  .is_derived = true,
  .fields = &revision_parts::route,
  .columns = revision_parts::route_columns,
  .address = revision_parts::route_address,
};

const resource_kind configuration_kind{
  .group = "serving.knative.dev",
  .version = "v1",
  .name = "Configuration",
  .plural = "configurations",
  .about = "Shows the template of a Knative Service. Only eventd writes it.",
  .short_names = revision_parts::configuration_names,
  .categories = revision_parts::categories,
  .since = feature::revisions,
  .is_derived = true,
  .fields = &revision_parts::configuration,
  .columns = revision_parts::configuration_columns,
};

const resource_kind replica_set_kind{
  .group = "apps",
  .version = "v1",
  .name = "ReplicaSet",
  .plural = "replicasets",
  .about = "Shows one template that a Deployment has had. You can read it, and "
           "delete it unless it is in use.",
  .short_names = revision_parts::set_names,
  .categories = std::span{revision_parts::categories}.first(1),
  .since = feature::revisions,
  .is_derived = true,
  .fields = &revision_parts::set,
  .columns = revision_parts::set_columns,
};

} // namespace eventd::actors
