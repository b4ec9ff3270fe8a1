// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// Sources that run a program of the user.
namespace eventd::actors {

extern const resource_kind container_source_kind;
extern const resource_kind old_container_source_kind; ///< The kind of 2019.
extern const resource_kind sink_binding_kind;

} // namespace eventd::actors
