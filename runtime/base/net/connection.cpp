// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/connection.hpp"

#include <cerrno>
#include <utility>

#include <boost/asio/write.hpp>
#include <sys/socket.h>

namespace eventd::runtime {

connection::connection(io_executor executor, std::string k)
  : socket(executor), late(executor, [this] { expire(); }), key(std::move(k)) {}

connection::~connection() {
  shut();
}

/// Ends all operations that wait on the socket when the time is over.
void connection::expire() {
  expired = true;
  if (!outlives_deadline)
    return shut();
  error_code ignored;
  socket.cancel(ignored);
}

void connection::send(std::shared_ptr<const std::string> request) {
  unsent = {};
  if (tls)
    return send_with_tls(std::move(request), 0);
  // Nearly every request fits into the socket at once.
  auto n = ::send(socket.native_handle(), request->data(), request->size(),
                  MSG_DONTWAIT | MSG_NOSIGNAL);
  auto bytes = net::buffer(*request) + static_cast<size_t>(n < 0 ? 0 : n);
  if (bytes.size() == 0)
    return;
  sending = true;
  net::async_write(
    socket, bytes,
    [x = shared_from_this(), kept = std::move(request)](
      const error_code& failed, size_t) { x->end_sending(failed); });
}

void connection::send_with_tls(std::shared_ptr<const std::string> request,
                               size_t from) {
  while (from < request->size()) {
    auto step = tls->write_now(net::buffer(*request) + from);
    from += step.bytes;
    if (step.failed)
      return end_sending(step.failed);
    if (!step.wait)
      continue;
    sending = true;
    socket.async_wait(*step.wait,
                      [x = shared_from_this(), kept = std::move(request),
                       from](const error_code& failed) mutable {
                        if (failed)
                          x->end_sending(failed);
                        else
                          x->send_with_tls(std::move(kept), from);
                      });
    return;
  }
  end_sending({});
}

void connection::end_sending(const error_code& failed) {
  sending = false;
  unsent = failed;
  if (sent)
    sent->cancel();
}

task<> connection::finish_sending() {
  if (!sending)
    co_return;
  sent.emplace(socket.get_executor(), steady_timer::time_point::max());
  co_await sent->async_wait(no_throw);
  sent.reset();
}

std::tuple<connection::error_code, size_t>
connection::read_now(net::mutable_buffer into) {
  if (tls) {
    auto step = tls->read_now(into);
    if (step.wait)
      return {net::error::would_block, 0};
    return {step.failed, step.bytes};
  }
  auto n
    = ::recv(socket.native_handle(), into.data(), into.size(), MSG_DONTWAIT);
  if (n > 0)
    return {error_code{}, static_cast<size_t>(n)};
  if (n == 0)
    return {net::error::eof, 0};
  return {error_code{errno, boost::system::system_category()}, 0};
}

bool connection::is_silent() {
  if (tls)
    return tls->is_silent();
  char byte;
  auto n = ::recv(socket.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
}

void connection::shut() {
  dial.cancel();
  if (tls && socket.is_open())
    tls->send_close_notify();
  error_code ignored;
  socket.close(ignored);
}

failure connection::broken(std::string what, const error_code& why) const {
  if (tls && !tls->problem().empty())
    return {ec::unreachable, tls->problem()};
  return {ec::unreachable, std::move(what) + ": " + why.message()};
}

} // namespace eventd::runtime
