// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/kind/kind.hpp"
#include "actors/objects/store/edit_wanted.hpp"

namespace eventd::actors {

/// The annotation that `pause` sets.
inline constexpr std::string_view paused_key = "eventd.dev/paused";

/// Whether every kind has this top-level field. The other fields describe the
/// desired state.
bool is_frame(std::string_view member);

/// Returns the object to store: the fields that the client may set, together
/// with those that the server maintains. Its managers and its generation are
/// not updated yet.
/// @param old the object that is stored now, or null
/// @errors as `admit`
result<json::object> object_after(const resource_kind& kind,
                                  const object_request& request,
                                  wanted_object wanted, const json::object* old,
                                  std::string_view uid, int64_t now_ms);

} // namespace eventd::actors
