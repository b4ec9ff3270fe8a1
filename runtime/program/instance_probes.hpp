// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>

#include "runtime/file/slow_work.hpp"
#include "runtime/program/instance.hpp"

/// Finds out when an instance listens, and how it takes a signal.
/// Threads: the context's. Blocking: never.
namespace eventd::runtime {

/// Returns a port on which nobody listens at the moment, or 0 if there is none.
uint16_t unused_port(io_executor executor);

/// Tries the port of the instance until it listens or ends, and then sets the
/// `address` of its news. The pauses grow with the time that it has taken.
task<> await_listening(std::shared_ptr<instance> x, slow_work& work);

/// Whether SIGTERM would kill the process, were it not process 1. Linux drops
/// the signals for which process 1 has no handler. False if in doubt.
/// Threads: any. Blocking: reads /proc, for milliseconds.
/// @param process the id on this machine of a container's process 1
bool would_die_of_sigterm(pid_t process);

} // namespace eventd::runtime
