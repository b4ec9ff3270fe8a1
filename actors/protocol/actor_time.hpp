// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>

namespace eventd::actors {

/// Returns the time of an actor's steady clock, which tests can advance.
template <class Actor>
int64_t clock_ms(Actor* self) {
  return self->clock().now().time_since_epoch() / std::chrono::milliseconds{1};
}

} // namespace eventd::actors
