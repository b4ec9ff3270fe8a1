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
constexpr auto spec_fields = std::to_array<field>({
  {"template", &schemas::open_object,
   "The program that Knative would run. eventd stores this, but does not start "
   "it."},
  {"traffic", &targets, "Stored, but has no effect."},
  {"runLatest", &schemas::open_object,
   "The same as template, in the format of v1alpha1. eventd does not start "
   "it."},
});
constexpr schema spec{
  .type = value_type::object, .fields = spec_fields, .is_open = true};

constexpr auto status_fields = std::to_array<field>({
  {"address", &shapes::address,
   "Where eventd sends the events for this Service."},
  {"url", &schemas::uri, "The same URL as address.url."},
  {"conditions", &shapes::conditions,
   "Whether the Service is ready, and if not, why."},
  {"observedGeneration", &schemas::integer,
   "The latest metadata.generation that eventd has seen."},
});
constexpr schema status{value_type::object, status_fields};
constexpr auto fields = shapes::spec_and_status(
  spec,
  "Stored, but has no effect. To say where events for the Service go, set the "
  "annotation eventd.dev/url.",
  status);
constexpr schema whole{value_type::object, fields};

constexpr auto short_names
  = std::to_array<std::string_view>({"kservice", "ksvc"});
constexpr auto categories
  = std::to_array<std::string_view>({"all", "knative", "serving"});
constexpr auto aliases = std::to_array<std::string_view>({"v1alpha1"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"URL", "status.url", "Where eventd sends the events for this Service."},
  {"LatestCreated", "status.latestCreatedRevisionName", "Always empty."},
  {"LatestReady", "status.latestReadyRevisionName", "Always empty."},
  ready_column,
  reason_column,
});

} // namespace knative_service_parts

standing judge_service(const json::object& document,
                       const service_map& services) {
  auto found = service_address(document, services);
  if (!found.ok())
    return {
      {{"RoutesReady", condition_status::no, found.reason, found.message}}, {}};
  return {{{"RoutesReady", condition_status::yes}}, {{"url", found.uri}}};
}

} // namespace

const resource_kind knative_service_kind{
  .group = "serving.knative.dev",
  .version = "v1",
  .name = "Service",
  .plural = "services",
  .singular = "service",
  .about = "Gives a name to a program that receives events. eventd does not "
           "run that program.",
  .short_names = knative_service_parts::short_names,
  .categories = knative_service_parts::categories,
  .aliases = knative_service_parts::aliases,
  .names = name_form::label,
  .fields = &knative_service_parts::whole,
  .columns = knative_service_parts::columns,
  .admit = admit_service,
  .judge = judge_service,
  .address = service_address,
};

} // namespace eventd::actors
