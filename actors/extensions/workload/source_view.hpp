// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/base/protocol/sources.hpp"
#include "actors/extensions/workload/instance.hpp"

namespace eventd::actors {

/// Ends the message about a template that is not started.
inline constexpr const char* old_template_stays
  = "; the previous template stays in effect";

/// Shows the instance of a ContainerSource as other sources show themselves.
/// Pure. Threads: one.
class source_view {
public:
  /// The output is that of the present process.
  void note_start() { output_.clear(); }
  void add_output(const std::string& text);

  /// A process has ended, or could not be started.
  /// @param error why HOST has not started it, if it has not
  void note_failure(const instance& x, const std::optional<failure>& error,
                    int64_t wall_ms);

  /// Returns `base` with the state and the statistics.
  /// @param x the newest instance; may be null
  source_report report(source_report base, const instance* x) const;

private:
  std::string output_; ///< The last lines.
  std::string pod_;    ///< That has failed last.
  std::string reason_;
  std::string message_;
  int64_t failed_ms_ = 0;
  uint64_t failures_ = 0;
};

} // namespace eventd::actors
