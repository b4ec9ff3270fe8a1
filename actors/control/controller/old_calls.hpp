// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/objects/store/object_table.hpp"

/// The resource API as nodes of `feature::first_release` speak it among
/// themselves. It can go when no such node needs an upgrade any more. Pure.
namespace eventd::actors {

/// Returns nothing if an old node does not know this request.
std::optional<resource_request> as_old_call(const object_request& x);
result<object_response> from_old_answer(const resource_response& x);

/// Returns nothing if the request only reads.
std::optional<object_request> as_change(const resource_request& x);
result<resource_response> as_old_answer(const result<object_response>& x);

/// Answers a `get` or `list`.
/// @errors `ec::not_found`
result<resource_response> old_read(const resource_request& request,
                                   const resource_kind& kind,
                                   const object_table& table,
                                   const object_statistics& statistics);

} // namespace eventd::actors
