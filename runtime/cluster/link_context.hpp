// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <openssl/types.h>

#include "runtime/base/net/clock.hpp"
#include "runtime/base/net/local_account.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/cluster/transport.hpp"
#include "runtime/cluster/trouble_log.hpp"

namespace eventd::runtime {

/// What all connections of one transport share. Threads: the transport's.
struct link_context {
  explicit link_context(transport_options x) : options(std::move(x)) {}

  /// Tells the operator, once a minute for each address and kind.
  void report(trouble kind, const std::string& address,
              const std::string& line) {
    if (troubles.is_due(kind, address, steady_us() / 1'000))
      options.on.warn(line);
  }

  /// A peer gets all data, and without TLS only its account vouches for it.
  /// @pre the peer has sent something, so its socket has an owner
  result<void> check_account(const tcp_socket& socket) const {
    if (!options.checks_accounts)
      return {};
    boost::system::error_code closed;
    auto owner = owner_of_client(socket.remote_endpoint(closed),
                                 socket.local_endpoint(closed));
    if (owner && is_trusted_account(*owner))
      return {};
    return failure{ec::forbidden,
                   owner ? "without --cluster-tls-cert or --insecure, all "
                           "nodes must run as the same user or group"
                         : "the connection was closed, or its user is unknown"};
  }

  /// Calls `on.admit` on another thread, because it may wait for the disk.
  task<result<void>> admit(const hello& theirs, uint32_t version) {
    result<void> answer;
    steady_timer done{io, steady_timer::time_point::max()};
    net::post(admissions, [&] {
      answer = options.on.admit(theirs, version);
      net::post(io, [&] { done.cancel(); });
    });
    co_await done.async_wait(no_throw);
    co_return answer;
  }

  std::chrono::milliseconds timeout() const {
    return std::chrono::milliseconds{options.timeout_ms};
  }

  const transport_options options;
  net::io_context io{1}; ///< One thread runs it.
  std::shared_ptr<SSL_CTX> tls;
  trouble_log troubles;
  /// Called when a node has connected, so that it need not wait for answers.
  std::function<void(uint64_t node)> dial_now;
  net::thread_pool admissions{1}; ///< Has at most one job for each connection.
};

} // namespace eventd::runtime
