// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/exit_code.hpp"
#include "tools/replay/options.hpp"

namespace eventd::replay {

/// Starts, follows, lists or cancels replays that the server runs. Names, lists
/// and counts go to stdout, and progress goes to stderr.
/// @returns `partial` if events have failed or were lost, or after a signal
tools::exit_code run_through(const options& what);

} // namespace eventd::replay
