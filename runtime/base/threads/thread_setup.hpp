// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <csignal>

namespace eventd::runtime {

inline constexpr std::array crash_signals{SIGSEGV, SIGBUS,  SIGILL,
                                          SIGFPE,  SIGABRT, SIGTRAP};

/// Lets the calling thread report its own crash. It unblocks `crash_signals`,
/// and gives their handler a stack of its own, in case the usual one overflows.
void prepare_for_crash();

/// The same, and names the thread, for `top` and for that report.
/// @pre `name` has at most 15 characters
void set_up_thread(const char* name);

} // namespace eventd::runtime
