// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "runtime/gateway/bus/read_account.hpp"
#include "tools/client/progress.hpp"

namespace eventd::replay {

using tools::short_duration;
using tools::short_number;

/// How far a replay is; all since its start in this process.
struct progress_state {
  uint64_t events = 0;
  uint64_t bytes = 0;
  uint64_t failures = 0;
  std::optional<uint64_t> total = {}; ///< Events to come in all, if known.
  int64_t elapsed_ms = 0;
  std::optional<double> searched = {}; ///< The part of a filter's range.
};

/// One line that tells it: with a bar and the time left where the total is
/// known. "[=====>    ] 52%  5200/10000  1040 events/s  410 kB/s  ETA 4 s".
std::string progress_line(const progress_state& x, bool with_bar);

/// Says when a line is due: ten times a second on a terminal, else each ten
/// seconds. Reads no clock.
class progress_clock {
public:
  explicit progress_clock(bool terminal)
    : interval_ms_(terminal ? 100 : 10'000) {}

  bool due(int64_t elapsed_ms) {
    if (elapsed_ms < next_ms_)
      return false;
    next_ms_ = elapsed_ms + interval_ms_;
    return true;
  }

private:
  int64_t interval_ms_;
  int64_t next_ms_ = interval_ms_;
};

/// Returns "1 event" or "2 events".
std::string events_text(uint64_t count);

/// Whether stderr is a terminal.
bool has_terminal();

/// Prints a line on stderr, without control characters. Threads: any.
void say(const std::string& line);

inline constexpr auto server_cannot_tell
  = "note: a server before 0.13 does not tell what it leaves out, and its "
    "copies may differ in white space";

/// Prints what a selection has left out, as the last lines of a replay.
/// @param wants_remains the user has asked for whatever the channel still has
/// @returns whether it lacks something that the user has asked for
bool say_omissions(const runtime::read_account& account, bool wants_remains);

/// Shows progress on stderr. On a terminal, each line replaces the one before.
class progress_display {
public:
  int64_t elapsed_ms() const;
  bool is_due() { return clock_.due(elapsed_ms()); }
  void show(const std::string& line) const;
  void clear() const;

private:
  progress_clock clock_{has_terminal()};
  std::chrono::steady_clock::time_point start_
    = std::chrono::steady_clock::now();
};

} // namespace eventd::replay
