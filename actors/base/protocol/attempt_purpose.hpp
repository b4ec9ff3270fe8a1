// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

namespace eventd::actors {

/// Who an attempt is made for.
enum class delivery_leg : uint8_t { subscriber, reply, dead_letter };

/// When the body of a 2xx answer matters.
enum class answer_use : uint8_t { always, if_event, never };

} // namespace eventd::actors
