// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <unordered_set>

#include <boost/asio/executor_work_guard.hpp>

#include "runtime/base/net/net.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/delivery/dispatcher.hpp"
#include "runtime/gateway/server/wiring.hpp"

namespace eventd::runtime {

/// One I/O context with all that lives on it: its bus, its connections and its
/// outgoing requests. One thread runs it.
/// Threads: the I/O thread, but for what says otherwise.
class io_worker {
public:
  io_worker(caf::actor_system& system, server_shared& shared);

  /// Runs the context until `stop`; the whole life of the thread.
  void run();

  net::io_context& context() { return context_; }
  server_shared& shared() { return shared_; }
  runtime::bus& bus() { return bus_; }

  /// Seconds since the start, as counted here; every deadline is one of these.
  uint64_t now_s() const { return bus_.now_s(); }

  /// A second passes: what is late by now is closed.
  void pass_second();

  /// Lets the protocol make a connection, and runs that until it ends.
  void adopt(wire_protocol& protocol, accepted_socket socket);
  void enter(client_connection* x) { connections_.insert(x); }
  void leave(client_connection* x) { connections_.erase(x); }

  /// Logs "topic: detail", at most once a minute for each topic.
  /// @param topic a literal
  void warn_rarely(std::string_view topic, std::string_view detail);

  /// The same for each subject, such as a user, so that one does not hide the
  /// others. It logs at most `warned_subjects_max` of them a minute.
  void warn_rarely_of(std::string_view topic, std::string_view subject,
                      std::string_view detail);

  /// Logs that a client loses its connection, at most once a minute.
  void note_slow_client(std::string_view address);

  /// Closes idle connections and ends long waits; the rest finishes.
  void drain();

  /// Cuts everything; `run` returns soon after. Nothing is posted later.
  void stop();

private:
  bool may_log(std::string_view topic);
  task<> count_seconds();
  void dismiss_clients();

  server_shared& shared_;
  std::unordered_set<client_connection*> connections_;
  std::map<std::string_view, uint64_t> silent_until_s_; ///< By topic.
  static constexpr size_t warned_subjects_max = 32;
  std::set<std::pair<std::string_view, std::string>> warned_; ///< This minute.
  // Destroyed before the above: frames of coroutines end with the context.
  net::io_context context_{1};
  net::executor_work_guard<io_executor> work_;
  steady_timer timer_;
  runtime::bus bus_;
  dispatcher dispatcher_;
};

} // namespace eventd::runtime
