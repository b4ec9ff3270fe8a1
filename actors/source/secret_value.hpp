// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <string>
#include <string_view>

#include "actors/object/schema.hpp"
#include "actors/source/plan.hpp"

/// Passwords and tokens of sources. They stand in Secrets, which a source
/// names.
namespace eventd::actors {

/// Kubernetes' SecretKeySelector: one value of one Secret.
struct secret_key {
  std::string name; ///< Of the Secret; empty: none is named.
  std::string key;
};

/// Reads the object; refuses one that lacks a name or a key.
secret_key read_secret_key(strict_reader fields);

/// The value, without the line ends after it: `echo` and editors add them.
/// @errors `ec::invalid_resource` with the reason "SecretNotFound": there is no
///   such Secret or key, or its value is empty
result<std::string> secret_value(const source_context& in,
                                 std::string_view namespace_name,
                                 const secret_key& from);

namespace shapes {

inline constexpr auto secret_key_fields = std::to_array<field>({
  {"name", &schemas::text, "Name of the Secret.", 0, true},
  {"key", &schemas::text, "Which of its values.", 0, true},
});
inline constexpr schema secret_key{value_type::object, secret_key_fields};

} // namespace shapes

} // namespace eventd::actors
