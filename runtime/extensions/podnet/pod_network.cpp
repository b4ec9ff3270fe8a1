// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/pod_network.hpp"

#include <algorithm>
#include <deque>
#include <random>

#include <boost/asio/ip/udp.hpp>
#include <linux/netfilter_ipv4.h>
#include <spdlog/spdlog.h>

#include "runtime/base/net/wakeup.hpp"

namespace eventd::runtime {

using udp = net::ip::udp;

/// Stands between the container and one of its name servers.
struct pod_network::name_relay {
  /// Beyond it, the oldest query gets no answer, and its resolver asks again.
  static constexpr size_t queries_max = 512;
  static constexpr size_t message_bytes_max = 4'096;

  struct query {
    std::string id; ///< Ours, because two clients may have chosen the same.
    udp::endpoint client;
    name_answer fallback;
    bool is_late = false;
  };

  explicit name_relay(const io_executor& on) : front(on), back(on) {}

  void answer(const udp::endpoint& client, std::string_view message) {
    boost::system::error_code ignored;
    front.send_to(net::buffer(message), client, 0, ignored);
  }

  void ask(std::string message, query from) {
    do
      from.id = address_bytes(random()).substr(0, 2);
    while (std::ranges::count(open, from.id, &query::id) > 0);
    message.replace(0, 2, from.id);
    if (open.size() == queries_max)
      open.pop_front();
    open.push_back(std::move(from));
    boost::system::error_code failed;
    back.send(net::buffer(message), 0, failed);
    if (failed && failed != net::error::would_block)
      give_up();
  }

  void pass_back(std::string message) {
    auto asked = std::ranges::find(open, message.substr(0, 2), &query::id);
    if (asked == open.end())
      return;
    const auto& own = asked->fallback;
    message.replace(0, 2, own.message, 0, 2);
    answer(asked->client, own.replaces(message) ? own.message : message);
    open.erase(asked);
  }

  void give_up() {
    for (const auto& x : std::exchange(open, {}))
      answer(x.client, x.fallback.message);
  }

  net::basic_datagram_socket<udp, io_executor> front;
  net::basic_datagram_socket<udp, io_executor> back;
  std::deque<query> open;
  bool has_waits = false; ///< `end_waits` runs.
  std::random_device random;
};

pod_network::pod_network(net::io_context& context, neighbours around,
                         actors::pod_account account)
  : context_(context), around_(std::move(around)),
    account_(std::make_shared<actors::pod_account>(std::move(account))),
    names_(*around_.services, account_->namespace_name),
    acceptor_(context.get_executor()) {}

pod_network::~pod_network() = default;

result<void> pod_network::start(std::vector<open_file> sockets) {
  boost::system::error_code failed;
  auto adopt = [&](auto& to, auto protocol, open_file& from) {
    if (!failed)
      to.assign(protocol, from.fd(), failed);
    if (failed)
      return;
    from.release();
    to.non_blocking(true, failed);
  };
  adopt(acceptor_, tcp::v4(), sockets.at(0));
  for (size_t i = 1; i + 1 < sockets.size(); i += 2) {
    auto& relay = relays_.emplace_back(context_.get_executor());
    adopt(relay.front, udp::v4(), sockets[i]);
    adopt(relay.back, udp::v4(), sockets[i + 1]);
  }
  if (failed)
    return failure{ec::overloaded,
                   "cannot watch a socket: " + failed.message()};
  spawn(context_, accept(), shared_from_this());
  for (auto& relay : relays_) {
    spawn(context_, take_queries(relay), shared_from_this());
    spawn(context_, take_answers(relay), shared_from_this());
  }
  return {};
}

void pod_network::close() {
  boost::system::error_code ignored;
  acceptor_.close(ignored);
  for (auto& relay : relays_) {
    relay.front.close(ignored);
    relay.back.close(ignored);
  }
}

task<> pod_network::accept() {
  constexpr int64_t pause_ms = 1'000;
  for (;;) {
    tcp_socket socket{context_.get_executor()};
    auto [failed] = co_await acceptor_.async_accept(socket, no_throw);
    if (!acceptor_.is_open())
      co_return;
    if (failed) {
      spdlog::warn("a container's connection was not accepted: {}",
                   failed.message());
      co_await sleep_ms(pause_ms);
      continue;
    }
    open_file taken{socket.release(failed)};
    sockaddr_in meant{};
    socklen_t size = sizeof meant;
    ::getsockopt(taken.fd(), SOL_IP, SO_ORIGINAL_DST, &meant, &size);
    if (auto host = names_.host_at(ntohl(meant.sin_addr.s_addr)); !host.empty())
      around_.serve(std::move(taken),
                    {account_, std::move(host), ntohs(meant.sin_port)});
  }
}

task<> pod_network::take_queries(name_relay& relay) {
  std::string bytes(name_relay::message_bytes_max, '\0');
  while (relay.front.is_open()) {
    udp::endpoint client;
    auto [failed, size] = co_await relay.front.async_receive_from(
      net::buffer(bytes), client, no_throw);
    auto query = bytes.substr(0, size);
    auto server = relay.back.remote_endpoint(failed).address().to_v4();
    auto own = names_.answer(query, server.to_uint());
    if (own.when == name_answer::if_unknown
        && !std::exchange(relay.has_waits, true))
      spawn(context_, end_waits(relay), shared_from_this());
    if (own.when != name_answer::at_once)
      relay.ask(std::move(query), {{}, client, std::move(own)});
    else if (!own.message.empty())
      relay.answer(client, own.message);
  }
}

/// Where eventd has an answer of its own, it waits at most a second for
/// another.
task<> pod_network::end_waits(name_relay& relay) {
  constexpr int64_t step_ms = 500;
  while (relay.has_waits) {
    co_await sleep_ms(step_ms);
    relay.has_waits = false;
    for (auto& x : std::exchange(relay.open, {})) {
      auto has_own = x.fallback.when == name_answer::if_unknown;
      if (has_own && std::exchange(x.is_late, true)) {
        relay.answer(x.client, x.fallback.message);
        continue;
      }
      relay.has_waits = relay.has_waits || has_own;
      relay.open.push_back(std::move(x));
    }
  }
}

task<> pod_network::take_answers(name_relay& relay) {
  std::string bytes(name_relay::message_bytes_max, '\0');
  while (relay.back.is_open()) {
    auto [failed, size]
      = co_await relay.back.async_receive(net::buffer(bytes), no_throw);
    if (failed)
      relay.give_up();
    else
      relay.pass_back(bytes.substr(0, size));
  }
}

} // namespace eventd::runtime
