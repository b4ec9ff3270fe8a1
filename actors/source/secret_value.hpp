// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "actors/base/object/schema_types.hpp"
#include "actors/source/plan.hpp"

/// Reads the passwords and tokens of sources from Secrets.
namespace eventd::actors {

/// Kubernetes' SecretKeySelector: one value of one Secret.
struct secret_key {
  std::string name; ///< The Secret's name. Empty if none is given.
  std::string key;
};

/// Reads the selector, and refuses one that lacks a name or a key.
secret_key read_secret_key(strict_reader fields);

/// Returns the value without trailing line ends, which `echo` and editors add.
/// @errors `ec::invalid_resource` with the reason "SecretNotFound": there is no
///   such Secret or key, or its value is empty
result<std::string> secret_value(const source_context& in,
                                 std::string_view namespace_name,
                                 const secret_key& from);

namespace shapes {

inline constexpr object_schema secret_key({
  {"name", &schemas::text, "Name of the Secret.", 0, true},
  {"key", &schemas::text, "Key of the value in it.", 0, true},
});

} // namespace shapes

} // namespace eventd::actors
