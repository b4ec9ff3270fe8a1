// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/base/object/document.hpp"
#include "actors/base/object/schema.hpp"

/// Checks documents against the schema of their kind. Pure; never blocks.
namespace eventd::actors {

/// Checks that the document has the form that the schema describes. A null
/// counts as absent. Fields that the schema does not have are ignored; see
/// `unknown_fields`.
/// @errors `ec::invalid_resource` with the path of the first wrong field. The
///   detail never shows a value that could be secret.
result<void> check(const schema& shape, const json::object& document);

/// Returns the paths of the fields that the schema does not have, such as
/// "spec.nane". `document` is a whole object, so apiVersion, kind and metadata
/// are always known.
std::vector<std::string> unknown_fields(const schema& shape,
                                        const json::object& document);
/// The same, but it also removes those fields from the document.
std::vector<std::string> drop_unknown_fields(const schema& shape,
                                             json::object& document);

/// Returns the `ec::immutable_field` error for a field that somebody tried to
/// change.
failure immutable(const std::string& path, const std::string& was,
                  const std::string& is);

} // namespace eventd::actors
