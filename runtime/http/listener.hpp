// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/http/connection_counter.hpp"
#include "runtime/http/router.hpp"
#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

class io_worker;

/// Accepts connections and deals them out to the workers in turn. One of too
/// many gets a 503, whatever it asks for; only an EventSource gets nothing,
/// because it would never come back. With TLS, nobody gets an answer: the
/// handshake is what costs most.
/// Threads: `open` before the context runs; all else its I/O thread.
class listener {
public:
  listener(net::io_context& context, listener_kind kind);

  /// Binds and listens; clients that come now wait until `start`.
  /// Blocking: where `host` is a name, until it is looked up.
  /// @errors `ec::address_in_use` with the address and the reason
  result<void> open(const std::string& host, uint16_t port);

  /// The address that was bound.
  const tcp::endpoint& here() const { return here_; }

  listener_kind kind() const { return kind_; }

  void start(std::vector<io_worker*> workers);
  void close();

private:
  task<> accept();
  result<connection_ticket> admit(const tcp_socket& socket,
                                  const tcp::endpoint& from);
  void refuse(tcp_socket socket, const failure& why);
  bool refuse(tcp_socket& socket, const failure& why, bool may_wait);
  task<> refuse_soon(tcp_socket socket, failure why);

  net::io_context& context_;
  const listener_kind kind_;
  tcp_acceptor acceptor_;
  steady_timer pause_;
  std::vector<io_worker*> workers_;
  uint64_t silent_until_s_ = 0; ///< No log line of refusals before.
  unsigned waiting_ = 0;        ///< Refused connections, for their request.
  tcp::endpoint here_;
};

} // namespace eventd::runtime
