// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

#include "tools/client/exit_code.hpp"
#include "tools/replay/event_target.hpp"
#include "tools/replay/plan.hpp"

namespace eventd::replay {

/// How a run has ended.
struct run_end {
  result<void> outcome;
  result<void> saved; ///< The last write of the resume token.
  int64_t elapsed_ms = 0;
  uint64_t holes = 0; ///< Offsets of its range that had no event.
};

/// Tells the user what the replay has done, what it has left out, and how to
/// continue. It removes the resume token if nothing is left to do.
/// Blocking: requests.
tools::exit_code conclude(const plan& x, const event_target& target,
                          const run_end& end);

} // namespace eventd::replay
