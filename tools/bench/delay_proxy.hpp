// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <thread>
#include <vector>

#include "runtime/base/config/node_address.hpp"

namespace eventd::bench {

/// Passes connections on to another IPv4 address. It delays the bytes of each
/// direction by `delay`, and up to `jitter` more or less, and keeps their
/// order. Threads: one for each direction of a connection.
class delay_proxy {
public:
  delay_proxy(runtime::node_address to, std::chrono::microseconds delay,
              std::chrono::microseconds jitter = {});
  delay_proxy(const delay_proxy&) = delete;
  delay_proxy& operator=(const delay_proxy&) = delete;
  ~delay_proxy();

  /// Starts to accept connections. Call it once.
  /// @errors `ec::invalid_config`, `ec::address_in_use`
  result<void> listen(const runtime::node_address& at);

  /// Connections passed on, until now.
  size_t connections() const { return connections_; }

private:
  void accept_all();
  void pass(int from, int to, uint32_t seed);

  const runtime::node_address to_;
  const std::chrono::microseconds delay_;
  const std::chrono::microseconds jitter_;
  int listener_ = -1;
  std::atomic<bool> done_ = false;
  std::atomic<size_t> connections_ = 0;
  std::vector<int> sockets_;         ///< The acceptor's. Closed at the end.
  std::vector<std::thread> threads_; ///< Of the ways.
  std::thread acceptor_;
};

} // namespace eventd::bench
