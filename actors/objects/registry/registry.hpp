// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/kind.hpp"

/// The list of all kinds, and the ways to find one in it. Threads: any.
namespace eventd::actors {

/// Returns all kinds, in the order in which discovery shows their groups.
std::span<const resource_kind* const> kinds();

/// Returns the first kind that has this role.
const resource_kind& kind_of(kind_role role);

/// Returns the kind that a URL names.
/// @errors `ec::not_found`; the detail lists what exists
result<const resource_kind*> find_kind(std::string_view group,
                                       std::string_view version,
                                       std::string_view plural);

/// Returns the kind of a stored key, or null if this version does not know it.
const resource_kind* kind_of_key(std::string_view key);

/// The views point into the key that they were taken from.
struct named_object {
  const resource_kind* kind = nullptr; ///< Null: no object can have this key.
  std::string_view namespace_name;
  std::string_view name;
};

/// The reverse of `run_key`. If several kinds share their keys, it returns the
/// first. It does not allocate, and does not check the characters of the names.
named_object named_by(kind_role role, std::string_view key);

/// Returns the stored keys of all objects that would have this `run_name`.
std::vector<std::string> keys_of(kind_role role,
                                 std::string_view namespace_name,
                                 std::string_view run_name);

} // namespace eventd::actors
