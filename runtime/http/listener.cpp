// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/http/listener.hpp"

#include <array>
#include <string_view>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include "runtime/bus/problem.hpp"
#include "runtime/http/event_text.hpp"
#include "runtime/http/worker.hpp"
#include "runtime/net/response.hpp"
#include "runtime/net/server_socket.hpp"
#include "runtime/net/status.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

namespace {

/// After a failed accept, most often for want of file descriptors.
constexpr std::chrono::milliseconds accept_pause{100};

/// How long the request of a refused connection is waited for, and of how many
/// connections at a time; the others are answered without a look at it.
constexpr std::chrono::milliseconds request_pause{20};
constexpr unsigned waiting_max = 64;

} // namespace

listener::listener(net::io_context& context, listener_kind kind)
  : context_(context), kind_(kind), acceptor_(context.get_executor()),
    pause_(context.get_executor()) {}

result<void> listener::open(const std::string& host, uint16_t port) {
  auto failed = listen_at(acceptor_, host, port);
  if (failed)
    return failure{ec::address_in_use, "can not listen on " + host + ':'
                                         + std::to_string(port) + ": "
                                         + failed.message()};
  here_ = acceptor_.local_endpoint(failed);
  return {};
}

void listener::start(std::vector<io_worker*> workers) {
  workers_ = std::move(workers);
  net::co_spawn(context_, accept(), net::detached);
}

void listener::close() {
  boost::system::error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
}

/// Costs two calls and no wait: what came is thrown away, because with it
/// unread the end would be a reset; the answer fits into the empty socket.
/// @param may_wait whether a request that did not come yet may be waited for
/// @returns whether the connection is over
bool listener::refuse(tcp_socket& socket, const failure& why, bool may_wait) {
  std::array<char, limits::socket_read_bytes> bytes{};
  auto fd = socket.native_handle();
  auto n = ::recv(fd, bytes.data(), bytes.size(), MSG_DONTWAIT);
  if (n < 0 && may_wait)
    return false;
  std::string_view request{bytes.data(), n > 0 ? static_cast<size_t>(n) : 0};
  // An EventSource gives up for good on a 503; without an answer it comes back.
  if (request.find(media_type(read_format::sse)) != request.npos)
    return true;
  auto& worker = *workers_[0];
  constexpr unsigned status = 503;
  std::string answer;
  begin_response(answer, status, worker.date());
  add_header(answer, "Retry-After", uint64_t{retry_after_s(status)});
  add_header(answer, "Content-Type", problem_media_type);
  end_response(answer, problem_json(why, status), false);
  ::send(fd, answer.data(), answer.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  return true;
}

/// A request follows its connection at once, but not always before we look.
task<> listener::refuse_soon(tcp_socket socket, failure why) {
  steady_timer pause{context_.get_executor(), request_pause};
  co_await pause.async_wait(no_throw);
  refuse(socket, why, false);
  --waiting_;
}

void listener::refuse(tcp_socket socket, const failure& why) {
  auto now_s = workers_[0]->now_s();
  if (now_s >= silent_until_s_) {
    spdlog::warn("a connection was refused: {}", why.detail);
    silent_until_s_ = now_s + refusal_silence_s;
  }
  if (kind_ == listener_kind::tls
      || refuse(socket, why, waiting_ < waiting_max))
    return;
  ++waiting_;
  net::co_spawn(context_, refuse_soon(std::move(socket), why), net::detached);
}

/// Containers may have half of the connections.
result<connection_ticket> listener::admit(const tcp_socket& socket,
                                          const tcp::endpoint& from) {
  auto& node = workers_[0]->shared();
  if (kind_ != listener_kind::containers)
    return node.clients.enter(from.address());
  auto all = node.options.bounds.connections_max;
  if (all != 0 && node.container_connections >= (all + 1) / 2)
    return failure{ec::overloaded,
                   "containers have half of the node's connections"};
  // All of podman's containers have the machine's own address. Like loopback,
  // it is not limited as if it were one client.
  boost::system::error_code ignored;
  auto is_local = socket.local_endpoint(ignored).address() == from.address();
  auto ticket = node.clients.enter(is_local ? net::ip::address_v4::loopback()
                                            : from.address());
  if (ticket)
    ++node.container_connections; // Its session takes this back.
  return ticket;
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
    auto ticket = admit(socket, from);
    if (!ticket) {
      refuse(std::move(socket), ticket.error());
      continue;
    }
    if (&worker->context() == &context_)
      worker->adopt(std::move(socket), std::move(*ticket), kind_);
    else
      net::post(worker->context(), [this, worker, socket = std::move(socket),
                                    ticket = std::move(*ticket)]() mutable {
        worker->adopt(std::move(socket), std::move(ticket), kind_);
      });
  }
}

} // namespace eventd::runtime
