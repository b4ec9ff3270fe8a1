// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/websocket/frames.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <optional>

#include <boost/beast/zlib/deflate_stream.hpp>
#include <boost/beast/zlib/inflate_stream.hpp>

#include "actors/base/text/utf8.hpp"

namespace eventd::runtime {

namespace {

/// Smaller messages are sent as they are.
constexpr size_t deflated_bytes_min = 1'024;

/// The first byte of a frame: RFC 6455 5.2.
namespace frame_bits {
constexpr unsigned last = 0x80;
constexpr unsigned compressed = 0x40;
constexpr unsigned reserved = 0x30;
constexpr unsigned opcode = 0x0f;

constexpr unsigned continuation = 0;
constexpr unsigned text = 1;
constexpr unsigned binary = 2;
constexpr unsigned close = 8;
constexpr unsigned ping = 9;
constexpr unsigned pong = 10;
} // namespace frame_bits

constexpr size_t frame_mask_bytes = 4;
constexpr size_t control_payload_bytes_max = 125;

uint64_t big_endian_of(std::string_view bytes) {
  uint64_t x = 0;
  for (auto byte : bytes)
    x = x << 8 | static_cast<unsigned char>(byte);
  return x;
}

/// Returns how many bytes follow the second one in the shortest header.
size_t extra_length_bytes(uint64_t length) {
  return length < 126 ? 0 : length < 65'536 ? 2 : 8;
}

void append_last_frame(std::string& out, unsigned bits,
                       std::string_view payload) {
  auto size = payload.size();
  auto extra = extra_length_bytes(size);
  out.push_back(static_cast<char>(frame_bits::last | bits));
  out.push_back(static_cast<char>(extra == 0 ? size : extra == 2 ? 126 : 127));
  while (extra-- > 0)
    out.push_back(static_cast<char>(size >> 8 * extra));
  out.append(payload);
}

/// RFC 6455 5.3. The mask stands before the payload.
void unmask_payload(char* payload, size_t size) {
  std::array<char, 8> mask{};
  std::memcpy(mask.data(), payload - frame_mask_bytes, frame_mask_bytes);
  std::memcpy(mask.data() + frame_mask_bytes, mask.data(), frame_mask_bytes);
  auto wide_mask = std::bit_cast<uint64_t>(mask);
  size_t at = 0;
  for (uint64_t word = 0; size - at >= sizeof word; at += sizeof word) {
    std::memcpy(&word, payload + at, sizeof word);
    word ^= wide_mask;
    std::memcpy(payload + at, &word, sizeof word);
  }
  for (; at < size; ++at)
    payload[at] = static_cast<char>(payload[at] ^ mask[at % mask.size()]);
}

incoming broken_frame(close_code code = close_code::bad_frame,
                      std::string_view reason = {}) {
  return {incoming::broken, reason, code};
}

/// RFC 6455 5.5.1 and 7.4.
incoming read_close_frame(std::string_view payload) {
  if (payload.empty())
    return {incoming::close};
  auto code = big_endian_of(payload.substr(0, 2));
  auto is_allowed = (code >= 1000 && code <= 1003)
                    || (code >= 1007 && code <= 1013) || code >= 3000;
  if (!is_allowed || !actors::is_utf8(payload.substr(2)))
    return broken_frame();
  return {incoming::close, {}, static_cast<close_code>(code)};
}

/// Returns `text` without a character at its end that may be incomplete.
std::string_view without_open_character(std::string_view text) {
  for (size_t back = 1; back <= std::min<size_t>(3, text.size()); ++back) {
    auto byte = static_cast<unsigned char>(text[text.size() - back]);
    if (byte < 0x80)
      break;
    if (byte >= 0xc0)
      return text.substr(0, text.size() - back);
  }
  return text;
}

/// Returns nothing if it fails. The message can then be sent as it is.
std::optional<std::string> deflate_message(std::string_view text,
                                           int window_bits) {
  namespace zlib = boost::beast::zlib;
  // It keeps only its memory from one message to the next.
  thread_local zlib::deflate_stream stream;
  stream.reset(1, window_bits, 4, zlib::Strategy::normal);
  std::string out(zlib::deflate_upper_bound(text.size()) + 16, '\0');
  zlib::z_params z{};
  z.next_in = text.data();
  z.avail_in = text.size();
  z.next_out = out.data();
  z.avail_out = out.size();
  boost::system::error_code failed;
  stream.write(z, zlib::Flush::sync, failed);
  if (failed || z.avail_in > 0 || z.avail_out == 0)
    return std::nullopt;
  out.resize(z.total_out - 4); // RFC 7692 7.2.1
  return out;
}

} // namespace

std::string pong_frame(std::string_view payload) {
  std::string frame;
  append_last_frame(frame, frame_bits::pong, payload);
  return frame;
}

std::string close_frame(close_code code, std::string_view reason) {
  reason = reason.substr(0, control_payload_bytes_max - 2);
  while (!actors::is_utf8(reason))
    reason.remove_suffix(1);
  auto number = static_cast<uint16_t>(code);
  std::string frame{'\x88', static_cast<char>(reason.size() + 2),
                    static_cast<char>(number >> 8), static_cast<char>(number)};
  return frame.append(reason);
}

void append_data_frame(std::string& out, std::string_view data, int window_bits,
                       message_form form) {
  auto opcode = static_cast<unsigned>(form);
  if (window_bits > 0 && data.size() >= deflated_bytes_min)
    if (auto packed = deflate_message(data, window_bits))
      return append_last_frame(out, opcode | frame_bits::compressed, *packed);
  append_last_frame(out, opcode, data);
}

/// RFC 6455 5.2.
struct message_reader::head {
  /// Returns nothing if `bytes` ends before the length does.
  static std::optional<head> read(std::string_view bytes) {
    if (bytes.size() < 2)
      return std::nullopt;
    head x;
    x.bits = static_cast<unsigned char>(bytes[0]);
    x.is_masked = (bytes[1] & 0x80) != 0;
    x.length = bytes[1] & 0x7f;
    x.length_bytes = x.length < 126 ? 0 : x.length == 126 ? 2 : 8;
    if (bytes.size() < 2 + x.length_bytes)
      return std::nullopt;
    if (x.length_bytes > 0)
      x.length = big_endian_of(bytes.substr(2, x.length_bytes));
    return x;
  }

  bool has(unsigned bit) const { return (bits & bit) != 0; }
  unsigned opcode() const { return bits & frame_bits::opcode; }
  size_t size() const { return 2 + length_bytes + frame_mask_bytes; }

  unsigned bits = 0;
  bool is_masked = false;
  size_t length_bytes = 0;
  uint64_t length = 0; ///< Of the payload.
};

boost::asio::mutable_buffer message_reader::prepare(size_t bytes) {
  if (input_.capacity() > 2 * (input_.size() + bytes))
    input_.shrink_to_fit();
  return input_.prepare(bytes);
}

incoming message_reader::next() {
  if (!is_unfinished_ && !message_.empty())
    std::string{}.swap(message_);
  for (;;) {
    auto* begin = static_cast<char*>(input_.data().data());
    auto x = head::read({begin, input_.size()});
    if (!x)
      return {};
    if (auto problem = check(*x); problem.what == incoming::broken)
      return problem;
    if (input_.size() < x->size() + x->length)
      return {};
    unmask_payload(begin + x->size(), x->length);
    std::string_view payload{begin + x->size(), x->length};
    input_.consume(x->size() + x->length);
    if (x->opcode() == frame_bits::ping)
      return {incoming::ping, payload};
    if (x->opcode() == frame_bits::pong)
      return {incoming::pong};
    if (x->opcode() == frame_bits::close)
      return read_close_frame(payload);
    if (auto got = take_data(*x, payload); got.what != incoming::nothing)
      return got;
  }
}

/// Returns `broken` if the header alone is a reason to close.
incoming message_reader::check(const head& x) const {
  auto opcode = x.opcode();
  auto is_control = opcode >= frame_bits::close && opcode <= frame_bits::pong;
  auto is_first = opcode == frame_bits::text || opcode == frame_bits::binary;
  auto is_in_place = is_control ? x.has(frame_bits::last)
                                    && x.length <= control_payload_bytes_max
                     : is_unfinished_ ? opcode == frame_bits::continuation
                                      : is_first;
  if (!is_in_place || !x.is_masked || x.has(frame_bits::reserved)
      || (x.has(frame_bits::compressed) && !(inflates_ && is_first))
      || x.length_bytes != extra_length_bytes(x.length))
    return broken_frame();
  if (!is_control && x.length > message_bytes_max_ - message_.size())
    return broken_frame(close_code::too_big);
  if (opcode == (is_text_ ? frame_bits::binary : frame_bits::text))
    return broken_frame(close_code::wrong_form, is_text_
                                                  ? "messages must be text"
                                                  : "messages must be binary");
  return {};
}

incoming message_reader::take_data(const head& x, std::string_view payload) {
  if (!is_unfinished_) {
    is_compressed_ = x.has(frame_bits::compressed);
    checked_ = 0;
  }
  is_unfinished_ = !x.has(frame_bits::last);
  // A message in one frame stays where it is.
  auto text = payload;
  if (is_unfinished_ || !message_.empty())
    text = message_.append(payload);
  if (is_text_ && !is_compressed_) {
    auto fresh = text.substr(checked_);
    if (is_unfinished_)
      fresh = without_open_character(fresh);
    if (!actors::is_utf8(fresh))
      return broken_frame(close_code::bad_text);
    checked_ += fresh.size();
  }
  if (is_unfinished_)
    return {};
  if (!is_compressed_)
    return {incoming::data, text};
  auto inflated = inflate_message(text, message_bytes_max_);
  if (!inflated) {
    message_ = inflated.error().detail;
    auto is_large = inflated.error() == ec::payload_too_large;
    return broken_frame(is_large ? close_code::too_big : close_code::bad_frame,
                        message_);
  }
  if (is_text_ && !actors::is_utf8(*inflated))
    return broken_frame(close_code::bad_text, "the message is not UTF-8");
  message_ = std::move(*inflated);
  return {incoming::data, message_};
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
  return out;
}

} // namespace eventd::runtime
