// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "tools/replay/event_source.hpp"
#include "tools/replay/resume_token.hpp"

namespace eventd::replay {

/// A replay that is ready to run.
struct plan {
  options what;       ///< With the channels that its names stand for.
  resume_token token; ///< Has the range in offsets.
  bool resumes = false;
  std::unique_ptr<event_source> source; ///< Open at `token.next`.
  source_span span;                     ///< Of that read.

  bool keeps_token() const {
    return !what.typed.resume.empty() && !what.typed.is_dry_run;
  }

  /// Whether it reads several partitions as one sequence.
  bool is_merged() const { return !token.spans.empty(); }
};

/// Finds the channels, and takes the range from the resume token or else from
/// the flags. It sends no event and changes no file. Blocking: requests.
result<plan> make_plan(const options& what);

/// Says what retention has removed from `next` on, and how to read the rest.
/// Blocking: a request.
std::string after_retention(const plan& x, uint64_t next);

} // namespace eventd::replay
