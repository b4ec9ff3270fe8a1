// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <memory>

#include "runtime/net/net.hpp"
#include "runtime/net/tls_context.hpp"

namespace eventd::runtime {

/// Gives the context the certificates of the system, if it wants them. Call it
/// before each handshake. OpenSSL would read them during the handshake, on the
/// I/O thread. This reads the same files on another thread, and again when they
/// have changed.
/// @errors `ec::timeout`: the files have never answered, also not by `end`
task<result<void>> trust_system(std::shared_ptr<const tls_context> context,
                                std::chrono::steady_clock::time_point end);

} // namespace eventd::runtime
