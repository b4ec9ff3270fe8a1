// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/tracing/span.hpp"
#include "actors/subscription/cursor_history.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/failure_list.hpp"

namespace eventd::actors {

/// A request that the dispatcher has not answered.
struct open_attempt {
  delivery_step step;
  std::string url;
  int64_t began_us = 0;
  /// The dispatcher keeps its own timeout; past this one it is not waited
  /// for. CAF's request timeouts are not used on this path: 0.17 keeps each
  /// of them until it is over, also after the answer.
  int64_t deadline_ms = 0;
  header_list inherited; ///< What a reply gets from the event.
  event_batch event;     ///< Empty on the reply leg.
  span_ptr span = {};
};

/// Knows why the events of a subscription have failed, both those in the window
/// and those in its list. It sends listed events again, and answers inquiries.
/// It has no clock and no actor. Threads: one.
class failure_tracker : private failure_list {
public:
  failure_tracker(delivery_window& window, cursor_history& history)
    : window_(window), history_(history) {}

  using failure_list::first, failure_list::has_changes, failure_list::load,
    failure_list::pages, failure_list::put_back, failure_list::size,
    failure_list::take_changes;

  failed_event& trouble_of(log_offset offset, const tracked_event& tracked);
  /// Call it before the window hears of the outcome.
  void note_failure(const open_attempt& sent, const delivery_outcome& outcome,
                    int64_t wall_ms);
  /// Returns true if it has listed the event, and needs a call of `name`.
  bool note_fate(const open_attempt& sent, event_fate fate,
                 log_offset earliest);
  /// A replay has delivered the event. Returns whether it was in the list.
  bool note_replayed(log_offset offset);

  void name(log_offset offset, const event_view& event);
  /// Returns why an event in the window has failed last.
  std::optional<std::string_view> error_of(log_offset offset) const;
  /// Writes into the history why the oldest waiting events have failed last.
  void save_reasons();
  /// Reads that back, once the window and the history come from a cursor.
  void restore_reasons();
  void forget_ended();
  void forget_troubles() { troubles_.clear(); }
  void forget_list() { remove(0, UINT64_MAX); }

  /// Removes the events that retention has removed from the list. Returns how
  /// many of them no dead letter sink has.
  uint64_t expire(log_offset earliest);

  void resend(int64_t now);
  void resend_from_start() { resend_from_ = 0; }
  /// These events stay in the list, and are not sent again.
  void stop_resending(uint64_t first, uint64_t end);

  inquiry_answer trace(const inquiry_request& x, const subscription_spec& spec,
                       uint64_t filter_mark) const;
  inquiry_answer list_failures(const inquiry_request& x) const;
  inquiry_answer list_waiting(const inquiry_request& x, bool is_paused,
                              int64_t now, int64_t wall_ms);
  inquiry_answer retry(const inquiry_request& x, log_offset earliest);
  inquiry_answer drop(const inquiry_request& x);

private:
  delivery_window& window_;
  cursor_history& history_;
  /// Why the events in the window have failed so far.
  std::map<log_offset, failed_event> troubles_;
  /// The events below it that are sent again are all in the window.
  uint64_t resend_from_ = 0;
};

} // namespace eventd::actors
