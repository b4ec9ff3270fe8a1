// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

#include "storage/model/scheduled.hpp"

namespace eventd::actors {

/// Knows where a channel's delayed events begin, so that a SCHEDULE reads only
/// when one is due, and never scans a removed row twice. A value.
///
/// No event is before `first`. An engine has refused the events from there up
/// to `next`, so the SCHEDULE skips them for a while.
class due_cursor {
public:
  due_key first() const { return first_; }
  due_key next() const { return next_; }
  bool has_skipped() const { return first_ < next_; }
  bool has_skipped(const due_key& key) const { return key < next_; }

  /// Returns the wall time from which a read at `next` may find a due event.
  int64_t read_ms() const { return is_exact_ ? next_.due_ms : 0; }

  /// Forgets everything, because the outcome of a change is unknown.
  void reset() { *this = {}; }

  void on_totals(const schedule_totals& totals) {
    if (totals.count == 0) {
      first_ = next_ = none;
      is_exact_ = true;
      return;
    }
    first_ = std::max(first_, totals.floor);
    next_ = std::max(next_, totals.floor);
  }

  void on_added(const due_key& lowest) {
    first_ = std::min(first_, lowest);
    next_ = std::min(next_, lowest);
    added_ = std::min(added_, lowest);
  }

  void on_cancelled(const due_key& key) {
    if (key.due_ms == first_.due_ms)
      rewind();
  }

  /// A read at `next` has returned this page.
  void on_read(const schedule_page& page) {
    move_to(page.events.empty() ? page.next.value_or(none)
                                : page.events.front().key);
    added_ = none;
    is_exact_ = true;
  }

  /// The events of a page are removed, or will be with the next change.
  void on_entered(const due_key& front, const due_key& back) {
    // If the clock went back meanwhile, a new event may lie among them.
    if (next_ == front)
      move_to(std::min(back.after(), added_));
  }

  void on_refused(const due_key& key) {
    if (next_ == key)
      next_ = key.after();
  }

  /// Goes back to the events that were skipped.
  void rewind() {
    next_ = first_;
    is_exact_ = false;
  }

private:
  static constexpr due_key none{INT64_MAX, 0, 0};

  void move_to(const due_key& key) {
    if (!has_skipped() && key != none)
      first_ = key;
    next_ = key;
  }

  due_key first_;
  due_key next_;
  due_key added_ = none;  ///< The lowest key added since the last read.
  bool is_exact_ = false; ///< Otherwise the event at `next_` may be gone.
};

} // namespace eventd::actors
