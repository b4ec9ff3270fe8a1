// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/threads/io_loop.hpp"

#include <functional>
#include <future>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "runtime/base/threads/run_queue.hpp"

namespace eventd::runtime {

namespace {

/// Stands in for an actor that handles one message.
struct one_job final : caf::resumable {
  resume_result resume(caf::execution_unit*, size_t) override {
    work();
    return awaiting_message;
  }

  void intrusive_ptr_add_ref_impl() override {}

  void intrusive_ptr_release_impl() override { ended.set_value(); }

  std::function<void()> work = [] {};
  std::promise<void> ended;
  std::future<void> end = ended.get_future();
};

/// Something that happens once, and that other threads wait for.
struct one_signal {
  void give() { given.set_value(); }

  bool comes() const {
    return seen.wait_for(std::chrono::seconds{30}) == std::future_status::ready;
  }

  std::promise<void> given;
  std::shared_future<void> seen = given.get_future();
};

/// A volunteer that has no work of its own.
struct idle_volunteer final : volunteer {
  idle_volunteer() { current = this; }

  ~idle_volunteer() override { current = nullptr; }

  bool offer(run_queue&) override { return true; }

  void on_late() override {}
};

struct loop_fixture {
  loop_fixture() { queue->start(); }

  ~loop_fixture() {
    work.reset();
    io.join();
    queue->stop();
  }

  void post(std::function<void()> handler) {
    boost::asio::post(context, std::move(handler));
  }

  void take_requests_for(one_job& job) {
    for (size_t i = 1; i < requests; ++i)
      count_further_request();
    queue->exec_later(&job);
  }

  /// Returns once a job that a handler began runs on the I/O thread, where it
  /// does `then`. Until the queue and the thread are idle, workers get it.
  void on_io_thread(bool blocks, const std::function<void()>& then) {
    for (auto is_there = false; !is_there;) {
      auto& job = jobs.emplace_back();
      auto place = std::make_shared<std::promise<bool>>();
      job.work = [this, place, then] {
        auto is_io = std::this_thread::get_id() == io.get_id();
        place->set_value(is_io);
        if (is_io)
          then();
      };
      queue->let_block(blocks ? &job : nullptr);
      post([this, &job] { take_requests_for(job); });
      is_there = place->get_future().get();
      if (!is_there)
        job.end.wait();
    }
  }

  size_t requests = 1; ///< Taken by the handler that begins a job.
  std::deque<one_job> jobs;
  one_signal released, served, ran;
  std::shared_ptr<run_queue> queue = std::make_shared<run_queue>(nullptr, 1);
  boost::asio::io_context context{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{
    context.get_executor()};
  std::thread io{[this] { run_io_loop(context); }};
};

} // namespace

TEST_CASE_METHOD(loop_fixture,
                 "while an actor holds the I/O thread, its handlers and the "
                 "other actors go on",
                 "[schedule]") {
  auto blocks = GENERATE(true, false);
  one_job other;
  other.work = [this] { ran.give(); };
  on_io_thread(blocks, [&] {
    // What the actor posts itself must not wait for it either.
    post([&] {
      served.give();
      queue->exec_later(&other);
    });
    released.seen.wait();
  });
  CHECK(served.comes());
  CHECK(ran.comes());
  released.give();
  other.end.wait();
  // The thread takes its handlers back.
  on_io_thread(blocks, [] {});
}

TEST_CASE_METHOD(loop_fixture,
                 "an actor does not wait for the end of a long handler",
                 "[schedule]") {
  auto& job = jobs.emplace_back();
  job.work = [this] { ran.give(); };
  post([&] {
    queue->exec_later(&job);
    released.seen.wait();
  });
  CHECK(ran.comes());
  released.give();
}

TEST_CASE_METHOD(loop_fixture,
                 "an actor does not wait for the end of a long actor",
                 "[schedule]") {
  auto& first = jobs.emplace_back();
  auto& second = jobs.emplace_back();
  queue->let_block(GENERATE(true, false) ? &first : nullptr);
  first.work = [&] {
    queue->exec_later(&second);
    released.seen.wait();
  };
  second.work = [this] { ran.give(); };
  queue->exec_later(&first);
  CHECK(ran.comes());
  released.give();
}

TEST_CASE_METHOD(loop_fixture,
                 "a handler can stop the loop while a stand-in runs it",
                 "[schedule]") {
  on_io_thread(true, [this] { released.seen.wait(); });
  post([this] {
    context.stop();
    served.give();
  });
  CHECK(served.comes());
  released.give();
  io.join();
  io = std::thread{[] {}};
}

TEST_CASE_METHOD(loop_fixture,
                 "on few cores, an I/O thread writes for 64 requests, but not "
                 "for 100",
                 "[schedule]") {
  requests = 64;
  on_io_thread(true, [] {});
  jobs.back().end.wait();

  requests = 100;
  std::thread::id where;
  auto& write = jobs.emplace_back();
  write.work = [&] { where = std::this_thread::get_id(); };
  queue->let_block(&write);
  post([&] { take_requests_for(write); });
  write.end.wait();
  CHECK(where != io.get_id());
}

TEST_CASE_METHOD(loop_fixture, "a write does not wait for long work",
                 "[schedule]") {
  std::thread::id where;
  auto& write = jobs.emplace_back();
  write.work = [&] { where = std::this_thread::get_id(); };
  queue->let_block(&write);
  post([&] {
    count_long_work();
    take_requests_for(write);
  });
  write.end.wait();
  CHECK(where != io.get_id());
}

TEST_CASE("a worker is of use with more cores", "[schedule]") {
  CHECK(run_queue(nullptr, 1).is_worker_of_little_use());
  CHECK_FALSE(run_queue(nullptr, 2).is_worker_of_little_use());
}

TEST_CASE("a turn without a sync does not make a slow disk count as quick",
          "[schedule]") {
  auto queue = std::make_shared<run_queue>(nullptr, 1);
  idle_volunteer me;
  std::deque<one_job> turns;
  auto runs_here = [&](int takes_ms) {
    std::thread::id where;
    auto& turn = turns.emplace_back();
    turn.work = [&] {
      where = std::this_thread::get_id();
      std::this_thread::sleep_for(std::chrono::milliseconds{takes_ms});
    };
    queue->let_block(&turn);
    queue->exec_later(&turn);
    queue->help(me, true);
    turn.end.wait();
    return where == std::this_thread::get_id();
  };
  CHECK(runs_here(10));
  queue->start();
  for (int i = 0; i < 5; ++i)
    CHECK_FALSE(runs_here(0));
  queue->stop();
}

TEST_CASE("actors that never rest go before a write, but not for ever",
          "[schedule]") {
  struct busy_job final : caf::resumable {
    resume_result resume(caf::execution_unit*, size_t) override {
      ++turns;
      return resume_later;
    }
    void intrusive_ptr_add_ref_impl() override {}
    void intrusive_ptr_release_impl() override {}
    int turns = 0;
  } busy;
  auto queue = std::make_shared<run_queue>(nullptr, 1);
  idle_volunteer me;
  one_job write;
  int turns_before = -1;
  write.work = [&] { turns_before = busy.turns; };
  queue->let_block(&write);
  queue->exec_later(&write);
  queue->exec_later(&busy);
  for (int i = 0; i < 100 && turns_before < 0; ++i)
    queue->help(me, true);
  CHECK(turns_before >= 16);
  queue->stop();
}

TEST_CASE("a stopped queue hands back the actors that did not run",
          "[schedule]") {
  auto queue = std::make_shared<run_queue>(nullptr, 1);
  queue->start();
  CHECK(queue->stop().empty());
  one_job plain, blocker;
  queue->let_block(&blocker);
  queue->exec_later(&blocker);
  queue->exec_later(&plain);
  CHECK(queue->stop() == std::vector<caf::resumable*>{&plain, &blocker});
}

} // namespace eventd::runtime
