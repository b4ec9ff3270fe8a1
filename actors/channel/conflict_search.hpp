// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/filter/paced_filter.hpp"
#include "actors/base/protocol/index.hpp"
#include "actors/channel/same_event.hpp"

namespace eventd::actors {

/// Goes through a log on behalf of one conditional request, and stops at the
/// first event that conflicts with it, that is its own, or on which its filter
/// fails.
///
/// If an earlier attempt was stored, no conflict lies before its events, and
/// they follow each other. So a retry always finds itself first. Pure.
class conflict_search {
public:
  /// @param filter none: the default of `append_condition::filter`
  /// @pre the request has events
  conflict_search(event_batch request, log_offset from,
                  std::optional<event_filter> filter);

  /// The first offset that it has not looked at.
  log_offset next() const { return next_; }
  /// Whether later events make no difference.
  bool is_over() const { return is_over_; }

  /// Selects at least the events that it needs next. Null: all.
  std::shared_ptr<const event_lookup> lookup() const {
    return own_events_ > 0 ? nullptr : lookup_;
  }

  /// Looks at the events from `next()` up to `end`. Those that `batches` leave
  /// out must be ones that `lookup()` does not select. It may stop earlier.
  /// @returns the job whose findings it needs to go on, if the filter is costly
  std::optional<filter_job> look_at(const std::vector<event_batch>& batches,
                                    log_offset end);
  void learn(filter_findings found) { filter_.learn(std::move(found)); }

  /// Allows the filter another short turn.
  void begin_turn() { filter_.begin_turn(); }

  /// Where it has found an event, if it has.
  std::optional<log_offset> hit() const { return hit_; }
  /// Whether all events of the request are stored from `hit()` on.
  bool is_retry() const { return own_events_ == request_.size(); }
  /// Whether the event at `hit()` matches. If not, it is one of the request's.
  bool is_conflict() const { return is_conflict_; }
  /// If not empty, the filter has failed at `hit()`: "offset N: why".
  const std::string& problem() const { return problem_; }

private:
  /// Returns false if it needs a job.
  bool look_at(const event_view& event);
  bool is_next_own(const event_view& event) const;

  event_batch request_;
  std::vector<std::string_view> subjects_; ///< Sorted. Empty: `filter_` counts.
  paced_filter filter_;
  std::shared_ptr<const event_lookup> lookup_;
  log_offset next_;
  std::optional<log_offset> hit_;
  std::string problem_;
  size_t own_events_ = 0;
  bool is_conflict_ = false;
  bool is_over_ = false;
};

} // namespace eventd::actors
