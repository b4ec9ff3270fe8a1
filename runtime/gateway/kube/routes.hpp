// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

/// The routes of the Kubernetes API: objects, watches, discovery and reviews.
namespace eventd::runtime {

task<> handle_object(http_session& session);
task<> handle_pod_log(http_session& session);
task<> handle_scale(http_session& session);
task<> handle_discovery(http_session& session);
task<> handle_definitions(http_session& session);

/// Takes the requests below /api and /apis that match no row. It answers the
/// reviews, which kube_api/reviews.hpp lists, and refuses the rest.
task<> handle_no_object(http_session& session);

/// `/apis/{group}/{version}` also stands for `/api/{version}`.
inline constexpr auto kube_routes = std::to_array<http_route>({
  {"/apis/{group}/{version}/{resource}", "GET", handle_object,
   route_kinds::namespaced},
  {"/apis/{group}/{version}/namespaces/{namespace}/{resource}",
   "GET, POST, DELETE", handle_object, route_kinds::namespaced},
  {"/apis/{group}/{version}/namespaces/{namespace}/{resource}/{name}",
   "GET, PUT, PATCH, DELETE", handle_object, route_kinds::namespaced},
  {"/apis/{group}/{version}/namespaces/{namespace}/{resource}/{name}/status",
   "GET, PUT, PATCH", handle_object, route_kinds::namespaced, "status"},
  {"/apis/{group}/{version}/namespaces/{namespace}/pods/{name}/log", "GET",
   handle_pod_log, route_kinds::namespaced, "log", "pods"},
  {"/apis/{group}/{version}/namespaces/{namespace}/deployments/{name}/scale",
   "GET, PUT, PATCH", handle_scale, route_kinds::namespaced, "scale",
   "deployments"},
  {"/apis/{group}/{version}/{resource}", "GET, POST, DELETE", handle_object,
   route_kinds::cluster_wide},
  {"/apis/{group}/{version}/{resource}/{name}", "GET, PUT, PATCH, DELETE",
   handle_object, route_kinds::cluster_wide},
  {"/apis/{group}/{version}/{resource}/{name}/status", "GET, PUT, PATCH",
   handle_object, route_kinds::cluster_wide, "status"},
  for_identified({"/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                  "GET", handle_definitions}),
  for_identified(
    {"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{name}", "GET",
     handle_definitions}),

  for_everybody(from_the_start({"/version", read_only, handle_discovery})),
  for_identified({"/api", read_only, handle_discovery}),
  for_identified({"/apis", read_only, handle_discovery}),
  for_identified({"/apis/{group}", read_only, handle_discovery}),
  for_identified({"/apis/{group}/{version}", read_only, handle_discovery}),
  for_identified({"/openapi/v2", read_only, handle_discovery}),
  for_identified({"/openapi/v3", read_only, handle_discovery}),
  for_identified({"/openapi/v3/api/{version}", read_only, handle_discovery}),
  for_identified(
    {"/openapi/v3/apis/{group}/{version}", read_only, handle_discovery}),
});

} // namespace eventd::runtime
