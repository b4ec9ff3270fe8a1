// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <catch2/catch_test_macros.hpp>

#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/downstream.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

namespace eventd::tests {

/// A GROUP that remembers its requests, and gives the answers that the test has
/// prepared. When there is none left, it answers as if it did not run.
struct fake_group {
  std::mutex mutex;
  std::deque<result<actors::group_answer>> answers;
  std::vector<actors::group_request> requests;
  std::vector<size_t> batches; ///< The size of each.
  /// The next batch gets these instead of an answer.
  std::vector<actors::group_answer> pushes;
  bool dies = false; ///< The next batch fails as a whole.

  template <class Verb>
  std::vector<Verb> asked() {
    std::lock_guard guard{mutex};
    std::vector<Verb> found;
    for (const auto& x : requests)
      if (x.is<Verb>())
        found.push_back(std::get<Verb>(x.verb));
    return found;
  }
};

/// A client without a socket.
struct fake_downstream final : runtime::downstream {
  explicit fake_downstream(runtime::net::io_context& context)
    : changed(context) {}

  bool is_open() const override { return open; }
  bool has_room() const override { return room; }
  void ping() override {}
  runtime::task<> wait_for_room() override;

  bool open = true;
  bool room = true;
  bool is_waited_for = false;
  runtime::wakeup changed;
};

/// A bus with the fake channel "prod/orders", a fake CONTROLLER and a fake
/// GROUP. The test's own thread runs the I/O context, so the test knows its
/// turns.
struct bus_fixture {
  bus_fixture();
  ~bus_fixture();

  /// Runs the context until the condition holds.
  void run_until(const std::function<bool()>& is_done);

  /// Starts a task. The result is set when the task has ended.
  template <class T>
  std::shared_ptr<std::optional<T>> start(runtime::task<T> work) {
    auto out = std::make_shared<std::optional<T>>();
    runtime::net::co_spawn(
      context, std::move(work),
      [out](const std::exception_ptr&, T x) { out->emplace(std::move(x)); });
    return out;
  }

  template <class T>
  T finish(const std::shared_ptr<std::optional<T>>& started) {
    run_until([&] { return started->has_value(); });
    return std::move(**started);
  }

  template <class T>
  T run(runtime::task<T> work) {
    return finish(start(std::move(work)));
  }

  /// Publishes one event as JSON.
  result<actors::append_result> publish(const std::string& id,
                                        const std::string& to = "prod/orders");

  fake_config config;
  caf::actor_system system{config};
  std::shared_ptr<fake_log> log = std::make_shared<fake_log>();
  std::shared_ptr<fake_objects> objects = std::make_shared<fake_objects>();
  std::shared_ptr<fake_group> group = std::make_shared<fake_group>();
  actors::channel_actor channel = spawn_channel(system, log);
  runtime::bus_shared shared{[] { return int64_t{0}; },
                             {limits::batch_events_max, 64}};
  runtime::net::io_context context{1};
  runtime::net::executor_work_guard<runtime::io_executor> work_guard{
    context.get_executor()};
  runtime::bus bus{system, context, shared};
};

} // namespace eventd::tests
