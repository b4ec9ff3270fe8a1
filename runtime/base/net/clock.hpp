// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

/// The clocks and the chance of a real node; tests bring their own.
namespace eventd::runtime {

/// Milliseconds since 1970 UTC. May jump.
int64_t wall_ms();

/// Microseconds of a clock that never goes back.
int64_t steady_us();

/// Notices that the machine's clock was set back. Threads: one at a time.
class clock_watch {
public:
  /// How far the wall clock fell behind the steady one since the last call.
  /// Less than a second counts as 0: clocks are trimmed all the time. Unit: ms.
  int64_t went_back(int64_t wall_ms, int64_t steady_ms);

private:
  int64_t ahead_ms_ = 0; ///< Of the steady clock, at the last call.
  bool begun_ = false;
};

/// A random UUID, version 4 (RFC 9562 5.4). Threads: any.
std::string new_uuid();

} // namespace eventd::runtime
