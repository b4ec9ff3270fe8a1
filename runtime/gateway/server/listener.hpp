// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/base/net/net.hpp"
#include "runtime/gateway/server/connection_counter.hpp"

namespace eventd::runtime {

class client_connection;
class io_worker;
class open_file;
struct pod_call;

enum class listener_kind : uint8_t {
  plain,
  tls,
  containers, ///< Plain, and for the containers of workloads.
  exposed,    ///< Plain, and needs a login even if the node checks nobody.
  probes,     ///< Plain, only for health checks, and with limits of its own.
};

/// A socket that was let in, and the I/O thread that it belongs to.
struct accepted_socket {
  io_worker& worker;
  tcp_socket socket;
  connection_ticket ticket;
  listener_kind kind;
  tcp::endpoint peer;
  bool is_trusted_proxy;
  std::shared_ptr<const pod_call> pod = {}; ///< Null for other clients.
};

/// What a listener speaks: docs/internals/add-a-protocol.md. It outlives its
/// connections. Threads: all I/O threads at once.
class wire_protocol {
public:
  virtual ~wire_protocol() = default;

  /// Returns the connection for a socket, on the thread of that socket.
  virtual std::shared_ptr<client_connection> adopt(accepted_socket x) = 0;

  /// Returns what to tell a client that is one too many, in a few bytes.
  /// @param heard what it has sent in its first moments, which may be nothing
  virtual std::string refusal(io_worker& worker, std::string_view heard,
                              const failure& why) = 0;

  /// Returns the URLs by which a delivery may name a listener at `here`.
  virtual std::vector<std::string> urls_of(const tcp::endpoint& /*here*/,
                                           listener_kind /*kind*/) const {
    return {};
  }
};

/// One row in a node's table of listeners.
struct listener_spec {
  std::string host;
  uint16_t port = 0; ///< 0: any free port.
  listener_kind kind = listener_kind::plain;
  std::shared_ptr<wire_protocol> protocol;
};

/// Accepts connections and deals them out to the workers in turn. One of too
/// many gets the refusal of its protocol. With TLS it gets no answer, because
/// the handshake is what costs most.
/// Threads: `open` before the workers run; all else that of the first one.
class listener {
public:
  listener(listener_spec spec, std::vector<io_worker*> workers);

  /// Binds and listens; clients that come now wait until `start`.
  /// Blocking: where the host is a name, until it is looked up.
  /// @errors `ec::address_in_use` with the address and the reason
  result<void> open();

  /// The address that was bound.
  const tcp::endpoint& here() const { return here_; }
  listener_kind kind() const { return spec_.kind; }

  void start();
  void close();

  /// Takes a connection that was accepted in the network of a container.
  void take(open_file accepted, pod_call call);

private:
  task<> accept();
  io_worker& next_worker() { return *workers_[turn_++ % workers_.size()]; }
  void hand_over(io_worker& worker, tcp_socket socket,
                 const tcp::endpoint& from,
                 std::shared_ptr<const pod_call> pod);
  result<connection_ticket> admit(const tcp_socket& socket,
                                  net::ip::address from, bool is_shared);
  task<> refuse(tcp_socket socket, failure why);

  const listener_spec spec_;
  const std::vector<io_worker*> workers_;
  io_worker& home_;
  tcp_acceptor acceptor_;
  steady_timer pause_;
  unsigned waiting_ = 0; ///< Refused connections, for their request.
  size_t turn_ = 0;
  tcp::endpoint here_;
};

} // namespace eventd::runtime
