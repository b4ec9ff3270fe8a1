// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"
#include "tools/eventctl/globals.hpp"

namespace eventd::eventctl {

/// Adds `call`, which calls members of a group once, and prints their answers.
void add_call(tools::command app, const globals& shared);

} // namespace eventd::eventctl
