// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include "actors/base/object/stored_object.hpp"
#include "runtime/gateway/access/caller.hpp"

/// A binding, a dead letter exchange and an alternate exchange move messages
/// for whoever has set them. So that caller needs the rights to do it by hand.
namespace eventd::runtime::access {

/// Returns false if `check_routes` passes for any object of this kind there.
bool may_lack_route_rights(const caller& who, const actors::resource_kind& kind,
                           std::string_view namespace_name);

/// Checks the routes that `document` has, and `before` has not.
/// @param before null for a new object
/// @errors as `caller::check`
result<void> check_routes(caller& who, const actors::resource_kind& kind,
                          std::string_view document,
                          const actors::stored_object* before);

} // namespace eventd::runtime::access
