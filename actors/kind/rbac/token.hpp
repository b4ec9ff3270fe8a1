// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

namespace eventd::actors {

/// Stands for one token of a ServiceAccount, which names the object's uid. So
/// deleting the object revokes the token, and no other object revives it.
extern const resource_kind token_kind;

} // namespace eventd::actors
