// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/object/document.hpp"

/// Objects that the server creates for another one, their controller. Pure.
namespace eventd::actors {

/// The beginning of a manifest: only its `metadata.ownerReferences`.
json::object controlled_by(const json::object& owner);

/// The owner reference that says `controller: true`, or an empty object.
const json::object& controller_of(const json::object& document);

} // namespace eventd::actors
