// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/client/command_line.hpp"
#include "tools/eventctl/globals.hpp"

namespace eventd::eventctl {

/// Adds `read`: prints events of a channel as NDJSON.
void add_read(CLI::App& app, const globals& shared, tools::action& chosen);

/// Adds `watch`, which is `read --follow` from the latest event on.
void add_watch(CLI::App& app, const globals& shared, tools::action& chosen);

} // namespace eventd::eventctl
