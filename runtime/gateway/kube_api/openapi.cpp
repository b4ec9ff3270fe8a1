// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi.hpp"

#include <utility>

#include "runtime/gateway/kube_api/openapi_paths.hpp"
#include "runtime/gateway/kube_api/openapi_schema.hpp"
#include "runtime/gateway/kube_api/version.hpp"

namespace eventd::runtime {

boost::json::object openapi_v2_document() {
  boost::json::object paths;
  boost::json::object definitions;
  for (const auto& group : api_groups())
    for (const auto& at : group.versions) {
      add_paths(paths, at, openapi::v2);
      add_schemas(definitions, at, openapi::v2);
    }
  add_common_schemas(definitions, openapi::v2);
  return {{"swagger", "2.0"},
          {"info", {{"title", "eventd"}, {"version", git_version()}}},
          {"paths", std::move(paths)},
          {"definitions", std::move(definitions)}};
}

boost::json::object openapi_v3_document(const api_version& at) {
  boost::json::object paths;
  boost::json::object schemas;
  add_paths(paths, at, openapi::v3);
  add_schemas(schemas, at, openapi::v3);
  add_common_schemas(schemas, openapi::v3);
  return {{"openapi", "3.0.0"},
          {"info", {{"title", "eventd"}, {"version", git_version()}}},
          {"paths", std::move(paths)},
          {"components", {{"schemas", std::move(schemas)}}}};
}

boost::json::object openapi_v3_index(
  const std::function<std::string(const api_version&)>& hash_of) {
  boost::json::object paths;
  for (const auto& group : api_groups())
    for (const auto& at : group.versions)
      paths[at.path()] = {{"serverRelativeURL", "/openapi/v3/" + at.path()
                                                  + "?hash=" + hash_of(at)}};
  return {{"paths", std::move(paths)}};
}

} // namespace eventd::runtime
