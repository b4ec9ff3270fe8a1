// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"

namespace eventd::replay {

/// Adds the flags of `replay` to its parser, and what it does with them.
void add_replay(tools::command app);

} // namespace eventd::replay
