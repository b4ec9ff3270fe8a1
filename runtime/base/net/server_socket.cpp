// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/server_socket.hpp"

#include <boost/asio/ip/basic_resolver.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

namespace eventd::runtime {

server_socket::server_socket(tcp_socket socket, SSL_CTX* tls)
  : socket_(std::move(socket)),
    tls_(tls ? std::make_unique<tls_session>(socket_, tls) : nullptr) {
  error_code ignored;
  socket_.set_option(tcp::no_delay{true}, ignored);
}

tls_session::progress server_socket::move_now(net::mutable_buffer into) {
  if (!is_open())
    return {0, {}, net::error::bad_descriptor};
  if (into.size() == 0)
    return {};
  auto step = tls_->read_now(into);
  if (step.failed && ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST) {
    constexpr std::string_view hint
      = "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n"
        "Content-Length: 35\r\n\r\nthis port speaks TLS: use https://\n";
    ::send(socket_.native_handle(), hint.data(), hint.size(),
           MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  return step;
}

/// Like a plain socket, it writes only a part if the kernel's buffer is full.
tls_session::progress server_socket::move_now(net::const_buffer from) {
  size_t sent = 0;
  while (sent < from.size()) {
    auto step = tls_->write_now(from + sent);
    if (step.wait && sent > 0)
      break;
    if (step.bytes == 0)
      return step;
    sent += step.bytes;
  }
  return {sent, {}, {}};
}

size_t server_socket::received_bytes() {
  error_code ignored; // The next read reports it.
  auto decrypted = tls_ ? SSL_pending(tls_->native()) : 0;
  return socket_.available(ignored) + static_cast<size_t>(decrypted);
}

bool server_socket::has_ended() {
  if (tls_)
    return tls_->peek_now().failed.failed();
  char byte = 0;
  auto n = ::recv(socket_.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return n == 0 || (n < 0 && errno != EAGAIN);
}

bool server_socket::has_hung_up() {
  pollfd state{socket_.native_handle(), POLLRDHUP, 0};
  return !is_open() || ::poll(&state, 1, 0) > 0;
}

void server_socket::end_sending() {
  if (tls_ && is_open())
    tls_->send_close_notify();
  error_code ignored;
  socket_.shutdown(tcp::socket::shutdown_send, ignored);
}

void server_socket::close() {
  if (tls_ && is_open())
    tls_->send_close_notify();
  error_code ignored;
  socket_.close(ignored);
}

boost::system::error_code listen_at(tcp_acceptor& acceptor,
                                    const std::string& host, uint16_t port) {
  boost::system::error_code failed;
  tcp::endpoint at{net::ip::make_address(host, failed), port};
  if (failed) {
    net::ip::basic_resolver<tcp, io_executor> names{acceptor.get_executor()};
    auto found = names.resolve(host, std::to_string(port), failed);
    if (failed || found.empty())
      return failed ? failed : net::error::host_not_found;
    at = found.begin()->endpoint();
  }
  acceptor.open(at.protocol(), failed);
  if (!failed)
    acceptor.set_option(net::socket_base::reuse_address{true}, failed);
  // Whatever the system's default is, [::] also takes IPv4.
  if (!failed && at.address().is_v6())
    acceptor.set_option(net::ip::v6_only{false}, failed);
  if (!failed)
    acceptor.bind(at, failed);
  if (!failed)
    acceptor.listen(net::socket_base::max_listen_connections, failed);
  return failed;
}

} // namespace eventd::runtime
