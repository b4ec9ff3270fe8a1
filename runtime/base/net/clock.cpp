// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/clock.hpp"

#include <chrono>
#include <utility>

#include <boost/uuid/random_generator.hpp>
#include <boost/uuid/uuid_io.hpp>

namespace eventd::runtime {

int64_t wall_ms() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch())
    .count();
}

int64_t steady_us() {
  using namespace std::chrono;
  return duration_cast<microseconds>(steady_clock::now().time_since_epoch())
    .count();
}

int64_t clock_watch::went_back(int64_t wall_ms, int64_t steady_ms) {
  constexpr int64_t slack_ms = 1'000;
  auto ahead = wall_ms - steady_ms;
  auto before = std::exchange(ahead_ms_, ahead);
  if (!std::exchange(begun_, true) || ahead + slack_ms > before)
    return 0;
  return before - ahead;
}

std::string new_uuid() {
  thread_local boost::uuids::random_generator make;
  return boost::uuids::to_string(make());
}

} // namespace eventd::runtime
