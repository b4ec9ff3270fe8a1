// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/fwd.hpp>

namespace eventd::runtime {

/// Makes the actor system run its actors with a `run_queue` of this width.
void use_scheduler(caf::actor_system_config& config, size_t width);

/// Names the one actor that may wait for the disk without being detached.
/// @pre its system was made with `use_scheduler`
void let_block(const caf::actor& actor);

} // namespace eventd::runtime
