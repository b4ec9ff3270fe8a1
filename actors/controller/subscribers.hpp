// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/runner/core.hpp"

namespace eventd::actors {

/// Returns a channel with its Subscriptions in `status.subscribers`, and any
/// other object as it is. The list is never stored, because each new
/// Subscription would then write a channel that grows with all of them.
object_ptr with_subscribers(const controller_core& core, object_ptr x);

} // namespace eventd::actors
