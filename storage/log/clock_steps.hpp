// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/units.hpp"

namespace eventd::storage {

/// Remembers the offsets at which a channel's wall clock was set back. After
/// such a step the times of events repeat, so a search by time must know in
/// which range to look. It trusts the newest clock, unless that soon jumps back
/// to where it was before.
class clock_steps {
public:
  /// The most steps that are kept. Beyond that the oldest is forgotten, and a
  /// search for a time near it may find an offset that is too early.
  static constexpr size_t steps_max = 16;

  /// Events from `first` up to, not including, `end`.
  struct range {
    log_offset first;
    log_offset end;
  };

  /// Returns the range in which to look for the first event at or after `when`.
  /// Times never go back inside the range. If all its events are older, the
  /// answer is its end.
  range around(log_time when) const;

  /// Records that the event at `first` has an earlier time than the previous
  /// one.
  /// @param since what the new clock showed at the previous event, or a little
  ///   later
  /// @param before the time of the previous event
  void went_back(log_offset first, log_time since, log_time before);

  /// Records that the clock may have jumped ahead to `since` at `first`. If
  /// that undoes the last step back, then that step was the mistake. Only a
  /// search for an older time then finds the events in between.
  /// @param last the time of the event before `first`
  /// @returns whether it undoes the last step back
  bool went_ahead(log_offset first, log_time since, log_time last);

  bool empty() const { return steps_.empty(); }

  /// Returns the bytes for the log. docs/internals/storage-format.md has their
  /// layout.
  std::string encode() const;
  /// @errors `ec::corrupt_record`
  static result<clock_steps> decode(std::string_view bytes);

  /// Returns the name of the channel's row among the cursors of its shard.
  /// Nodes of every version keep such rows, whatever they contain.
  static std::string row_of(channel_id channel);

private:
  struct step {
    log_offset first;
    log_time since;
    log_time before; ///< Zero if the clock jumped ahead here.
  };
  void add(step x);

  std::vector<step> steps_; ///< Sorted by offset.
};

} // namespace eventd::storage
