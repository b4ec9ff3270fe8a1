// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <type_traits>
#include <utility>

#include <boost/asio/compose.hpp>
#include <boost/asio/post.hpp>

#include "runtime/base/net/tls_session.hpp"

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
/// @param room is empty for a write. For a read it is the buffer that `step`
///   fills. If `tls` holds nothing, the socket first reads the encrypted bytes
///   into it, because Asio needs one more system call to wait without reading
template <class Token>
auto async_tls_transfer(tcp_socket& socket, tls_session& tls,
                        net::mutable_buffer room, auto step, Token&& token) {
  using boost::system::error_code;
  // OpenSSL reads the rest of a larger message itself, which saves a copy.
  constexpr size_t first_bytes_max = 4'096;
  return net::async_compose<Token, void(error_code, size_t)>(
    [&socket, &tls, room = net::buffer(room, first_bytes_max), step,
     made = tls_session::progress{}, has_begun = false](
      auto& self, error_code failed = {}, size_t received = 0) mutable -> void {
      if (failed == net::error::eof) // OpenSSL decides what the end means.
        failed = {};
      if (failed || (has_begun && !socket.is_open()))
        return self.complete(failed ? failed : net::error::operation_aborted,
                             0);
      auto is_first = !std::exchange(has_begun, true);
      if (is_first && room.size() > 0 && tls.is_drained()) {
        made.wait = tcp_socket::wait_read;
        return socket.async_read_some(net::buffer(room), std::move(self));
      }
      if (received > 0)
        tls.take(net::buffer(room, received));
      if (is_first || made.wait)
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
