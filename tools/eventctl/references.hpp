// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "tools/client/http_client.hpp"

/// Reads the flags of `eventctl create` that name another object. `ns` is the
/// namespace of the new one.
namespace eventd::eventctl {

/// Returns the reference for [NAMESPACE/]KIND/NAME, KIND:[NAMESPACE/]NAME or
/// KIND:NAME:NAMESPACE. Pure.
/// @errors `ec::invalid_config`
result<boost::json::object> parse_reference(const std::string& text,
                                            const std::string& ns);

/// Returns the Destination for a URL, a reference, or the [NAMESPACE/]NAME of
/// exactly one object. Blocking: only the last form asks `server`, which may be
/// null.
result<boost::json::object> find_sink(tools::http_client* server,
                                      const std::string& text,
                                      const std::string& ns);

} // namespace eventd::eventctl
