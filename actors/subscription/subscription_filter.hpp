// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>

#include "actors/protocol/messages.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/event_buffer.hpp"

namespace eventd::actors {

/// Passes the events that match a subscription's filter from the log to its
/// window. Threads: one. Blocking: never.
class subscription_filter {
public:
  /// @param filter null: all events match
  /// @returns whether it differs from the one before
  bool configure(std::shared_ptr<const event_filter> filter);

  /// Returns what the channel's index can select for this filter, or null.
  const std::shared_ptr<const event_interest>& interest() const {
    return interest_;
  }

  /// Returns the read request for a plan. It reads more if few events match.
  read_request request_for(const delivery_window::read_plan& plan) const;

  /// Gives the window and the buffer as many matching events as the plan asks
  /// for, and moves the window past the others.
  void take(const delivery_window::read_plan& plan, const read_result& read,
            delivery_window& window, event_buffer& buffer);

  /// Returns for how many events the filter has failed.
  uint64_t errors() const { return errors_; }

private:
  bool matches(const event_view& event, log_offset offset);

  std::shared_ptr<const event_filter> filter_;
  std::shared_ptr<const event_interest> interest_;
  uint32_t missed_ = 0; ///< Events of the last read that did not match.
  uint64_t errors_ = 0;
  log_offset counted_end_; ///< An event that is read again counts only once.
};

} // namespace eventd::actors
