// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include <sys/types.h>

#include "runtime/base/net/net.hpp"

/// Finds out which account of this machine has opened a loopback connection.
/// Threads: any. Blocking: for one question to the kernel or the user database.
namespace eventd::runtime {

/// Returns the owner of the client's socket, as Linux's `sock_diag` reports it.
/// Returns nothing if that socket is closed, or not on this machine.
/// @pre neither address is an IPv4 address that is mapped into IPv6
std::optional<uid_t> owner_of_client(const tcp::endpoint& client,
                                     const tcp::endpoint& server);

/// Whether it is root, eventd's user, or a member of eventd's group.
bool is_trusted_account(uid_t user);

} // namespace eventd::runtime
