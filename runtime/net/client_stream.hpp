// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "runtime/cloudevents/cloudevents.hpp"
#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// A piece of a stream has at most so many bytes, and a stream holds no more
/// than that.
inline constexpr size_t stream_piece_bytes_max = size_t{256} << 10;

/// An answer that is read piece by piece, and that may have no end. It has a
/// connection of its own, which is closed when the stream is destroyed.
/// `client::open_stream` makes it.
/// Threads: the I/O thread. Blocking: never.
class client_stream {
public:
  struct state;

  explicit client_stream(std::shared_ptr<state> x) : state_(std::move(x)) {}
  ~client_stream();
  client_stream(const client_stream&) = delete;
  client_stream& operator=(const client_stream&) = delete;

  unsigned status() const;

  /// Of the answer, in their order. Views until the stream is destroyed.
  std::span<const cloudevents::field> fields() const;

  /// Waits for what follows of the body, without its framing. Call it again
  /// only after it has answered. If the stream is destroyed before, it answers
  /// with `ec::unreachable`.
  /// @returns 1 to `stream_piece_bytes_max` bytes; an empty string: the end,
  ///   also each time that it is asked again
  /// @errors `ec::timeout`: nothing came in `timeout_ms`. The stream goes on:
  ///   it can be asked again. `ec::unreachable`: it was cut off, with the
  ///   reason in words
  task<result<std::string>> next(int64_t timeout_ms);

private:
  std::shared_ptr<state> state_;
};

} // namespace eventd::runtime
