// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <span>

#include <boost/container/deque.hpp>

#include "actors/subscription/cursor.hpp"
#include "actors/subscription/delivery_step.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

/// The read position of a `delivery_window`, and the fresh events before it.
/// Reading skips known events: those that are done, and those in `tracked`.
class read_ahead {
public:
  using fresh_list = boost::container::deque<fresh_event>;
  using range_list = boost::container::deque<offset_range>;

  const fresh_list& fresh() const { return fresh_; }
  const range_list& done() const { return done_; }
  log_offset position() const { return position_; }

  /// Every event below the frontier is tracked or done.
  log_offset frontier() const {
    return fresh_.empty() ? position_ : fresh_.front().offset;
  }

  /// @pre the event is not tracked
  bool is_done(log_offset offset) const {
    auto range = range_reaching(offset);
    return offset < frontier()
           || (range != done_.end() && range->first <= offset);
  }

  /// Returns how many events can be read before the next known one.
  uint64_t readable(const tracked_map& tracked) const {
    log_offset known{UINT64_MAX};
    if (auto range = range_reaching(position_); range != done_.end())
      known = range->first;
    if (auto event = tracked.upper_bound(position_); event != tracked.end())
      known = std::min(known, event->first);
    return known - position_;
  }

  /// Returns how many events below `end` are fresh, or still to be read.
  uint64_t pending(log_offset end, const tracked_map& tracked) const {
    auto unread = end > position_ ? end - position_ : 0;
    uint64_t known
      = std::distance(tracked.lower_bound(position_), tracked.end());
    for (auto x = range_reaching(position_); x != done_.end(); ++x)
      known += x->end - std::max(x->first, position_);
    return fresh_.size() + unread - std::min(unread, known);
  }

  void restore(const cursor& from, const tracked_map& tracked) {
    EVENTD_ASSERT(fresh_.empty());
    done_.assign(from.done.begin(), from.done.end());
    seek(from.low, tracked);
  }

  /// Continues at the first unknown event from `offset` on.
  void seek(log_offset offset, const tracked_map& tracked) {
    position_ = skip_known(offset, tracked);
    forget_passed_ranges();
  }

  /// Adds the events at the position, up to the next known one.
  void append(std::span<const uint64_t> keys, const tracked_map& tracked) {
    auto limit
      = std::min<uint64_t>(readable(tracked), limits::read_ahead_events_max);
    for (auto key : keys.first(std::min<size_t>(keys.size(), limit))) {
      fresh_.push_back({position_, key});
      ++position_;
    }
    position_ = skip_known(position_, tracked);
  }

  /// Removes a fresh event, which the caller must track.
  fresh_event take(size_t index) {
    EVENTD_ASSERT(index < fresh_.size());
    auto event = fresh_[index];
    if (index == 0)
      fresh_.pop_front();
    else
      fresh_.erase(fresh_.begin() + static_cast<ptrdiff_t>(index));
    forget_passed_ranges();
    return event;
  }

  /// Drops the fresh events, so that they are read again.
  void rewind() {
    position_ = frontier();
    fresh_.clear();
  }

  /// Skips the events below `earliest`, except fresh ones from `held` on.
  /// @returns how many it has skipped, not counting known events
  uint64_t trim(log_offset earliest, log_offset held,
                const tracked_map& tracked) {
    uint64_t skipped = 0;
    for (; !fresh_.empty() && frontier() < std::min(earliest, held); ++skipped)
      fresh_.pop_front();
    auto before = position_;
    while (position_ < earliest) {
      auto hole_end = std::min(position_ + readable(tracked), earliest);
      skipped += hole_end - position_;
      position_ = skip_known(hole_end, tracked);
    }
    if (position_ > before && !fresh_.empty()) {
      // The frontier is still behind, so the gap must be recorded as done.
      auto after
        = done_.erase(range_reaching(before), range_reaching(position_));
      done_.insert(after, {before, position_});
    }
    forget_passed_ranges();
    return skipped;
  }

  void mark_done(log_offset offset) {
    if (offset >= frontier())
      done_.insert(range_reaching(offset), {offset, offset + 1});
  }

  /// Undoes `mark_done` for an event that the caller tracks again.
  void reopen(log_offset offset) {
    if (offset >= frontier()) {
      auto range = range_reaching(offset);
      EVENTD_ASSERT(range != done_.end() && range->first <= offset);
      auto whole = *range;
      range = done_.erase(range);
      if (offset + 1 < whole.end)
        range = done_.insert(range, {offset + 1, whole.end});
      if (whole.first < offset)
        done_.insert(range, {whole.first, offset});
    }
    forget_passed_ranges();
  }

private:
  /// The first range that holds `from`, or lies beyond it.
  range_list::const_iterator range_reaching(log_offset from) const {
    return std::partition_point(
      done_.begin(), done_.end(),
      [from](const offset_range& x) { return x.end <= from; });
  }

  /// The first offset from `from` on that is neither done nor tracked.
  log_offset skip_known(log_offset from, const tracked_map& tracked) const {
    auto event = tracked.lower_bound(from);
    for (auto before = from;; before = from) {
      if (auto range = range_reaching(from);
          range != done_.end() && range->first <= from)
        from = range->end;
      while (event != tracked.end() && event->first <= from) {
        if (event->first == from)
          ++from;
        ++event;
      }
      if (from == before)
        return from;
    }
  }

  void forget_passed_ranges() {
    while (!done_.empty() && done_.front().end <= frontier())
      done_.pop_front();
  }

  fresh_list fresh_; ///< Ascending.
  log_offset position_;
  range_list done_; ///< Ascending. They reach beyond the frontier.
};

} // namespace eventd::actors
