// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http_session.hpp"
#include "runtime/rancher/routes.hpp"

/// Every address that the gateway answers at. The first row that matches
/// counts. A row needs a role that allows it, unless it says otherwise.
namespace eventd::runtime {

inline constexpr std::string_view read_only = "GET, HEAD";
// `/apis/{group}/{version}` stands for `/api/{version}`, too.
inline constexpr auto http_routes = std::to_array<http_route>({
  // The first four match in every namespace. The first one is the busiest.
  {"/{namespace}/{name}", "POST, OPTIONS", handle_events, route_kinds::logs,
   "events"},
  {"/{namespace}/{resource}/{name}", "POST, OPTIONS", handle_events,
   route_kinds::logs, "events"},
  {"/{namespace}/{resource}/{name}", "POST, OPTIONS", handle_events,
   route_kinds::flows, "events"},
  for_everybody({"/{namespace}/{resource}/{name}", "POST", handle_hook,
                 route_kinds::sources, "events"}),
  {"/v1/namespaces/{namespace}/{resource}/{name}/events", "GET", handle_read,
   route_kinds::logs, "events"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/pause", "POST", handle_pause,
   route_kinds::subscriptions, "pause"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/resume", "POST", handle_resume,
   route_kinds::subscriptions, "resume"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/seek", "POST", handle_seek,
   route_kinds::subscriptions, "seek"},

  {"/v1/namespaces/{namespace}/{resource}/{name}/members", "GET",
   handle_members, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}", "PUT, DELETE",
   handle_member, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}/call", "POST",
   handle_call, route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/call", "POST", handle_call,
   route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/call-all", "POST",
   handle_call_all, route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/calls/{item}/progress", "POST",
   handle_progress, route_kinds::groups, "members"},
  {"/v1/namespaces/{namespace}/{resource}/{name}/kept", "GET, DELETE",
   handle_kept, route_kinds::groups, "calls"},
  {"/v1/namespaces/{namespace}/operations/{name}", "GET, DELETE",
   handle_operation, route_kinds::none, "", "operations"},
  for_identified({"/v1/ws", "GET", handle_session}),
  {"/apis/{group}/{version}/{resource}", "GET", handle_object,
   route_kinds::namespaced},
  {"/apis/{group}/{version}/namespaces/{namespace}/{resource}",
   "GET, POST, DELETE", handle_object, route_kinds::namespaced},
  {"/apis/{group}/{version}/namespaces/{namespace}/{resource}/{name}",
   "GET, PUT, PATCH, DELETE", handle_object, route_kinds::namespaced},
  {"/apis/{group}/{version}/namespaces/{namespace}/{resource}/{name}/status",
   "GET, PUT, PATCH", handle_object, route_kinds::namespaced, "status"},
  {"/apis/{group}/{version}/{resource}", "GET, POST, DELETE", handle_object,
   route_kinds::cluster_wide},
  {"/apis/{group}/{version}/{resource}/{name}", "GET, PUT, PATCH, DELETE",
   handle_object, route_kinds::cluster_wide},
  {"/apis/{group}/{version}/{resource}/{name}/status", "GET, PUT, PATCH",
   handle_object, route_kinds::cluster_wide, "status"},
  {"/v1/cluster", "GET", handle_cluster, route_kinds::none, "", "cluster"},
  {"/v1/cluster/nodes", "POST", handle_cluster, route_kinds::none, "", "nodes"},
  {"/v1/cluster/nodes/{name}", "DELETE", handle_cluster, route_kinds::none, "",
   "nodes"},
  {"/v1/cluster/nodes/{name}/replace", "POST", handle_cluster,
   route_kinds::none, "replace", "nodes"},
  for_everybody(
    {"/healthz", read_only, handle_life, route_kinds::none, "", "", true}),
  for_everybody(
    {"/livez", read_only, handle_life, route_kinds::none, "", "", true}),
  for_everybody({"/readyz", read_only, handle_ready}),
  for_everybody({"/startupz", read_only, handle_started}),
  {"/metrics", read_only, handle_metrics},
  for_everybody(
    {"/version", read_only, handle_discovery, route_kinds::none, "", "", true}),
  for_identified({"/api", read_only, handle_discovery}),
  for_identified({"/apis", read_only, handle_discovery}),
  for_identified({"/apis/{group}", read_only, handle_discovery}),
  for_identified({"/apis/{group}/{version}", read_only, handle_discovery}),
  for_identified({"/openapi/v2", read_only, handle_discovery}),
  for_identified({"/openapi/v3", read_only, handle_discovery}),
  for_identified({"/openapi/v3/api/{version}", read_only, handle_discovery}),
  for_identified(
    {"/openapi/v3/apis/{group}/{version}", read_only, handle_discovery}),

  // `{rancher}` is a version of Rancher's API: v1, v2-beta or v3.
  for_identified({"/{rancher}", "GET", rancher::handle_root}),
  for_identified({"/{rancher}/schemas", "GET", rancher::handle_schemas}),
  for_identified(
    {"/{rancher}/subscribe", "GET, POST", rancher::handle_subscribe}),
  for_identified({"/{rancher}/publish", "POST", rancher::handle_publish}),
  for_identified(
    {"/{rancher}/externalhandlers", "GET, POST", rancher::handle_handlers}),
  for_identified({"/{rancher}/externalhandlers/{name}", "GET, POST, DELETE",
                  rancher::handle_handler}),
  for_identified({"/{rancher}/projects", "GET", rancher::handle_projects}),
  for_identified(
    {"/{rancher}/projects/{namespace}", "GET", rancher::handle_root}),
  for_identified({"/{rancher}/projects/{namespace}/schemas", "GET",
                  rancher::handle_schemas}),
  for_identified({"/{rancher}/projects/{namespace}/subscribe", "GET, POST",
                  rancher::handle_subscribe}),
  for_identified({"/{rancher}/projects/{namespace}/publish", "POST",
                  rancher::handle_publish}),
  for_identified({"/{rancher}/projects/{namespace}/externalhandlers",
                  "GET, POST", rancher::handle_handlers}),
  for_identified({"/{rancher}/projects/{namespace}/externalhandlers/{name}",
                  "GET, POST, DELETE", rancher::handle_handler}),
});

} // namespace eventd::runtime
