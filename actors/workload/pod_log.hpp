// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string_view>

#include "actors/protocol/workloads.hpp"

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
  log_answer read(const log_request& what) const;
};

} // namespace eventd::actors
