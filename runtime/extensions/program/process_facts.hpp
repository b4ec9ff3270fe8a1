// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

/// What /proc says about processes. Threads: any. Blocking: for milliseconds.
namespace eventd::runtime {

/// Whether these processes and their descendants together use more memory. It
/// counts the pages that they have touched, but not those of files.
/// @param each_alone compares each process with the limit, and not their sum
bool uses_more_memory(const std::vector<pid_t>& roots, uint64_t bytes_max,
                      bool each_alone = false);

/// Whether a connection to this port of 127.0.0.1 would reach one of these
/// processes or their descendants, and could reach no other.
bool owns_port(const std::vector<pid_t>& roots, uint16_t port);

/// Whether the container listens on the port, and not only on its loopback
/// address. Returns none if eventd cannot see the process.
std::optional<bool> listens_in_container(pid_t process, uint16_t port);

/// Whether SIGTERM would kill the process, were it not process 1. Linux drops
/// the signals for which process 1 has no handler. False if in doubt.
/// @param process the id on this machine of a container's process 1
bool would_die_of_sigterm(pid_t process);

/// Returns the paths of eventd's dynamic loader, its program, and its
/// libraries.
std::vector<std::string> own_program_files();

/// Returns "pid:[4026531836]". Process ids mean the same where this is equal.
std::string process_namespace();

/// Returns a word for that namespace that no other machine has.
std::string machine_word();

/// Returns "PID.START" for this process. Linux reuses only the first part.
std::string process_word();

/// Whether the eventd that has named an instance "eventd-NODE-PID.START-N" has
/// ended. False if in doubt.
/// @pre it had our `process_namespace`
bool is_orphan(std::string_view name);

} // namespace eventd::runtime
