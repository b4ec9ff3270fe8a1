// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

#include <boost/json/object.hpp>

#include "actors/base/object/schema.hpp"
#include "storage/model/error.hpp"

namespace eventd::actors {

/// Whether the kinds of a group accept strategic merge patches. Kubernetes
/// accepts them only for its built-in kinds, and clients expect that.
/// @param group is empty for the core group
bool takes_strategic_patches(std::string_view group);

/// Applies Kubernetes' strategic merge patch to `target`. It works like a merge
/// patch, but also merges each list with a `merge_key` or `is_set`:
/// {"ports": [{"port": 80, "name": "web"}]} sets the name of port 80, and keeps
/// the other ports. A patch may also have these directives:
///
/// | `$patch: delete` | removes the object or list element |
/// | `$patch: replace` | replaces the object or list |
/// | `$retainKeys: [a]` | removes all fields but `a` |
/// | `$setElementOrder/ports: [{"port": 80}]` | sorts the list |
/// | `$deleteFromPrimitiveList/finalizers: [x]` | removes elements of a set |
///
/// @param target may be partly changed after a failure
/// @errors `ec::invalid_request` with the path of the first wrong field
result<void> apply_strategic_patch(boost::json::object& target,
                                   const boost::json::object& patch,
                                   const schema& shape);

} // namespace eventd::actors
