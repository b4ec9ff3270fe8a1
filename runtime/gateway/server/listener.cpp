// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/server/listener.hpp"

#include <array>

#include <boost/asio/dispatch.hpp>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include "runtime/base/file/file_access.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/base/net/server_socket.hpp"
#include "runtime/gateway/server/worker.hpp"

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
    return failure{ec::address_in_use, "cannot listen on " + spec_.host + ':'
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
                                          bool is_shared) {
  if (kind() == listener_kind::probes) {
    auto ticket = home_.shared().probes.enter(from);
    if (!ticket)
      return failure{ec::overloaded, "--probe-listen has too many connections"};
    return ticket;
  }
  auto is_container = kind() == listener_kind::containers;
  // All of podman's containers have the machine's own address. Like loopback
  // and a proxy, it is not limited as if it were one client.
  boost::system::error_code ignored;
  if (is_shared
      || (is_container && socket.local_endpoint(ignored).address() == from))
    from = net::ip::address_v4::loopback();
  return home_.shared().clients.enter(from, is_container);
}

task<> listener::accept() {
  for (;;) {
    auto& worker = next_worker();
    tcp_socket socket{worker.context().get_executor()};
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
    hand_over(worker, std::move(socket), from, nullptr);
  }
}

void listener::take(open_file accepted, pod_call call) {
  auto& worker = next_worker();
  tcp_socket socket{worker.context().get_executor()};
  boost::system::error_code failed;
  socket.assign(tcp::v4(), accepted.fd(), failed);
  if (failed)
    return home_.warn_rarely("a connection was refused", failed.message());
  accepted.release();
  if (call.from.use_count() > pod_connections_max + 1) {
    failure why{ec::overloaded, "a container in the namespace "
                                  + call.from->namespace_name
                                  + " has 1024 connections, as many as it may"};
    return spawn(home_.context(), refuse(std::move(socket), std::move(why)));
  }
  // Not loopback, which a Service might trust in X-Forwarded-For.
  hand_over(worker, std::move(socket), {tcp::v4(), 0},
            std::make_shared<pod_call>(std::move(call)));
}

void listener::hand_over(io_worker& worker, tcp_socket socket,
                         const tcp::endpoint& from,
                         std::shared_ptr<const pod_call> pod) {
  auto is_proxy = kind() != listener_kind::containers
                  && kind() != listener_kind::probes
                  && home_.shared().options.balancers.contains(from.address());
  auto ticket = admit(socket, from.address(), is_proxy || pod);
  if (!ticket)
    return spawn(home_.context(), refuse(std::move(socket), ticket.error()));
  accepted_socket x{worker, std::move(socket), std::move(*ticket), kind(),
                    from,   is_proxy,          std::move(pod)};
  net::dispatch(worker.context(), [this, &worker, x = std::move(x)]() mutable {
    worker.adopt(*spec_.protocol, std::move(x));
  });
}

} // namespace eventd::runtime
