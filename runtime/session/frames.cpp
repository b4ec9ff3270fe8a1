// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/session/frames.hpp"

#include <algorithm>
#include <array>

#include <boost/beast/zlib/inflate_stream.hpp>

#include "actors/text/utf8.hpp"

namespace eventd::runtime {

std::string close_frame(close_code code, std::string_view reason) {
  reason = reason.substr(0, 123); // RFC 6455 5.5
  while (!actors::is_utf8(reason))
    reason.remove_suffix(1);
  auto number = static_cast<uint16_t>(code);
  std::string frame{'\x88', static_cast<char>(reason.size() + 2),
                    static_cast<char>(number >> 8), static_cast<char>(number)};
  return frame.append(reason);
}

/// Without context takeover, no message can reveal another. Small windows keep
/// the memory of a connection small.
boost::beast::websocket::permessage_deflate
deflate_for(std::string_view offer) {
  boost::beast::websocket::permessage_deflate x;
  x.server_enable = true;
  x.server_no_context_takeover = x.client_no_context_takeover = true;
  x.server_max_window_bits = 11;
  if (offer.find("client_max_window_bits") != offer.npos)
    x.client_max_window_bits = 11;
  x.compLevel = 1;
  x.msg_size_threshold = 1'024;
  return x;
}

void frame_disguise::apply(std::span<unsigned char> bytes) {
  while (!bytes.empty()) {
    size_t used = 1;
    if (header_at_ > 0 || payload_left_ == 0) {
      take_header_byte(bytes.front());
    } else {
      used = std::min<uint64_t>(payload_left_, bytes.size());
      payload_left_ -= used;
    }
    bytes = bytes.subspan(used);
  }
}

/// The header of a frame is described in RFC 6455 5.2.
void frame_disguise::take_header_byte(unsigned char& byte) {
  constexpr unsigned text = 1;
  constexpr unsigned binary = 2;
  constexpr unsigned compressed = 0x40;
  auto at = header_at_++;
  if (at == 0) {
    auto opcode = byte & 0x0fU;
    auto hides = opcode == text && (byte & compressed) != 0;
    if (opcode == text || opcode == binary)
      messages_.push_back(hides);
    if (hides)
      byte ^= compressed | text | binary;
    return;
  }
  if (at == 1) {
    auto length = byte & 0x7fU;
    payload_left_ = length < 126 ? length : 0;
    length_end_ = length < 126 ? 2 : length == 126 ? 4 : 10;
    header_end_ = length_end_ + ((byte & 0x80) != 0 ? 4 : 0);
  } else if (at < length_end_) {
    payload_left_ = payload_left_ << 8 | byte;
  }
  if (header_at_ == header_end_)
    header_at_ = 0;
}

void frame_disguise::pop() {
  if (!messages_.empty())
    messages_.erase(messages_.begin());
}

result<std::string> inflate_message(std::string_view payload,
                                    size_t bytes_max) {
  namespace zlib = boost::beast::zlib;
  // The client has left out the end of its last block (RFC 7692 7.2.2).
  auto input = std::string{payload}.append("\x00\x00\xff\xff", 4);
  zlib::inflate_stream stream;
  std::array<char, 4'096> piece{};
  std::string out;
  for (size_t at = 0;;) {
    zlib::z_params z{};
    z.next_in = input.data() + at;
    z.avail_in = input.size() - at;
    z.next_out = piece.data();
    z.avail_out = piece.size();
    boost::system::error_code failed;
    stream.write(z, zlib::Flush::sync, failed);
    at += z.total_in;
    if (z.total_out > bytes_max - out.size())
      return failure{ec::payload_too_large, "the message is too large"};
    out.append(piece.data(), z.total_out);
    if (failed == zlib::error::need_buffers)
      break;
    if (failed == zlib::error::end_of_stream) {
      // More blocks may follow. `data_type` counts the bits that were read
      // beyond this one.
      at -= static_cast<size_t>(z.data_type & 63) / 8;
      stream.reset();
    } else if (failed) {
      return failure{ec::invalid_request, "the message cannot be inflated"};
    }
  }
  if (!actors::is_utf8(out))
    return failure{ec::invalid_event, "the message is not UTF-8"};
  return out;
}

close_code close_code_for(const failure& why) {
  if (why == ec::payload_too_large)
    return close_code::too_big;
  return why == ec::invalid_event ? close_code::bad_text
                                  : close_code::bad_frame;
}

} // namespace eventd::runtime
