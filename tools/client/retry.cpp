// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/retry.hpp"

#include <algorithm>
#include <chrono>
#include <iostream>
#include <thread>

#include "storage/model/backoff.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"

namespace eventd::tools {

namespace {

constexpr std::chrono::milliseconds pause_first{100}; ///< Doubles.
constexpr std::chrono::milliseconds pause_max{5'000};

} // namespace

bool pause_for(std::chrono::milliseconds length) {
  constexpr std::chrono::milliseconds slice{100};
  for (; length.count() > 0 && !interrupted(); length -= slice)
    std::this_thread::sleep_for(std::min(length, slice));
  return !interrupted();
}

bool retry::wait_after(const failure& why) {
  if (!is_retryable(why) || failed_ >= attempts_max || interrupted())
    return false;
  if (failed_ == 0)
    std::cerr << one_line(why) << "; trying again\n";
  return pause_for(
    backoff(pause_first, pause_max, static_cast<uint64_t>(failed_++)));
}

} // namespace eventd::tools
