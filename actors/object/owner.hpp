// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/object/document.hpp"

/// Links an object that the server creates to its owner, which Kubernetes calls
/// its controller. Pure.
namespace eventd::actors {

/// Returns a new manifest that has only `metadata.ownerReferences`.
json::object controlled_by(const json::object& owner);

/// Returns the owner reference with `controller: true`, or an empty object.
const json::object& controller_of(const json::object& document);

} // namespace eventd::actors
