// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/source/source_outbox.hpp"

namespace eventd::actors {

/// After this many failures in a row, the sink or the shard counts as failed.
inline constexpr uint32_t source_failures_max = 3;

/// The recent failures of a source's sink. Pure.
class sink_health {
public:
  /// Also counts the failed deliveries of this outbox, which may be null.
  void watch(const source_outbox* outbox) { outbox_ = outbox; }

  /// An append or a search for the position has failed.
  void count_failure() { ++failures_; }
  void reset_failures() { failures_ = 0; }
  uint32_t failures() const { return failures_; }
  bool has_failed() const {
    return failures_ >= source_failures_max
           || (outbox_ && outbox_->sink_failures() >= source_failures_max);
  }

  /// The sink has refused an event for good.
  void count_refusal(const std::string& why) {
    ++refusals_;
    problem_ = "the sink refused an event: " + why;
  }
  void reset_refusals() { refusals_ = 0; }
  uint64_t refusals() const { return refusals_; }

  void set_unavailable(const std::string& why) {
    problem_ = "the sink does not accept events: " + why;
  }
  /// Returns the latest problem, even if the sink has recovered.
  const std::string& problem() const { return problem_; }

private:
  const source_outbox* outbox_ = nullptr;
  uint32_t failures_ = 0;
  uint64_t refusals_ = 0;
  std::string problem_;
};

} // namespace eventd::actors
