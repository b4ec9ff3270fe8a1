// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/base/net/server_socket.hpp"
#include "runtime/gateway/access/caller.hpp"
#include "runtime/gateway/server/worker.hpp"

namespace eventd::runtime {

/// The connection of one client, in any protocol. It is counted, and a node
/// that stops waits for it, until it is destroyed. Threads: the I/O thread.
class client_connection {
public:
  explicit client_connection(accepted_socket x);
  /// For work inside the node in the name of a caller. Its socket is closed.
  client_connection(io_worker& worker, std::shared_ptr<access::caller> caller);
  virtual ~client_connection();
  client_connection(const client_connection&) = delete;
  client_connection& operator=(const client_connection&) = delete;

  /// Reads the PROXY header if the peer may send one, and then calls `run`.
  task<> start(wire_protocol& protocol);

  /// Serves the client. The connection lives until this returns, and is then
  /// closed.
  virtual task<> run() = 0;

  /// Closes, and logs a hint if TLS may have failed for a PROXY header.
  void after_run();

  /// Checks deadlines, and that the caller still has its rights.
  virtual void pass_second() = 0;

  /// The node stops: finish what has begun, and return from `run`.
  virtual void drain() = 0;

  /// The node is cut off: tell the client why, and make it connect again. It
  /// is called every second while that lasts.
  virtual void dismiss(const failure& /*why*/) { close(); }

  /// Cuts the connection, so that `run` returns soon.
  virtual void close() { socket_->close(); }

  io_worker& worker() const { return worker_; }
  server_shared& shared() const { return worker_.shared(); }
  runtime::bus& bus() const { return worker_.bus(); }
  const gateway_limits& bounds() const { return shared().options.bounds; }
  const std::shared_ptr<server_socket>& socket() const { return socket_; }
  const std::shared_ptr<access::caller>& caller() const { return caller_; }

  /// Identifies the caller by a token, or if that is empty by its certificate.
  /// It is for protocols whose clients log in once. A refusal goes to the audit
  /// log as one of `what`.
  /// @errors `ec::unauthorized`; `ec::not_ready`: the node cannot serve now;
  ///   `ec::shutting_down`: it is cut off
  task<result<void>> log_in(std::string token, access::action what);

  /// The same, but the password may also be that of an AmqpUser. It waits for a
  /// node that is starting, and refuses a caller that stays anonymous.
  /// @errors also `ec::overloaded`
  task<result<void>> log_in(std::string user, std::string password,
                            access::action what);

protected:
  /// This is where a failed TLS handshake shows.
  void log_read_error(std::string_view protocol,
                      const boost::system::error_code& failed) const;

  /// Takes the address that a trusted proxy has passed on as the caller's, and
  /// counts it. Without one, the proxy's own address stands for its client.
  /// @errors `ec::overloaded`
  result<void> admit_forwarded(const std::optional<net::ip::address>& client);

  /// Undoes `admit_forwarded`, as the proxy may serve another client next.
  void forget_forwarded();

  /// Call it with first bytes that the protocol does not understand. If they
  /// are a PROXY header, it logs and returns which flags that needs.
  result<void> check_no_proxy_preface(std::string_view bytes);

  /// Closes, and frees the client's place although `run` still waits.
  void abandon();

  io_worker& worker_;
  const tcp::endpoint peer_;
  const proxy_header proxy_header_; ///< `none` unless the peer is trusted.
  const listener_kind listener_;
  const std::shared_ptr<const pod_call> pod_; ///< Null for other clients.
  const std::shared_ptr<server_socket> socket_;
  const std::shared_ptr<access::caller> caller_;

private:
  task<result<void>> try_token(std::string token);
  task<result<void>> try_login(std::string password);
  bool is_open_to(std::string_view user, std::string_view password) const;
  task<result<void>> try_password(std::string user, std::string password);
  task<> run_behind_proxy(wire_protocol& protocol);
  task<result<void>> take_proxy_preface();
  task<> turn_away(wire_protocol& protocol, failure why);

  connection_ticket ticket_;           ///< Null once it is abandoned.
  connection_ticket forwarded_ticket_; ///< Of the client behind a proxy.
  bool is_abandoned_ = false;
};

} // namespace eventd::runtime
