// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/kind/kind.hpp"

/// Updates the record of who has set which field. An object has this record in
/// `metadata.managedFields` if a request with a field manager has created it,
/// or if it has ever had a server-side apply. Pure.
namespace eventd::actors {

/// `kubectl apply` keeps the manifest that it has sent in this annotation.
inline constexpr std::string_view last_applied
  = "kubectl.kubernetes.io/last-applied-configuration";

/// Whether the request is a server-side apply. An apply without a manager
/// counts as a `patch_kind::manifest`.
bool is_apply(const object_request& request);

/// Carries out a server-side apply.
/// @param old the stored object, or null
/// @param wanted the manifest of the request
/// @returns the whole new document, with its `managedFields`
/// @errors `ec::conflict` if other managers have set these fields differently;
///   `ec::invalid_request` if there are too many managers
result<json::object> apply_fields(const resource_kind& kind,
                                  const object_request& request,
                                  const json::object* old,
                                  const json::object& wanted, int64_t now_ms);

/// Writes into `made` who manages its fields after the request.
/// @param given the object that the client wants. It may have `managedFields`
///   of its own, as the result of `apply_fields` does.
/// @param filled the defaults of a new object, which get no manager
void note_managers(const resource_kind& kind, const object_request& request,
                   const json::object* old, const json::object& given,
                   json::object& made, int64_t now_ms,
                   const json::object& filled);

} // namespace eventd::actors
