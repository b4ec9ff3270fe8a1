// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>

#include "storage/model/error.hpp"

namespace eventd::tools {

/// Sleeps, and returns false as soon as a signal has come.
bool pause_for(std::chrono::milliseconds length);

/// Waits for a server that has gone away. The pauses grow, and add up to a
/// minute, which is longer than a restart takes. Threads: one at a time.
/// Blocking: up to 5 s for each call; a signal ends the wait.
class retry {
public:
  /// Call this when the server has answered. The pauses then start over.
  void reset() { failed_ = 0; }

  /// Waits before the next attempt, and says so on stderr the first time.
  /// @returns false if the failure is permanent or has lasted too long, or if a
  ///   signal has come
  bool wait_after(const failure& why);

private:
  static constexpr int attempts_max = 18;

  int failed_ = 0; ///< Failures in a row.
};

} // namespace eventd::tools
