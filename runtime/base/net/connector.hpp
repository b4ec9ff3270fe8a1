// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

/// How long an address may be silent before the next is tried beside it.
inline constexpr std::chrono::milliseconds next_address_delay{250};

/// How many sockets one connection may use at a time. Beyond it, the oldest
/// attempt is given up.
inline constexpr size_t connect_attempts_max = 4;

/// Returns the addresses with IPv4 and IPv6 taking turns. The first one stays
/// first, and each family keeps its order (RFC 8305 4).
std::vector<tcp::endpoint> by_turns(const std::vector<tcp::endpoint>& places);

/// Connects to whichever address of a server answers first, so that a silent
/// one costs only a short delay (RFC 8305 5). It has no timeout: its owner
/// calls `cancel`. Threads: the I/O thread. Blocking: never.
class connector {
public:
  using error_code = boost::system::error_code;
  /// Is called with each socket after it is opened, and before it connects.
  using preparation = std::function<void(tcp_socket&, const tcp::endpoint&)>;

  /// Replaces `socket` with the connected one. One call may run at a time.
  /// @returns the error of the address that failed last, if all have failed
  task<error_code> connect(tcp_socket& socket,
                           std::vector<tcp::endpoint> places,
                           preparation prepare = {});

  /// Ends the call that is running, if any, with `operation_aborted`.
  void cancel();

private:
  struct race;

  std::weak_ptr<race> running_;
};

} // namespace eventd::runtime
