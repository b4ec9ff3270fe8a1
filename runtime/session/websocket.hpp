// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/bus/downstream.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

class http_session;

/// The reasons why eventd closes a WebSocket: docs/reference/websocket.md.
/// Beast has more codes, for frames that break the rules.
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
class websocket : public downstream {
public:
  /// Returns the next message, or nothing when the connection has ended. The
  /// view is valid until the next call. The handler of the upgrade reads until
  /// the end, and then calls `finish`.
  virtual task<std::optional<std::string_view>> read() = 0;

  /// Sends what is left, and ends the connection. Clears the two functions.
  virtual task<> finish() = 0;

  /// It never waits, so a caller that could send without end must check
  /// `has_room` first. It does nothing once the connection closes.
  virtual void send(std::string_view text) = 0;
  virtual void close(close_code code, std::string_view reason) = 0;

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
