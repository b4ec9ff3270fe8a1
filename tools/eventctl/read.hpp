// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"
#include "tools/eventctl/globals.hpp"

namespace eventd::eventctl {

/// Adds `read`: prints events of a channel as NDJSON.
void add_read(tools::command app, const globals& shared);

/// Adds `watch`, which is `read --follow` from the latest event on.
void add_watch(tools::command app, const globals& shared);

} // namespace eventd::eventctl
