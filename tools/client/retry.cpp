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

bool retry::wait_after(const failure& why) {
  if (!is_retryable(why) || is_exhausted() || interrupted())
    return false;
  if (failed_ == 0)
    std::cerr << one_line(why) << "; trying again\n";
  constexpr std::chrono::milliseconds slice{100};
  auto left = backoff(pause_first, pause_max, static_cast<uint64_t>(failed_));
  ++failed_;
  for (; left.count() > 0 && !interrupted(); left -= slice)
    std::this_thread::sleep_for(std::min(left, slice));
  return !interrupted();
}

} // namespace eventd::tools
