// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/gateway/bus/channel_feed.hpp"
#include "runtime/gateway/bus/downstream.hpp"
#include "runtime/gateway/websocket/frames.hpp"

namespace eventd::runtime {

class http_session;

inline close_code lock_out_code(const failure& why) {
  return why == ec::forbidden ? close_code::forbidden
                              : close_code::unauthorized;
}

inline constexpr uint64_t websocket_ping_s = 15;

/// One WebSocket connection, for text or for bytes. What is sent in one turn
/// of the I/O thread goes out with one write. Threads: the I/O thread.
class websocket : public downstream {
public:
  /// Returns the next message, or nothing when the connection has ended. The
  /// view is valid until the next call. The handler of the upgrade reads until
  /// the end, and then calls `finish`. Messages that have arrived together are
  /// returned in one turn of the I/O thread, up to a limit.
  virtual task<std::optional<std::string_view>> read() = 0;

  /// Sends what is left, and ends the connection. Clears the two functions.
  virtual task<> finish() = 0;

  /// It never waits, so a caller that could send without end must check
  /// `has_room` first. It does nothing once the connection closes.
  virtual void send(std::string_view text) = 0;
  virtual void close(close_code code, std::string_view reason) = 0;

  /// Unlike `is_open`, this also notices an end behind unread messages.
  virtual bool has_client_left() = 0;

  /// Sends the message that `text_of()` returns for event `i`. Its frame is
  /// made once for all connections that name the same `form`.
  void send_shared(feed_page& page, size_t i, std::string_view form,
                   const auto& text_of) {
    auto& frame = page.encoded(i, form, window_bits_);
    if (frame.empty())
      append_data_frame(frame, text_of(), window_bits_, form_);
    send_frame(frame);
  }

  /// Called when bytes arrive, those of a pong included, and when the client
  /// reads from a backlog.
  std::function<void()> on_heard;
  /// Called with each regular ping frame.
  std::function<void()> on_ping;

protected:
  websocket(int window_bits, message_form form)
    : window_bits_(window_bits), form_(form) {}

  virtual void send_frame(std::string_view frame) = 0;

  const int window_bits_; ///< As in `append_data_frame`.
  const message_form form_;
};

using websocket_ptr = std::shared_ptr<websocket>;

/// Answers the handshake (RFC 6455 4.2), and takes the connection over.
/// @param protocol the subprotocol; a client may also ask for none
/// @returns null if it has refused the request
task<websocket_ptr> accept_websocket(http_session& session,
                                     std::string_view protocol,
                                     uint64_t ping_s = websocket_ping_s,
                                     message_form form = message_form::text);

} // namespace eventd::runtime
