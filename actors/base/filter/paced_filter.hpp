// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/base/filter/filter.hpp"
#include "actors/base/filter/parsed_data.hpp"

namespace eventd::actors {

/// The steps that a filter may take for one read, on a thread that others wait
/// for. That is at most about half a millisecond. A `filter_job` does the rest.
inline constexpr size_t filter_turn_steps = size_t{128} << 10;

/// If there is no room for its job, a reader drops the events, and reads them
/// again after this time.
inline constexpr int64_t filter_retry_ms = 250;

/// What a `filter_job` has found.
struct filter_findings {
  std::vector<std::pair<log_offset, filter_verdict>> verdicts; ///< By offset.
  std::string problem; ///< Of the last error, with its offset.
  name_census names;
};

/// Evaluates a filter for the events from `from` on. Any thread may run it.
struct filter_job {
  event_filter filter;
  std::vector<event_batch> batches;
  log_offset from;

  /// Returns the size of the events that it keeps in memory.
  size_t bytes() const;
  /// Returns a rough estimate of its work.
  size_t steps() const;
  filter_findings run() const;
};

/// A filter for a reader that shares its thread with others. It gives the
/// verdicts that are quick to find, and those that a job has found.
/// Threads: one. Blocking: as `parse_event_data`.
class paced_filter {
public:
  explicit paced_filter(event_filter filter = {})
    : filter_(std::move(filter)),
      cache_use_(filter_.reads_data() ? share_parsed_data() : nullptr) {}

  /// Allows `filter_turn_steps` for the next verdicts.
  void begin_turn() { steps_ = filter_turn_steps; }

  /// Returns nothing if the verdict needs a job.
  std::optional<filter_verdict> verdict(const event_view& event,
                                        log_offset at) {
    if (filter_.takes_all())
      return filter_verdict::match;
    if (auto known = found_.verdicts.empty() ? std::nullopt : found_at(at))
      return known;
    return filter_.evaluate_within(event, steps_, &names_);
  }

  /// Returns "offset N: why" for this error, or for the last one of its job.
  /// @pre the verdict was an error
  std::string problem(const event_view& event, log_offset at) const;

  bool rules_out(const event_view& event) const {
    return filter_.rules_out(event);
  }

  filter_job job_for(std::vector<event_batch> batches, log_offset from) const {
    return {filter_, std::move(batches), from};
  }

  /// Replaces the findings of the job before.
  void learn(filter_findings found) {
    names_.add(found.names);
    found_ = std::move(found);
  }

  /// Covers all events that it or its jobs have evaluated.
  const name_census& names() const { return names_; }

  /// Call it when offsets may have come to mean other events.
  void forget() { found_ = {}; }

private:
  std::optional<filter_verdict> found_at(log_offset at) const;

  event_filter filter_;
  std::shared_ptr<void> cache_use_;
  filter_findings found_;
  name_census names_;
  size_t steps_ = filter_turn_steps;
};

} // namespace eventd::actors
