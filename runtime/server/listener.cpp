// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/server/listener.hpp"

#include <array>

#include <boost/asio/dispatch.hpp>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include "runtime/net/server_socket.hpp"
#include "runtime/server/worker.hpp"

namespace eventd::runtime {

namespace {

/// After a failed accept, most often for want of file descriptors.
constexpr std::chrono::milliseconds accept_pause{100};

/// How long the request of a refused connection is waited for, and of how many
/// connections at a time; the others are answered without a look at it.
constexpr int64_t request_pause_ms = 20;
constexpr unsigned waiting_max = 64;

} // namespace

listener::listener(listener_spec spec, std::vector<io_worker*> workers)
  : spec_(std::move(spec)), workers_(std::move(workers)), home_(*workers_[0]),
    acceptor_(home_.context().get_executor()),
    pause_(home_.context().get_executor()) {}

result<void> listener::open() {
  auto failed = listen_at(acceptor_, spec_.host, spec_.port);
  if (failed)
    return failure{ec::address_in_use, "can not listen on " + spec_.host + ':'
                                         + std::to_string(spec_.port) + ": "
                                         + failed.message()};
  here_ = acceptor_.local_endpoint(failed);
  return {};
}

void listener::start() {
  spawn(home_.context(), accept());
}

void listener::close() {
  boost::system::error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
}

/// It reads what has come, because with unread bytes the end would be a reset.
/// The answer fits into the empty socket.
task<> listener::refuse(tcp_socket socket, failure why) {
  home_.warn_rarely("a connection was refused", why.detail);
  if (kind() == listener_kind::tls)
    co_return;
  std::array<char, limits::socket_read_bytes> bytes{};
  auto fd = socket.native_handle();
  auto n = ::recv(fd, bytes.data(), bytes.size(), MSG_DONTWAIT);
  // A request follows its connection at once, but not always before we look.
  if (n < 0 && waiting_ < waiting_max) {
    ++waiting_;
    co_await sleep_ms(request_pause_ms);
    --waiting_;
    n = ::recv(fd, bytes.data(), bytes.size(), MSG_DONTWAIT);
  }
  std::string_view heard{bytes.data(), n > 0 ? static_cast<size_t>(n) : 0};
  auto answer = spec_.protocol->refusal(home_, heard, why);
  ::send(fd, answer.data(), answer.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
}

result<connection_ticket> listener::admit(const tcp_socket& socket,
                                          net::ip::address from,
                                          bool is_trusted_proxy) {
  auto is_container = kind() == listener_kind::containers;
  // All of podman's containers have the machine's own address. Like loopback
  // and a proxy, it is not limited as if it were one client.
  boost::system::error_code ignored;
  if (is_trusted_proxy
      || (is_container && socket.local_endpoint(ignored).address() == from))
    from = net::ip::address_v4::loopback();
  return home_.shared().clients.enter(from, is_container);
}

task<> listener::accept() {
  for (size_t turn = 0;; ++turn) {
    auto* worker = workers_[turn % workers_.size()];
    tcp_socket socket{worker->context().get_executor()};
    tcp::endpoint from;
    auto [failed] = co_await acceptor_.async_accept(socket, from, no_throw);
    if (!acceptor_.is_open())
      co_return;
    if (failed) {
      spdlog::warn("a connection was not accepted: {}", failed.message());
      pause_.expires_after(accept_pause);
      co_await pause_.async_wait(no_throw);
      continue;
    }
    auto is_proxy
      = kind() != listener_kind::containers
        && home_.shared().options.balancers.contains(from.address());
    auto ticket = admit(socket, from.address(), is_proxy);
    if (!ticket) {
      spawn(home_.context(), refuse(std::move(socket), ticket.error()));
      continue;
    }
    accepted_socket x{*worker, std::move(socket), std::move(*ticket), kind(),
                      from,    is_proxy};
    net::dispatch(worker->context(),
                  [this, worker, x = std::move(x)]() mutable {
                    worker->adopt(*spec_.protocol, std::move(x));
                  });
  }
}

} // namespace eventd::runtime
