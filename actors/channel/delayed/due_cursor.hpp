// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

#include "storage/model/scheduled.hpp"

namespace eventd::actors {

/// Knows where a channel's waiting events begin, so that a SCHEDULE reads only
/// when one is due, and never passes a removed row twice. A value.
///
/// No event is before `first`. Those from there up to `next` were refused by an
/// engine, and are passed over for a while.
class due_cursor {
public:
  due_key first() const { return first_; }
  due_key next() const { return next_; }
  bool has_skipped() const { return first_ < next_; }
  bool has_skipped(const due_key& x) const { return x < next_; }

  /// Returns the wall time from which a read at `next` is worth it.
  int64_t read_ms() const { return is_exact_ ? next_.due_ms : 0; }

  /// Forgets all, because a change may or may not have happened.
  void reset() { *this = {}; }

  void on_totals(const schedule_totals& x) {
    if (x.count == 0) {
      first_ = next_ = none;
      is_exact_ = true;
      return;
    }
    first_ = std::max(first_, x.floor);
    next_ = std::max(next_, x.floor);
  }

  void on_added(const due_key& lowest) {
    first_ = std::min(first_, lowest);
    next_ = std::min(next_, lowest);
    added_ = std::min(added_, lowest);
  }

  void on_cancelled(const due_key& x) {
    if (x.due_ms == first_.due_ms)
      rewind();
  }

  /// A read at `next` has returned this page.
  void on_read(const schedule_page& x) {
    move_to(x.events.empty() ? x.next.value_or(none) : x.events.front().key);
    added_ = none;
    is_exact_ = true;
  }

  /// The events of a page are removed, or will be with the next change.
  void on_entered(const due_key& front, const due_key& back) {
    // If the clock went back meanwhile, a new event may lie among them.
    if (next_ == front)
      move_to(std::min(back.after(), added_));
  }

  void on_refused(const due_key& x) {
    if (next_ == x)
      next_ = x.after();
  }

  /// Goes back to the events that were skipped.
  void rewind() {
    next_ = first_;
    is_exact_ = false;
  }

private:
  static constexpr due_key none{INT64_MAX, 0, 0};

  void move_to(const due_key& x) {
    if (!has_skipped() && x != none)
      first_ = x;
    next_ = x;
  }

  due_key first_;
  due_key next_;
  due_key added_ = none;  ///< The lowest that has come since the last read.
  bool is_exact_ = false; ///< Otherwise the event at `next_` may be gone.
};

} // namespace eventd::actors
