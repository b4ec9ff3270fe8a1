// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/beast/websocket/option.hpp>

#include "runtime/session/websocket.hpp"
#include "storage/model/error.hpp"

/// The work on WebSocket frames that eventd does not leave to Beast. It
/// inflates messages itself (RFC 7692), because Beast fails the connection at a
/// block with BFINAL, which clients may send.
namespace eventd::runtime {

/// Returns a close frame. A long reason is cut between two characters.
std::string close_frame(close_code code, std::string_view reason);

/// Returns the settings for a client that offers these extensions.
boost::beast::websocket::permessage_deflate deflate_for(std::string_view offer);

/// Makes each compressed text message of a client look like a plain binary one,
/// so that Beast checks its frames and leaves its payload as it is.
class frame_disguise {
public:
  /// Takes the next bytes from the client, and changes them in place.
  void apply(std::span<unsigned char> bytes);

  /// Whether the oldest message that was not yet `pop`ped is disguised.
  bool is_disguised() const { return !messages_.empty() && messages_.front(); }

  void pop();

private:
  void take_header_byte(unsigned char& byte);

  /// For each message that has begun, whether it is disguised. One read of the
  /// socket bounds their number.
  std::vector<bool> messages_;
  /// What is left of the frame's payload. It grows while the header is read.
  uint64_t payload_left_ = 0;
  size_t header_at_ = 0;
  size_t length_end_ = 0; ///< Where the length ends in the header.
  size_t header_end_ = 0;
};

/// Inflates the payload of one message, which does not depend on earlier ones.
/// @errors `ec::payload_too_large`: it has more than `bytes_max` bytes;
///   `ec::invalid_request`: it is not DEFLATE; `ec::invalid_event`: not UTF-8
result<std::string> inflate_message(std::string_view payload, size_t bytes_max);

/// Returns the close code for a failure of `inflate_message`.
close_code close_code_for(const failure& why);

} // namespace eventd::runtime
