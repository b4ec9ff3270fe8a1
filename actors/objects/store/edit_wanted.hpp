// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/document.hpp"
#include "actors/base/object/metadata.hpp"
#include "actors/base/protocol/objects.hpp"
#include "actors/kind/kind.hpp"

namespace eventd::actors {

struct stored_document;

/// Whether the body of the request is a whole object, and not a list of
/// changes.
bool has_manifest(const object_request& request);
/// Whether the request is a `patch_kind::manifest`, or an apply without a
/// manager.
bool is_manifest(const object_request& request);

struct object_place {
  std::string namespace_name; ///< Empty if not given, or the kind has none.
  std::string name;           ///< Empty if not given.
};

/// Returns the namespace and name of a document. If both the document and the
/// URL give them, they must agree.
/// @param uid seeds the end of a `generateName`
/// @errors `ec::invalid_resource`
result<object_place> place_of(const resource_kind& kind,
                              const json::object& document,
                              const object_place& in_url, std::string_view uid);

/// The object as a client wants it to be.
struct wanted_object {
  /// The whole object, with the name and kind from the URL. Its `status` counts
  /// only in a request for the status.
  json::object document;
  metadata meta; ///< Read from the `metadata` of `document`.
  std::vector<std::string> warnings;
};

/// Reads the body of any request but a deletion. If it is a patch, applies it.
/// @param current the object that the patch changes
/// @errors `ec::invalid_request` or `ec::unsupported_media` for a wrong body;
///   `ec::invalid_resource` if the result is not a valid object; `ec::conflict`
///   if others manage these fields
result<wanted_object> read_wanted(const resource_kind& kind,
                                  const object_request& request,
                                  const stored_document& current,
                                  int64_t now_ms);

} // namespace eventd::actors
