// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>

#include <boost/json/object.hpp>

#include "runtime/gateway/kube_api/discovery_groups.hpp"

/// The documents as Kubernetes serves them. OpenAPI 2.0 has one for all groups,
/// and 3.0 one for each group and version, and an index. Pure.
namespace eventd::runtime {

/// `/openapi/v2`.
boost::json::object openapi_v2_document();

/// Encodes the document as the message `Document` of gnostic's OpenAPIv2.proto.
/// This is the only form that kubectl reads.
/// @pre `document` is from `openapi_v2_document`
std::string openapi_v2_protobuf(const boost::json::object& document);

/// `/openapi/v3/apis/{group}/{version}` and `/openapi/v3/api/v1`.
boost::json::object openapi_v3_document(const api_version& at);

/// `/openapi/v3`. Clients keep a document as long as its hash is the same.
/// @param hash_of returns the hash of a version's document, as it is served
boost::json::object
openapi_v3_index(const std::function<std::string(const api_version&)>& hash_of);

} // namespace eventd::runtime
