// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include <boost/json/fwd.hpp>

#include "actors/base/protocol/messages.hpp"
#include "storage/model/error.hpp"

/// The headers that a subscriber gets from a Secret, such as an API key. Pure.
namespace eventd::runtime {

/// Returns one header for each key of the Secret. One of the type
/// `kubernetes.io/basic-auth` gives `Authorization: Basic` instead of its
/// `username` and `password`.
/// @errors `ec::invalid_resource`, which never quotes a value: a key is a
///   header that eventd sets itself, or a value is not one line
result<actors::header_list>
read_secret_headers(const boost::json::object& secret);

} // namespace eventd::runtime
