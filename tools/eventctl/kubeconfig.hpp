// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"
#include "tools/eventctl/globals.hpp"

namespace eventd::eventctl {

/// Adds `kubeconfig`, which prints a kubeconfig for kubectl.
void add_kubeconfig(tools::command app, const globals& shared);

} // namespace eventd::eventctl
