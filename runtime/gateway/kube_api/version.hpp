// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

namespace eventd::runtime {

/// The version of Kubernetes whose API eventd serves. kubectl warns if its own
/// minor version differs by more than one.
inline constexpr std::string_view kubernetes_major = "1";
inline constexpr std::string_view kubernetes_minor = "32";

/// Returns that version and eventd's own: "v1.32.0+eventd.0.1.0".
std::string git_version();

/// Returns the body of `/version`: Kubernetes' fields, and the versions of
/// eventd and its libraries from `version_json`.
boost::json::object version_body();

} // namespace eventd::runtime
