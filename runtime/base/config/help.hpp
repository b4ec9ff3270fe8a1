// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
} // namespace CLI

namespace eventd::runtime {

/// Gives a program the same `--help` with every version of CLI11: examples
/// first, then commands and options by group, in 80 columns. The examples are
/// the paragraphs of the footer that contain the word "Example". Subcommands
/// that are added later inherit the layout. Threads: one.
/// @param first_groups the groups of options to show first, in this order
void use_help_layout(CLI::App& app, std::vector<std::string> first_groups = {});

} // namespace eventd::runtime
