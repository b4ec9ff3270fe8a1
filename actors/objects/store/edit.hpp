// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/kind/kind.hpp"

/// Decides how a request changes a stored object, by the Kubernetes API
/// conventions. Pure: the time, new uids and the stored object are arguments.
namespace eventd::actors {

/// Finds out which object a request is about, and returns the request with
/// `namespace_name` and `name` filled in. The body and the URL must agree. If
/// neither names a namespace, it is "default", or empty for a kind without
/// namespaces.
/// @param uid is for a new object; it also seeds the end of a `generateName`
/// @errors `ec::invalid_request` if the body is not JSON;
///   `ec::invalid_resource`
result<object_request> prepare(const resource_kind& kind,
                               object_request request, std::string_view uid);

/// The document that is stored now, and its version.
struct stored_document {
  const json::object* document = nullptr; ///< Null if there is none.
  uint64_t version = 0;                   ///< Its resourceVersion.
};

enum class edit_action : uint8_t {
  none,   ///< Nothing changes, so write nothing.
  put,    ///< Write `document`.
  remove, ///< Write `document`, which is marked as deleted; then remove it.
};

struct edit {
  edit_action action = edit_action::none;
  json::object document; ///< Without its resourceVersion.
  bool created = false;
  std::vector<std::string> warnings = {}; ///< For the user: one sentence each.
  bool keeps_safeguards = false;          ///< The request has omitted some.
};

// Defined in actors/objects/store/edit_defaults.hpp.
struct default_source;

/// Decides what happens to `current`. Applying the same manifest again changes
/// nothing. `generation` counts the changes of the spec and of our annotations.
///
/// Deleting an object that has finalizers only marks it. The change that takes
/// away the last finalizer removes it. A `patch_kind::manifest` keeps what
/// manifests usually leave out: `eventd.dev/paused`, finalizers and owners.
///
/// The caller handles `dry_run`, and the objects that this one owns.
/// @param defaults null if a new object gets none
/// @pre `request` comes from `prepare`
/// @errors `ec::not_found`, `ec::already_exists`, `ec::conflict`,
///   `ec::invalid_resource`, `ec::immutable_field`
result<edit> plan(const resource_kind& kind, const object_request& request,
                  const stored_document& current, std::string_view uid,
                  int64_t now_ms, const default_source* defaults = nullptr);

/// Sets or clears `eventd.dev/paused`.
/// @errors `ec::not_found`, `ec::conflict`: it is being deleted
result<edit> plan_pause(std::string_view namespace_name, std::string_view name,
                        bool paused, const stored_document& current);

/// Whether the object is marked as deleted. It then waits for its finalizers,
/// or is being removed if it has none.
bool is_deleting(const json::object& document);
bool has_finalizers(const json::object& document);

/// Returns `metadata.generation`, and at least 1.
uint64_t generation_of(const json::object& document);

/// Whether a node of `feature::first_release` can change this object without
/// losing anything. Such a node drops finalizers and owners. It also drops
/// managers, so the caller must not write those while the cluster has such a
/// node.
bool is_old_protocol_safe(const json::object& document);

/// Names what nodes before `feature::engines` cannot read in the spec of this
/// object, or returns an empty text.
std::string_view newer_form_in(const json::object& document);

} // namespace eventd::actors
