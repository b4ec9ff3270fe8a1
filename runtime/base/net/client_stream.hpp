// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// The largest piece of a stream. A stream never buffers more than this.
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

  /// Returns the answer's header fields in their order. The views are valid
  /// until the stream is destroyed.
  std::span<const cloudevents::field> fields() const;

  /// Waits for the next piece of the body, and returns it without its framing.
  /// Only one call may run at a time. If the stream is destroyed meanwhile, the
  /// call fails with `ec::unreachable`.
  /// @returns 1 to `stream_piece_bytes_max` bytes; at the end, and on every
  ///   later call, an empty string
  /// @errors `ec::timeout`: nothing came in `timeout_ms`, but the stream can
  ///   still be used. `ec::unreachable`: it was cut off, with the reason in
  ///   words
  task<result<std::string>> next(int64_t timeout_ms);

private:
  std::shared_ptr<state> state_;
};

} // namespace eventd::runtime
