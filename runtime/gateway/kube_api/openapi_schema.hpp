// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "runtime/gateway/kube_api/discovery_groups.hpp"

/// The fields of objects as OpenAPI describes them. Pure.
namespace eventd::runtime {

/// The version of OpenAPI. Both describe the same API, with different keywords.
enum class openapi : uint8_t { v2, v3 };

/// A schema that others refer to, instead of holding a copy.
struct common_schema {
  const actors::schema* fields;
  std::string_view name; ///< "dev.knative.duck.v1.Destination"
  std::string_view about;
};

/// Returns all of them, each before those that it refers to.
std::span<const common_schema> common_schemas();

/// The names of the common schemas that paths refer to.
namespace schema_names {

inline constexpr std::string_view patch
  = "io.k8s.apimachinery.pkg.apis.meta.v1.Patch";
inline constexpr std::string_view delete_options
  = "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions";
inline constexpr std::string_view status
  = "io.k8s.apimachinery.pkg.apis.meta.v1.Status";

} // namespace schema_names

/// Returns the name of a kind's schema: "dev.knative.messaging.v1.Channel" or
/// "io.k8s.api.core.v1.Secret".
std::string schema_name(const api_version& at, const api_resource& x);

/// {"$ref": "#/components/schemas/NAME"}
boost::json::object schema_reference(std::string_view name, openapi form);

/// Adds the schemas of the version's kinds and of their lists to `out`.
void add_schemas(boost::json::object& out, const api_version& at, openapi form);

/// Adds the common schemas to `out`.
void add_common_schemas(boost::json::object& out, openapi form);

} // namespace eventd::runtime
