// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/object.hpp>

/// OpenAPI 2.0: one document for all groups. Pure.
namespace eventd::runtime {

/// `/openapi/v2`.
boost::json::object openapi_v2_document();

/// Encodes the document as the message `Document` of gnostic's OpenAPIv2.proto.
/// This is the only form that kubectl reads.
/// @pre `document` is from `openapi_v2_document`
std::string openapi_v2_protobuf(const boost::json::object& document);

} // namespace eventd::runtime
