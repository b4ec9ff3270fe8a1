// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The kinds of `rbac.authorization.k8s.io`, which say who may do what.
/// runtime/gateway/access enforces them.
namespace eventd::actors {

extern const resource_kind cluster_role_binding_kind;
extern const resource_kind cluster_role_kind;
extern const resource_kind role_binding_kind;
extern const resource_kind role_kind;

} // namespace eventd::actors
