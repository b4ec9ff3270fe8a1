// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/kind/service_address.hpp"
#include "actors/kind/shapes.hpp"
#include "actors/kind/workloads/workloads.hpp"

namespace eventd::actors {

namespace {

namespace knative_service_parts {

constexpr schema targets{value_type::list, {}, &schemas::open_object};
constexpr open_schema spec({
  {"template", &schemas::open_object,
   "The container, as in a Deployment, with containerConcurrency and "
   "timeoutSeconds in its spec. Annotations in its metadata say how it "
   "scales."},
  {"traffic", &targets,
   "Which revisions get the requests. eventd starts the Service only if the "
   "latest one gets all."},
  {"runLatest", &schemas::open_object,
   "The format of 2019, with the template in configuration.revisionTemplate. "
   "eventd also reads it from release and pinned."},
});

constexpr object_schema status({
  {"address", &shapes::address,
   "Where eventd sends the events for this Service."},
  {"url", &schemas::uri, "Where the Service answers requests."},
  {"latestCreatedRevisionName", &schemas::text,
   "The revision of the present template."},
  {"latestReadyRevisionName", &schemas::text,
   "The newest revision that has been ready."},
  {"traffic", &targets, "The revision that gets the requests."},
  {"eventd", &schemas::open_object, "What eventd notes about the template."},
  {"conditions", &shapes::conditions,
   "Whether the Service is ready, and if not, why."},
  {"observedGeneration", &schemas::integer,
   "The latest metadata.generation that eventd has seen."},
});
constexpr shapes::spec_and_status whole(
  spec,
  "What eventd runs. For a program that runs elsewhere, set the annotation "
  "eventd.dev/url instead.",
  status);

constexpr auto short_names
  = std::to_array<std::string_view>({"kservice", "ksvc"});
constexpr auto categories
  = std::to_array<std::string_view>({"all", "knative", "serving"});
constexpr auto aliases
  = std::to_array<std::string_view>({"v1beta1", "v1alpha1"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"URL", "status.url", "Where the Service answers requests."},
  {"LatestCreated", "status.latestCreatedRevisionName",
   "The revision of the present template."},
  {"LatestReady", "status.latestReadyRevisionName",
   "The newest revision that has been ready."},
  ready_column,
  reason_column,
});

} // namespace knative_service_parts

} // namespace

const resource_kind knative_service_kind{
  .group = "serving.knative.dev",
  .version = "v1",
  .name = "Service",
  .plural = "services",
  .about = "Runs a container that takes events and requests, with as many "
           "instances as they need.",
  .short_names = knative_service_parts::short_names,
  .categories = knative_service_parts::categories,
  .aliases = knative_service_parts::aliases,
  .names = name_form::label,
  .fields = &knative_service_parts::whole,
  .columns = knative_service_parts::columns,
  .role = kind_role::workload,
  .admit = admit_service,
  .warn = warn_of_service,
  .read_workload = read_service,
  .address = service_address,
};

} // namespace eventd::actors
