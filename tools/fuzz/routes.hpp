// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

namespace eventd::runtime {

/// Returns a router with one row for each shape of pattern that a node has. The
/// node's own rows name coroutines, which the fuzzers are built without.
inline const router& fuzzed_routes() {
  using kinds = route_kinds;
  static constexpr auto rows = std::to_array<http_route>({
    for_publishers(
      {"/{namespace}/{name}", "POST, OPTIONS", nullptr, kinds::logs}),
    {"/{namespace}/{resource}/{name}", "POST, OPTIONS", nullptr, kinds::logs},
    {"/{namespace}/{resource}/{name}", "POST, OPTIONS", nullptr, kinds::flows},
    {"/{namespace}/{resource}/{name}", "POST", nullptr, kinds::sources},
    {"/v1/namespaces/{namespace}/{resource}/{name}/events", "GET", nullptr,
     kinds::logs},
    {"/v1/namespaces/{namespace}/{resource}/{name}/seek", "POST", nullptr,
     kinds::subscriptions},
    {"/v1/namespaces/{namespace}/{resource}/{name}/members/{item}/call", "POST",
     nullptr, kinds::groups},
    {"/v1/cluster/nodes/{name}", "DELETE", nullptr, kinds::none, "", "nodes"},
    {"/apis/{group}/{version}/namespaces/{namespace}/{resource}",
     "GET, POST, DELETE", nullptr, kinds::namespaced},
    {"/apis/{group}/{version}/namespaces/{namespace}/{resource}/{name}",
     "GET, PUT, PATCH, DELETE", nullptr, kinds::namespaced},
    {"/apis/{group}/{version}/namespaces/{namespace}/{resource}/{name}/status",
     "GET, PUT, PATCH", nullptr, kinds::namespaced, "status"},
    {"/apis/{group}/{version}/{resource}", "GET, POST, DELETE", nullptr,
     kinds::cluster_wide},
    {"/apis/{group}/{version}/{resource}/{name}", "GET, PUT, PATCH, DELETE",
     nullptr, kinds::cluster_wide},
    {"/metrics", read_only},
    {"/{rancher}/projects/{namespace}", "GET"},
  });
  static const router made{{rows}, {}};
  return made;
}

} // namespace eventd::runtime
