// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/unused_timer.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("after a start, the clients of a queue get time to come back, once",
          "[actors][queue]") {
  auto at = [](uint64_t s) {
    return storage::channel_time{log_time{s * 1'000}, log_time{s * 1'000}};
  };
  unused_timer timer{at(1'000), 100'000};
  CHECK(timer.resume(at(1'055)) == 55'000);
  CHECK_FALSE(timer.is_extended);
  CHECK(timer.resume(at(1'150)) == 55'000);
  timer = unused_timer::decode(timer.encode()).value();
  CHECK(timer.resume(at(1'190)) == 95'000);
  CHECK(timer.resume(at(1'300)) == 100'000);
  CHECK(unused_timer{at(1'000), 8'000}.resume(at(1'050)) == 0);
  CHECK(unused_timer{{log_time{1}, log_time{2}}, 3, true}.encode()
        == "\1\2\3\1");
  CHECK_FALSE(unused_timer::decode("\1\2\3"));
}
