// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <vector>

#include "actors/base/object/stored_object.hpp"
#include "actors/kind/kind.hpp"

/// CustomResourceDefinitions, which tools such as `kn` read to find kinds. They
/// are computed from the registry, and never stored. Pure; any thread.
namespace eventd::runtime {

/// It is not in the registry, because nobody can write such an object.
extern const actors::resource_kind definition_kind;

/// Returns one for each kind that is not Kubernetes' own, sorted by name.
const std::vector<actors::object_ptr>& definitions();

} // namespace eventd::runtime
