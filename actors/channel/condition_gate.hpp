// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <list>
#include <memory>

#include <boost/container/deque.hpp>

#include "actors/channel/append_pipeline.hpp"
#include "actors/channel/committed_log.hpp"

namespace eventd::actors {

/// Checks the condition of an append just before it gets its offsets, against
/// all events that have one, committed or not (decision 74).
///
/// Usually a table of the newest subjects shows at once that nothing conflicts.
/// Otherwise the append leaves the queue while the gate searches the log, and
/// then returns for a check of the events that have come meanwhile.
class condition_gate {
public:
  /// @param park puts an append back into the queue
  condition_gate(channel_host& host, committed_log& log,
                 const append_pipeline& appends,
                 std::function<void(pending_append&&)> park)
    : host_(host), log_(log), appends_(appends), park_(std::move(park)) {}

  /// Gives an append its conditions.
  /// @errors `ec::invalid_request`
  result<void> attach(pending_append& pending,
                      append_conditions conditions) const;

  /// Marks the requests that must not be stored, in the append's reply.
  /// @returns false if it has taken the append away, or has refused it
  bool check(pending_append& pending);

  /// While it is active, it must hear of all events that get offsets.
  bool is_active() const { return recent_ != nullptr; }
  void note_placed(const pending_append& pending, log_offset first);
  void forget_committed();
  /// Call it when the offsets of uncommitted events are taken back.
  void reset();

  void expire(int64_t now_ms);
  void refuse_all(const caf::error& why);

private:
  /// Only a channel with conditional writers pays for this.
  struct recent_events {
    explicit recent_events(byte_budget& pool);

    dedup_window subjects; ///< Has an entry for each of the newest offsets.
    byte_budget::charge memory;
    /// All that were placed since the gate became active, and may be lost.
    boost::container::deque<event_batch> uncommitted;
    int64_t used_ms = 0;
  };
  using waiting = std::list<pending_append>::iterator;

  bool is_untouched(const event_batch& events, const append_condition& since,
                    size_t first) const;
  bool has_erased_since(const pending_conditions& own) const;
  void check_joined(pending_append& pending);
  std::optional<filter_job> catch_up(conflict_search& search) const;
  void search_on(waiting append, std::optional<filter_job> job);
  void read_for(waiting append);
  void run_job(waiting append, filter_job job);
  void give_back(waiting append);
  void refuse(waiting append, const failure& why);

  channel_host& host_;
  committed_log& log_;
  const append_pipeline& appends_;
  std::function<void(pending_append&&)> park_;
  std::unique_ptr<recent_events> recent_;
  std::list<pending_append> searching_;
  uint64_t resets_ = 0;
};

} // namespace eventd::actors
