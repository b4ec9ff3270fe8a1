// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

namespace eventd::actors {

/// `eventd.dev/v1` Group.
extern const resource_kind group_kind;

} // namespace eventd::actors
