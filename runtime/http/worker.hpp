// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>

#include "runtime/bus/bus.hpp"
#include "runtime/delivery/dispatcher.hpp"
#include "runtime/http/router.hpp"
#include "runtime/http/wiring.hpp"
#include "runtime/net/net.hpp"

namespace eventd::runtime {

class http_session;

/// One I/O context with all that lives on it: its bus, its connections and its
/// outgoing requests. One thread runs it.
/// Threads: the I/O thread, but for what says otherwise.
class io_worker {
public:
  io_worker(caf::actor_system& system, gateway_shared& shared);

  /// Runs the context until `stop`; the whole life of the thread.
  void run();

  net::io_context& context() { return context_; }
  gateway_shared& shared() { return shared_; }
  runtime::bus& bus() { return bus_; }

  /// Seconds since the start, as counted here; every deadline is one of these.
  uint64_t now_s() const { return bus_.now_s(); }

  /// For header `Date`; at most a second old.
  const std::string& date() const { return date_; }

  /// A second passes: what is late by now is closed.
  void pass_second();

  /// Workers that deliveries are spread over, by target. Call before `run`.
  void set_peers(std::vector<io_worker*> peers) { peers_ = std::move(peers); }

  void adopt(tcp_socket socket, connection_ticket ticket, listener_kind from);
  void leave(http_session* x) { sessions_.erase(x); }

  /// Logs that a client loses its connection, at most once a minute.
  void note_slow_client(std::string_view address);

  /// Closes idle connections and ends long waits; the rest finishes.
  void drain();

  /// Cuts everything; `run` returns soon after. Nothing is posted later.
  void stop();

private:
  void on_deliver(actors::delivery_request request, delivery_promise promise);
  task<> count_seconds();

  gateway_shared& shared_;
  std::unordered_set<http_session*> sessions_;
  std::vector<io_worker*> peers_;
  std::string date_;
  uint64_t silent_until_s_ = 0;
  // Destroyed before the above: frames of coroutines end with the context.
  net::io_context context_{1};
  net::executor_work_guard<io_executor> work_;
  steady_timer timer_;
  runtime::bus bus_;
  dispatcher dispatcher_;
};

} // namespace eventd::runtime
