// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/net/wakeup.hpp"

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

} // namespace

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
