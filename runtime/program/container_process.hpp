// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>

#include <sys/types.h>

/// What /proc tells about process 1 of a container, by its id on this machine.
/// Threads: any. Blocking: for milliseconds.
namespace eventd::runtime {

/// Whether the container listens on the port, and not only on its loopback
/// address. Returns none if eventd cannot see the process.
std::optional<bool> listens_in_container(pid_t process, uint16_t port);

/// Whether SIGTERM would kill the process, were it not process 1. Linux drops
/// the signals for which process 1 has no handler. False if in doubt.
bool would_die_of_sigterm(pid_t process);

} // namespace eventd::runtime
