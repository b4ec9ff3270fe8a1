// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/base/file/slow_work.hpp"
#include "runtime/extensions/program/instance.hpp"

/// Kills the programs that exceed a limit. Linux could do that only with
/// cgroups, which eventd may not be allowed to create.
/// Threads: the context's. Blocking: never.
namespace eventd::runtime {

/// Also sets their `marked`. It looks at each process of the machine.
/// @param begin how all their marks begin
task<> limit_processes(std::vector<std::shared_ptr<instance>> all,
                       std::string begin, size_t processes_max,
                       slow_work& work);

/// @returns when to call it again
task<wakeup::clock::time_point>
limit_memory(std::vector<std::shared_ptr<instance>> all, slow_work& work);

} // namespace eventd::runtime
