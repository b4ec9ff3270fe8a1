// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/slow_work.hpp"

#include <chrono>
#include <future>
#include <memory>
#include <string>

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;
using namespace std::chrono_literals;

namespace {

struct slow_world {
  /// Runs the work, and returns how it ended.
  template <class Work>
  std::string run(const std::string& place, Work work) {
    std::string out;
    net::co_spawn(context, slow->run(place, std::move(work)),
                  [&](std::exception_ptr, result<int> x) {
                    out = x ? std::to_string(*x)
                            : std::string{name_of(x.error().code)};
                  });
    context.restart();
    while (out.empty() && context.run_one_for(10s) > 0) {
    }
    return out;
  }

  /// Whether work at this place gets done. On a busy machine, even the start of
  /// a thread can take so long that the place counts as hanging for a while.
  bool is_free(const std::string& place) {
    auto end = std::chrono::steady_clock::now() + 10s;
    auto out = run(place, answer);
    while (out == "timeout" && std::chrono::steady_clock::now() < end)
      out = run(place, answer);
    return out == "7";
  }

  static int answer() { return 7; }

  net::io_context context{1};
  std::unique_ptr<slow_work> slow = std::make_unique<slow_work>(context, 50ms);
};

} // namespace

TEST_CASE("work that hangs holds up no other place, and not the end",
          "[runtime][files]") {
  slow_world x;
  CHECK(x.is_free("/a"));
  std::promise<void> end;
  auto hang = [until = end.get_future().share()] {
    until.wait();
    return 8;
  };
  CHECK(x.run("/a", hang) == "timeout");
  CHECK(x.run("/a", slow_world::answer) == "timeout");
  CHECK(x.is_free("/b"));
  end.set_value();
  CHECK(x.is_free("/a"));
  std::promise<void> late;
  auto hang_on = [until = late.get_future().share()] {
    until.wait();
    return 8;
  };
  CHECK(x.run("/b", hang_on) == "timeout");
  x.slow.reset();
  late.set_value();
}
