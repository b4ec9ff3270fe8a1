// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>

#include "actors/protocol/messages.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "actors/subscription/event_buffer.hpp"

namespace eventd::actors {

/// Stands between the log and the window of one subscription, and lets the
/// events through that match its filter. Threads: one. Blocking: never.
class event_sieve {
public:
  /// @param filter null: all events match
  /// @returns whether it differs from the one before
  bool configure(std::shared_ptr<const event_filter> filter);

  /// What the index of the channel can do for the filter; null: nothing.
  const std::shared_ptr<const event_interest>& interest() const {
    return interest_;
  }

  /// What to read for the window. The fewer events match, the more it is.
  read_request request_for(const delivery_window::read_plan& plan) const;

  /// Gives the window and the buffer as many matching events as the plan asks
  /// for, and moves the window past the others.
  void take(const delivery_window::read_plan& plan, const read_result& read,
            delivery_window& window, event_buffer& buffer);

  /// Events for which the filter has failed.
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
