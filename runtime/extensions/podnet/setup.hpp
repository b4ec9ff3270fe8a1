// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/file/file_access.hpp"

/// Opens sockets inside the network of a container before that starts, and
/// passes them to the node. This is a process of its own, because one with
/// threads cannot enter a user namespace.
namespace eventd::runtime {

/// eventd does only this work if it is started as
///   eventd --pod-network NAMESPACE RESOLV_CONF [PID]
/// It enters the network of that process. Without one, it is in a container
/// itself, and keeps that alive until it is killed.
inline constexpr std::string_view pod_setup_flag = "--pod-network";

/// Returns the exit code. The result goes to the `setup_inbox` in the working
/// directory.
/// @param arguments those after the flag
int set_up_pod_network(std::span<char* const> arguments);

/// Receives the result of `set_up_pod_network`. Blocking: never.
class setup_inbox {
public:
  /// @errors `ec::io_error`
  result<void> open(const std::string& directory);

  /// Returns a TCP listener, and two UDP sockets for each of the container's
  /// name servers. The first of these gets the queries that were sent to it,
  /// and the second is connected to it.
  /// @errors `ec::not_ready`: nothing has come yet; `ec::overloaded`: the
  /// sockets are lost; `ec::io_error`: the setup has failed
  result<std::vector<open_file>> take();

private:
  open_file socket_;
};

} // namespace eventd::runtime
