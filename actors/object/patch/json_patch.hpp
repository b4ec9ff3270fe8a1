// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/value.hpp>

#include "storage/model/error.hpp"

namespace eventd::actors {

/// Carries out the operations of a JSON Patch (RFC 6902) one after the other.
/// `[{"op": "add", "path": "/a/-", "value": 3}]` makes {"a": [1, 3]} of
/// {"a": [1]}. Pure; bounded in time and memory.
/// Like kube-apiserver, it allows more than the RFC: `replace` adds a missing
/// member of an object, `test` takes one for null, and a negative index counts
/// from the end of a list.
/// @param document after a failure, some of the operations may be carried out
/// @errors `ec::invalid_request`: not a JSON Patch, or it does too much;
///   `ec::invalid_resource`: it does not fit the document, or a `test` failed.
///   The detail names the operation and its path, but no value of the document,
///   which could be secret.
result<void> apply_json_patch(boost::json::value& document,
                              const boost::json::value& operations);

} // namespace eventd::actors
