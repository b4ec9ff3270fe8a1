// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/amqp/session.hpp"

namespace eventd::runtime::amqp {

/// What the audit log shows if a login is refused or ends.
inline constexpr access::action logging_in{.verb = "login", .path = "amqp"};

/// Opens a connection: the login, the limits and the virtual host.
/// Threads: the I/O thread.
class handshake {
public:
  explicit handshake(session& client) : client_(client) {}

  /// Sends connection.start.
  void begin();

  /// Takes the next method of the client. After connection.open, only
  /// connection.update-secret is expected.
  task<outcome<>> take(const method& x);

  bool is_done() const { return next_ == method_id::connection_update_secret; }

  /// Whether a change of bindings may have been answered without this node. The
  /// others skip it only when they have not heard from it for a while.
  bool may_be_stale() const;

  /// Returns when the node knows all queues and bindings of the cluster.
  task<outcome<>> catch_up();

  uint16_t channels_max = 0;
  uint16_t heartbeat_s = 0;

private:
  task<outcome<>> log_in(login given);
  task<outcome<>> renew_token(std::string token);
  task<outcome<>> start(const method& x);
  outcome<> tune(const method& x);
  task<outcome<>> open(const method& x);

  session& client_;
  method_id next_ = method_id::connection_start_ok;
};

} // namespace eventd::runtime::amqp
