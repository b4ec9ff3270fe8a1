// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "actors/base/filter/paced_filter.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/subscription/cursor_history.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/event_buffer.hpp"

namespace eventd::actors {

/// Passes the events that match a subscription's filter from the log to its
/// window. Threads: one. Blocking: never.
class subscription_filter {
public:
  /// @param filter null: all events match
  void configure(const std::shared_ptr<const event_filter>& filter);

  /// Returns what the channel's index can select for this filter, or null.
  const std::shared_ptr<const event_interest>& interest() const {
    return interest_;
  }

  /// Returns the read request for a plan. It reads more if few events match.
  read_request request_for(const delivery_window::read_plan& plan,
                           uint64_t portion) const;

  /// Gives the window and the buffer as many matching events as the plan asks
  /// for, and moves the window past the others.
  /// @returns a job if it has stopped at an event that is slow to evaluate.
  ///   After `learn`, the next read gets past that event
  std::optional<filter_job> take(const delivery_window::read_plan& plan,
                                 const read_result& read,
                                 delivery_window& window, event_buffer& buffer);

  void learn(filter_findings found) { paced_.learn(std::move(found)); }

  uint64_t errors() const { return errors_; }

  /// Whether nothing has matched, and many events have all lacked a name.
  bool seems_misspelt() const;

  /// A replay keeps its errors through failovers, and counts only those that a
  /// read would count.
  void restore_errors(const cursor_history& history) {
    errors_ = history.filter_errors;
    last_error_ = history.filter_error;
    counts_all_errors_ = false;
  }

  void save_errors(cursor_history& history) const {
    if (std::exchange(history.filter_errors, errors_) != errors_)
      history.filter_error = last_error_;
  }

  /// Erased events do not count as rejected. It forgets an error about one,
  /// because that may quote the event.
  void on_erased(const storage::erased_set& erased, cursor_history& history);

  /// Makes it count events that it has seen before, as after a seek.
  void count_again() {
    counted_end_ = {};
    paced_.forget();
  }

  /// Sets the fields of the status that are about the filter.
  void add_figures(subscription_status& status) const;

  /// Whether a gap in a read may be a hole in the log, and not a rejected
  /// event.
  bool has_holes = false;

private:
  void count(filter_verdict verdict, const event_view& event,
             log_offset offset);
  void count_unread(log_offset end);

  storage::erased_set erased_;
  std::shared_ptr<const event_filter> filter_;
  paced_filter paced_;
  std::shared_ptr<const event_interest> interest_;
  std::shared_ptr<const event_lookup> lookup_;
  uint32_t missed_ = 0; ///< Events of the last read that did not match.
  uint64_t passed_ = 0;
  uint64_t rejected_ = 0;
  uint64_t errors_ = 0;
  std::string last_error_;
  bool counts_all_errors_ = true;
  log_offset counted_end_; ///< An event that is read again counts only once.
};

} // namespace eventd::actors
