// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/connector.hpp"

#include <array>
#include <utility>

namespace eventd::runtime {

std::vector<tcp::endpoint> by_turns(const std::vector<tcp::endpoint>& places) {
  std::array<std::vector<tcp::endpoint>, 2> families;
  for (const auto& x : places)
    families[x.protocol() == places.front().protocol() ? 0 : 1].push_back(x);
  std::vector<tcp::endpoint> out;
  for (size_t i = 0; out.size() < places.size(); ++i)
    for (const auto& family : families)
      if (i < family.size())
        out.push_back(family[i]);
  return out;
}

/// The attempts of one call. Their handlers keep it alive.
struct connector::race : std::enable_shared_from_this<race> {
  explicit race(const io_executor& executor) : wake(executor) {}

  /// Returns false if it cannot open a socket.
  bool start(const tcp::endpoint& to, const preparation& prepare) {
    if (waiting.size() >= connect_attempts_max)
      drop_oldest();
    auto socket = std::make_shared<tcp_socket>(wake.get_executor());
    socket->open(to.protocol(), failed);
    if (failed)
      return false;
    if (prepare)
      prepare(*socket, to);
    waiting.push_back(socket);
    socket->async_connect(to, [self = shared_from_this(), socket](
                                error_code why) { self->end(socket, why); });
    return true;
  }

  void end(const std::shared_ptr<tcp_socket>& socket, error_code why) {
    if (std::erase(waiting, socket) == 0)
      return; // It was dropped.
    if (why)
      failed = why;
    else
      finish(socket);
    wake.cancel();
  }

  void finish(std::shared_ptr<tcp_socket> connected) {
    is_over = true;
    winner = std::move(connected);
    while (!waiting.empty())
      drop_oldest();
  }

  void drop_oldest() {
    error_code ignored;
    waiting.front()->close(ignored);
    waiting.erase(waiting.begin());
  }

  steady_timer wake;
  std::vector<std::shared_ptr<tcp_socket>> waiting; ///< The oldest first.
  std::shared_ptr<tcp_socket> winner;
  error_code failed = net::error::host_not_found;
  bool is_over = false;
};

task<connector::error_code>
connector::connect(tcp_socket& socket, std::vector<tcp::endpoint> places,
                   preparation prepare) {
  auto x = std::make_shared<race>(socket.get_executor());
  running_ = x;
  places = by_turns(places);
  size_t next = 0;
  while (!x->is_over && (next < places.size() || !x->waiting.empty())) {
    if (next < places.size() && !x->start(places[next++], prepare))
      continue;
    if (next < places.size())
      x->wake.expires_after(next_address_delay);
    else
      x->wake.expires_at(steady_timer::time_point::max());
    co_await x->wake.async_wait(no_throw);
  }
  if (!x->winner)
    co_return x->failed;
  socket = std::move(*x->winner);
  co_return error_code{};
}

void connector::cancel() {
  auto x = running_.lock();
  if (!x)
    return;
  x->finish(nullptr);
  x->failed = net::error::operation_aborted;
  x->wake.cancel();
}

} // namespace eventd::runtime
