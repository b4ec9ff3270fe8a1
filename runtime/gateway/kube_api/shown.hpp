// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "actors/base/object/stored_object.hpp"
#include "actors/base/protocol/objects.hpp"

/// Objects as clients get them. Pure; any thread.
namespace eventd::runtime {

/// Returns the object with the parts that are never stored: its
/// resourceVersion, the address at which this client can send events to it, and
/// live statistics in `status.eventd`.
/// @param base_url see `object_url`
/// @param statistics may be null
/// @param version the one that the client asked for, such as "v1beta1"; empty
///   means the one that the kind prefers
boost::json::object shown(const actors::stored_object& x,
                          std::string_view base_url,
                          const actors::object_statistics* statistics,
                          std::string_view version = {});

/// Returns where a client can send events to an object that has a log:
/// "http://127.0.0.1:8080/prod/orders" for a Channel, and
/// "http://127.0.0.1:8080/prod/brokers/orders" for every other kind.
/// @param base_url how the client reaches this node, without a slash at its end
std::string object_url(const actors::stored_object& x,
                       std::string_view base_url);

} // namespace eventd::runtime
