// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <type_traits>
#include <utility>

#include <boost/asio/compose.hpp>
#include <boost/asio/post.hpp>

#include "runtime/net/tls_session.hpp"

/// Reads and writes with TLS as operations of Asio.
namespace eventd::runtime {

/// Returns the first buffer that is not empty.
auto first_buffer(const auto& buffers) {
  auto at = net::buffer_sequence_begin(buffers);
  std::decay_t<decltype(*at)> found;
  for (; found.size() == 0 && at != net::buffer_sequence_end(buffers); ++at)
    found = *at;
  return found;
}

/// Calls `step`, which returns a `tls_session::progress`, until it no longer
/// has to wait.
/// @param awaits_bytes waits before the first step. Between requests, a read
///   that finds nothing would cost a system call and a buffer
template <class Token>
auto async_tls_transfer(tcp_socket& socket, bool awaits_bytes, auto step,
                        Token&& token) {
  using boost::system::error_code;
  return net::async_compose<Token, void(error_code, size_t)>(
    [&socket, awaits_bytes, step, made = tls_session::progress{},
     has_begun = false](auto& self, error_code failed = {}) mutable -> void {
      if (failed || (has_begun && !socket.is_open()))
        return self.complete(failed ? failed : net::error::operation_aborted,
                             0);
      auto is_first = !std::exchange(has_begun, true);
      if (is_first && awaits_bytes)
        made.wait = tcp_socket::wait_read;
      else if (is_first || made.wait)
        made = step();
      if (auto wait = made.wait)
        socket.async_wait(*wait, std::move(self));
      else if (is_first) // A handler must not run inside its own initiation.
        net::post(socket.get_executor(), std::move(self));
      else
        self.complete(made.failed, made.bytes);
    },
    token, socket);
}

} // namespace eventd::runtime
