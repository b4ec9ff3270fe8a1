// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

class http_session;

/// Why eventd closes a WebSocket: docs/protocol-websocket.md. Beast adds those
/// for frames that break the rules.
enum class close_code : uint16_t {
  going_away = 1001,
  bad_frame = 1002,
  not_text = 1003,
  bad_text = 1007,
  too_big = 1009,
  try_later = 1013,
  silent = 4008,
  piled_up = 4029,
  unauthorized = 4401,
  forbidden = 4403,
  bad_event = 4500,
  no_channel = 4504,
  gap = 4510,
};

inline close_code lock_out_code(const failure& why) {
  return why == ec::forbidden ? close_code::forbidden
                              : close_code::unauthorized;
}

inline constexpr uint64_t websocket_ping_s = 15;

/// One WebSocket connection, which carries text. Whatever is sent in one turn
/// of the I/O thread goes out with one write. Threads: the I/O thread.
class websocket {
public:
  virtual ~websocket() = default;

  /// The next message, as a view until the next call; none: it is over. The
  /// handler of the upgrade calls this until then, and then `finish`.
  virtual task<std::optional<std::string_view>> read() = 0;

  /// Sends what is left, and ends the connection. Clears the two functions.
  virtual task<> finish() = 0;

  /// Never waits. Who could send without end asks `has_room` first. Does
  /// nothing once it closes.
  virtual void send(std::string_view text) = 0;
  virtual void ping() = 0;
  virtual void close(close_code code, std::string_view reason) = 0;

  virtual bool is_open() const = 0;
  virtual bool has_room() const = 0;

  /// Waits until it has room, or is closed.
  virtual task<> wait_for_room() = 0;

  bool was_left = false;       ///< The client has closed it on purpose.
  bool was_locked_out = false; ///< Its token or a right has ended.

  /// Called when bytes arrive, those of a pong included, and when the client
  /// reads from a backlog.
  std::function<void()> on_heard;
  /// Called with each regular ping frame.
  std::function<void()> on_ping;
};

using websocket_ptr = std::shared_ptr<websocket>;

/// Answers the handshake (RFC 6455 4.2), and takes the connection over.
/// @param protocol the subprotocol; a client may also ask for none
/// @returns null if it has refused the request
task<websocket_ptr> accept_websocket(http_session& session,
                                     std::string_view protocol,
                                     uint64_t ping_s = websocket_ping_s);

} // namespace eventd::runtime
