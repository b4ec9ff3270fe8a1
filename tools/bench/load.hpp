// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"

namespace eventd::bench {

/// Adds `load`: stores a number of events, quickly.
void add_load(tools::command app);

} // namespace eventd::bench
