// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"

namespace eventd::bench {

/// Adds `replay`: how fast a channel is read.
void add_replay(tools::command app);

} // namespace eventd::bench
