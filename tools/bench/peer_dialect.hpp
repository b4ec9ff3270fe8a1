// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"

namespace eventd::bench {

/// Ends a line in each of these protocols.
inline constexpr std::string_view line_end = "\r\n";

/// Appends the lowest `bytes` bytes of a number, the highest of them first.
inline void append_big_endian(std::string& out, uint64_t x, size_t bytes) {
  while (bytes > 0)
    out.push_back(static_cast<char>(x >> 8 * --bytes));
}

inline uint64_t read_big_endian(std::string_view bytes) {
  uint64_t out = 0;
  for (auto x : bytes)
    out = out << 8 | static_cast<unsigned char>(x);
  return out;
}

/// What a dialect that knows both is used for. With calls, `append_publish`
/// makes a call, and `stored` counts the answers that repeat its data. `follow`
/// joins the group, and `reply` has the member's answers.
enum class traffic : uint8_t { events, calls };

/// What the bytes that came from a peer say.
struct peer_news {
  size_t ready = 0;  ///< Answers to `hello`, `prepare` and `follow`.
  size_t stored = 0; ///< Publishes that the peer acknowledged.
  /// Events, as they were published. Valid until the next bytes.
  std::vector<std::string_view> events = {};
  std::string reply = {}; ///< What has to be sent back.
};

/// The protocol of a server, as bytes in and out, for one stream
/// and one connection. It keeps bytes until a message is whole.
/// Threads: one at a time. Blocking: never.
class peer_dialect {
public:
  virtual ~peer_dialect() = default;

  /// What a new connection begins with. One `ready` answers.
  virtual std::string hello() = 0;

  /// Makes the stream, empty. One `ready` answers.
  virtual std::string prepare() = 0;

  /// Appends the publish of one event. One `stored` answers.
  virtual void append_publish(std::string& out, std::string_view event) = 0;

  /// Asks for all events of the stream, from the first on, and for those that
  /// come.
  virtual std::string follow() = 0;

  /// Reads on.
  /// @errors eventd's own, or `ec::io_error` with the peer's words or what is
  ///   not understood
  result<peer_news> take(std::string_view bytes);

private:
  /// Reads the first message of `input` and removes it there, if it is whole.
  virtual result<void> take_one(std::string_view& input, peer_news& news) = 0;

  std::string buffer_;
  size_t taken_ = 0; ///< Of the buffer.
};

} // namespace eventd::bench
