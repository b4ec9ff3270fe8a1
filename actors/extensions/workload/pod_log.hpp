// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "actors/base/protocol/workloads.hpp"

namespace eventd::limits {

/// How much output of one process is kept. Past it, the oldest lines go.
inline constexpr size_t pod_log_bytes_max = size_t{256} << 10;

/// The rest of a longer line is dropped, so that it cannot push all others out.
inline constexpr size_t log_line_bytes_max = size_t{32} << 10;

} // namespace eventd::limits

namespace eventd::actors {

/// The newest output of one process, with a bound. Pure. Threads: one.
class pod_log {
public:
  /// Adds what the process has written. It need not end with a whole line.
  void add(std::string_view output, int64_t now_ms);

  /// The process has ended, and nothing more is added.
  void end();

  /// Returns what the request asks for, whatever its `pod` and `previous` say.
  /// If a follower has missed lines, the text begins with a line that says so.
  /// If `from` is a position in the log of another process, the answer has
  /// ended, and its `next` is 0.
  log_answer read(const log_request& what) const;

private:
  struct line {
    int64_t time_ms = 0;
    std::string text;
  };

  void close_line(std::string_view ending);

  std::deque<line> lines_;
  line open_; ///< It has no end yet, and is not shown.
  size_t bytes_ = 0;
  uint64_t first_ = 0;   ///< The position of the first line ever.
  uint64_t dropped_ = 0; ///< How many lines came before `lines_`.
  bool is_cut_ = false;  ///< A part of `open_` was dropped.
  bool is_ended_ = false;
};

} // namespace eventd::actors
