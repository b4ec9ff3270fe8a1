// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"

namespace eventd::actors {

/// Applies the operations of a JSON Patch (RFC 6902) in order. `[{"op": "add",
/// "path": "/a/-", "value": 3}]` turns {"a": [1]} into {"a": [1, 3]}. Pure; its
/// time and memory are limited.
///
/// Like kube-apiserver, it allows more than the RFC: `replace` adds a missing
/// member of an object, `test` treats a missing member as null, and a negative
/// index counts from the end of a list.
/// @param document may be partly changed after a failure
/// @errors `ec::invalid_request` if it is not a JSON Patch, or does too much;
///   `ec::invalid_resource` if it does not fit the document, or a `test` fails.
///   The detail names the operation and its path, but no value of the document,
///   which could be secret.
result<void> apply_json_patch(boost::json::value& document,
                              const boost::json::value& operations);

/// Applies a JSON Merge Patch (RFC 7396) to `target`. Objects are merged, null
/// removes a member, and everything else is replaced. The patch {"a": null,
/// "b": {"c": 1}} turns {"a": 3, "b": {"d": 2}} into {"b": {"c": 1, "d": 2}}.
void apply_merge_patch(boost::json::value& target,
                       const boost::json::value& patch);

} // namespace eventd::actors
