// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include <boost/json/object.hpp>

#include "actors/base/object/schema.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Content type of Kubernetes' protobuf form.
inline constexpr std::string_view protobuf_media_type
  = "application/vnd.kubernetes.protobuf";

/// Converts a request body of that type to JSON. It can be DeleteOptions, one
/// of `reviews()`, or an object whose schema has field numbers. Empty strings,
/// zeros and `false` mean "not set" in protobuf, and are left out. So are
/// unknown fields, as in Kubernetes. Pure; any thread.
/// @errors `ec::invalid_request`: it is damaged, or has text that is not UTF-8.
///   `ec::unsupported_media`: eventd reads this kind only from JSON.
result<boost::json::object> decode_protobuf(std::string_view body);

/// The same for one message without its envelope. The fields of `type` must
/// have numbers.
/// @errors `ec::invalid_request`: it is damaged; `field` says where
result<boost::json::object> decode_message(std::string_view bytes,
                                           const actors::schema& type);

} // namespace eventd::runtime
