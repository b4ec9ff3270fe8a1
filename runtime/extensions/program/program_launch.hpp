// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <vector>

#include "runtime/base/config/source_config.hpp"
#include "runtime/extensions/program/instance.hpp"

/// Starts an instance as a program, and describes how one has ended.
namespace eventd::runtime {

/// Sets a variable that the manifest may not set. It comes first, so that no
/// other can hide it.
void set_own_variable(actors::run_program& x, std::string_view name,
                      const std::string& value);

/// Adds the script of an EventTransform to the files, and makes Node run it.
void add_transform_program(actors::run_program& x,
                           const source_config& allowed);

/// Checks that the program may run, fills in its port and the place of its
/// files, and starts it. Blocking: for milliseconds.
/// @param folders the `--program-dir`s
/// @errors `ec::invalid_request`, `ec::not_found`, `ec::io_error`
result<started_program> launch_program(instance& x,
                                       std::span<const std::string> folders);

/// Starts another command in a running container, or with the variables and the
/// directory of a running program. It fails and blocks as `launch_program`.
result<started_program> launch_beside(const instance& x,
                                      std::vector<std::string> command,
                                      const source_config& allowed);

/// Sets `end` and `exit_code` in the update of an instance that has exited.
void describe_exit(instance& x);

/// Checks that the program and its working directory exist, and may be used.
result<void> check_program(const actors::run_program& x,
                           std::span<const std::string> folders);

} // namespace eventd::runtime
