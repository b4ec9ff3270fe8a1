// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/wakeup.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

namespace {

task<> note_wakeups(wakeup& x, std::string& notes) {
  auto is_woken = co_await x.wait_ms(0);
  notes += is_woken ? "woken " : "late ";
  is_woken = co_await x.wait_ms(3'600'000);
  notes += is_woken ? "woken " : "late ";
  co_await x.wait();
  notes += "end";
}

task<> note_end(wakeup& x, std::chrono::milliseconds time, const bool& is_over,
                char name, std::string& notes) {
  auto condition = [&is_over] { return is_over; };
  co_await x.wait_for(condition, wakeup::clock::now() + time);
  notes += name;
}

} // namespace

TEST_CASE("each waiter keeps its own time", "[net][wakeup]") {
  using namespace std::chrono_literals;
  net::io_context context;
  wakeup x{context};
  std::string notes;
  auto is_over = false;
  spawn(context, note_end(x, 1h, is_over, 'c', notes));
  spawn(context, note_end(x, 1ms, is_over, 'a', notes));
  spawn(context, note_end(x, 20ms, is_over, 'b', notes));
  while (notes.size() < 2)
    context.run_one();
  context.poll(); // It would not return if the last one kept waking up.
  CHECK(notes.find('c') == std::string::npos);
  is_over = true; // NOLINT(clang-analyzer-deadcode.*): the waiter reads it
  x.notify();
  context.run();
  CHECK(notes.ends_with('c'));
}

TEST_CASE("a waiter learns whether it was woken in time", "[net][wakeup]") {
  net::io_context context;
  wakeup x{context};
  std::string notes;
  spawn(context, note_wakeups(x, notes));
  while (notes.empty())
    context.run_one();
  x.notify();
  context.poll();
  CHECK(notes == "late woken ");
  x.notify();
  context.run();
  CHECK(notes == "late woken end");
}

} // namespace eventd::runtime
