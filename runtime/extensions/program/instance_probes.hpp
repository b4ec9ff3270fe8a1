// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>

#include "runtime/base/config/source_config.hpp"
#include "runtime/base/file/slow_work.hpp"
#include "runtime/extensions/program/instance.hpp"

/// Finds out when an instance listens, and runs its probes.
/// Threads: the context's. Blocking: never.
namespace eventd::runtime {

/// Tries the port of the instance until it listens or ends, and then sets the
/// `address` of its update. The pauses grow with the time that it has taken.
task<> await_listening(std::shared_ptr<instance> x, slow_work& work);

/// Runs the probes until the instance ends, and sets the `probe_problem` of its
/// updates. If that for start or liveness fails, it sets `kill_at`.
/// @param allowed must live as long as the context runs
task<> run_probes(std::shared_ptr<instance> x, slow_work& work,
                  const source_config& allowed);

} // namespace eventd::runtime
