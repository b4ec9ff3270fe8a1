// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <boost/beast/core/flat_buffer.hpp>

#include "storage/model/error.hpp"

/// Reads and writes the frames of WebSocket (RFC 6455, RFC 7692). Pure. Beast
/// makes only the handshake: it needs a turn of the I/O thread for each
/// message, cannot share a frame among connections, and fails at a compressed
/// block with BFINAL, which clients may send.
namespace eventd::runtime {

/// The reasons why eventd closes a WebSocket: docs/reference/websocket.md.
enum class close_code : uint16_t {
  normal = 1000,
  going_away = 1001,
  bad_frame = 1002,
  wrong_form = 1003,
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

/// What the messages of a connection are, in both directions.
enum class message_form : uint8_t { text = 1, binary = 2 }; // The opcodes.

/// A server's ping, without a payload.
inline constexpr std::string_view ping_frame{"\x89\x00", 2};

std::string pong_frame(std::string_view payload);

/// Returns a close frame. A long reason is cut between two characters.
std::string close_frame(close_code code, std::string_view reason);

/// Appends a message as one frame. It compresses a large one, without context
/// takeover, so that no message can reveal another.
/// @param window_bits 9 to 15, or 0 if the client takes no compression
void append_data_frame(std::string& out, std::string_view data, int window_bits,
                       message_form form = message_form::text);

/// What a client has sent.
struct incoming {
  enum kind : uint8_t { nothing, data, ping, pong, close, broken };

  kind what = nothing;
  /// Of `data` and `ping`. For `broken` it is the reason, and may be empty.
  std::string_view payload = {};
  close_code code = close_code::normal; ///< To answer `close` and `broken`.
};

/// Turns the bytes from a client into messages.
class message_reader {
public:
  /// @param inflates whether the client may compress
  message_reader(size_t message_bytes_max, bool inflates,
                 message_form form = message_form::text)
    : message_bytes_max_(message_bytes_max), inflates_(inflates),
      is_text_(form == message_form::text) {}

  /// Returns room for the next bytes, and frees what it no longer needs.
  boost::asio::mutable_buffer prepare(size_t bytes);
  void commit(size_t bytes) { input_.commit(bytes); }

  /// Returns the next whole message or control frame, or `nothing` if it needs
  /// more bytes. The view is valid until the next call of this or `prepare`.
  /// @pre it has returned neither `close` nor `broken`
  incoming next();

  size_t held_bytes() const { return input_.size() + message_.size(); }

private:
  struct head;

  incoming check(const head& x) const;
  incoming take_data(const head& x, std::string_view payload);

  const size_t message_bytes_max_;
  const bool inflates_;
  const bool is_text_;
  boost::beast::flat_buffer input_;
  std::string message_;        ///< Joined fragments, or inflated text.
  size_t checked_ = 0;         ///< So much of `message_` is known to be UTF-8.
  bool is_unfinished_ = false; ///< More fragments follow.
  bool is_compressed_ = false;
};

/// Inflates the payload of one message, which does not depend on earlier ones.
/// @errors `ec::payload_too_large`: it has more than `bytes_max` bytes;
///   `ec::invalid_request`: it is not DEFLATE
result<std::string> inflate_message(std::string_view payload, size_t bytes_max);

} // namespace eventd::runtime
