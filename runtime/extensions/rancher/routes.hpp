// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "runtime/gateway/http/router.hpp"

/// The event bus of Rancher 1.x, built on channels, groups and the watch of
/// objects: docs/reference/rancher.md.
namespace eventd::runtime::rancher {

task<> handle_root(http_session& session);
task<> handle_schemas(http_session& session);
task<> handle_projects(http_session& session);
task<> handle_publish(http_session& session);
task<> handle_handlers(http_session& session);
task<> handle_handler(http_session& session);
task<> handle_subscribe(http_session& session);

constexpr http_route for_rancher(http_route x) {
  return with_cluster(for_identified(x));
}

/// `{rancher}` is a version of Rancher's API: v1, v2-beta or v3.
inline constexpr auto rancher_routes = std::to_array<http_route>({
  for_rancher({"/{rancher}", "GET", handle_root}),
  for_rancher({"/{rancher}/schemas", "GET", handle_schemas}),
  for_rancher({"/{rancher}/subscribe", "GET, POST", handle_subscribe}),
  for_rancher({"/{rancher}/publish", "POST", handle_publish}),
  for_rancher({"/{rancher}/externalhandlers", "GET, POST", handle_handlers}),
  for_rancher({"/{rancher}/externalhandlers/{name}", "GET, POST, DELETE",
               handle_handler}),
  for_rancher({"/{rancher}/projects", "GET", handle_projects}),
  for_rancher({"/{rancher}/projects/{namespace}", "GET", handle_root}),
  for_rancher(
    {"/{rancher}/projects/{namespace}/schemas", "GET", handle_schemas}),
  for_rancher({"/{rancher}/projects/{namespace}/subscribe", "GET, POST",
               handle_subscribe}),
  for_rancher(
    {"/{rancher}/projects/{namespace}/publish", "POST", handle_publish}),
  for_rancher({"/{rancher}/projects/{namespace}/externalhandlers", "GET, POST",
               handle_handlers}),
  for_rancher({"/{rancher}/projects/{namespace}/externalhandlers/{name}",
               "GET, POST, DELETE", handle_handler}),
});

} // namespace eventd::runtime::rancher
