// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/tracing/span.hpp"
#include "actors/channel/failed_runs.hpp"
#include "actors/subscription/cursor_history.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/failure_list.hpp"

namespace eventd::actors {

/// A request that the dispatcher has not answered.
struct open_attempt {
  delivery_step step;
  std::string url;
  int64_t began_us = 0;
  /// The dispatcher has its own timeout. After this deadline, the sender stops
  /// waiting for it. CAF's request timeouts are not used here, because 0.17
  /// keeps each one until it expires, even after the answer.
  int64_t deadline_ms = 0;
  header_list inherited; ///< What a reply gets from the event.
  event_batch event;     ///< Empty on the reply leg.
  span_ptr span = {};
};

/// Knows why the events of a subscription have failed, both those in the window
/// and those in its list. Of the failed events beyond the list it knows only
/// the offsets. It sends both again, and answers inquiries. It has no clock and
/// no actor. Threads: one.
class failure_tracker {
public:
  failure_tracker(delivery_window& window, cursor_history& history)
    : window_(window), history_(history) {}

  /// For loading and storing.
  failure_list listed;
  failed_runs unlisted;

  uint64_t size() const { return listed.size() + unlisted.size(); }
  /// Returns the lowest offset, or UINT64_MAX if no event has failed.
  uint64_t first() const { return std::min(listed.first(), unlisted.first()); }
  bool has_changes() const {
    return listed.has_changes() || unlisted.has_changes();
  }

  failed_event& trouble_of(log_offset offset, const tracked_event& tracked);
  /// Call it before the window hears of the outcome.
  void note_failure(const open_attempt& sent, const delivery_outcome& outcome,
                    int64_t wall_ms);
  /// Returns true if it has listed the event, and needs a call of `name`.
  bool note_fate(const open_attempt& sent, event_fate fate);
  /// A replay has delivered the event. Returns whether it was in the list.
  bool note_replayed(log_offset offset);

  void name(log_offset offset, const event_view& event);
  /// Returns the last error of an event in the window.
  std::optional<std::string_view> error_of(log_offset offset) const;
  /// Writes the last errors of the oldest waiting events into the history.
  void save_reasons();
  /// Reads them back. Call it after restoring the window and the history.
  void restore_reasons();
  void forget_ended();
  void forget_troubles() { troubles_.clear(); }
  void forget_list();

  struct expiry {
    uint64_t lost = 0;   ///< They never reached a dead letter sink.
    uint64_t erased = 0; ///< Their copies were erased.
  };

  /// Drops the events that retention has removed, unless they have a copy.
  expiry expire(log_offset earliest, const spilled_events::event_map& copies);

  /// After a restart, an event that was being resent is a hole in the cursor.
  /// This closes the holes that the log cannot fill, so that `resend` takes the
  /// copies. Call it after `expire`.
  void close_holes(log_offset earliest);

  /// Forgets the failures of erased events, and the answers about them. Call it
  /// after the window has dropped them. Returns how many were in the list.
  uint64_t forget_erased(const storage::erased_set& erased);

  void resend(int64_t now);
  void resend_from_start() { resend_from_ = 0; }
  /// These events stay in the list, and are not sent again.
  void stop_resending(uint64_t first, uint64_t end);

  inquiry_answer trace(const inquiry_request& request,
                       const subscription_spec& spec,
                       uint64_t filter_mark) const;
  inquiry_answer list_failures(const inquiry_request& request) const;
  inquiry_answer list_waiting(const inquiry_request& request, bool is_paused,
                              int64_t now, int64_t wall_ms);
  /// @param copies may be null
  inquiry_answer retry(const inquiry_request& request, log_offset earliest,
                       const spilled_events* copies);
  inquiry_answer retry_waiting(const inquiry_request& request, int64_t now);
  inquiry_answer drop(const inquiry_request& request);

private:
  /// Returns the first `limit` failed events from `first` up to `end`.
  std::vector<failed_event> list(uint64_t first, uint64_t end,
                                 size_t limit) const;
  bool is_resent(uint64_t offset) const;
  /// Returns whether the event was a failed one.
  bool remove(uint64_t offset);
  void forget(uint64_t offset, bool is_resent);

  delivery_window& window_;
  cursor_history& history_;
  /// Why the events in the window have failed so far.
  std::map<log_offset, failed_event> troubles_;
  /// All events below it that need redelivery are in the window already.
  uint64_t resend_from_ = 0;
};

} // namespace eventd::actors
