// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/inquiry.hpp"
#include "actors/channel/cursor_needs.hpp"
#include "actors/subscription/cursor.hpp"

namespace eventd::actors {

/// The most spans in a history. Past it, the oldest merge into an unknown one.
inline constexpr size_t history_spans_max = 16;

/// The most ranges of duplicates in a history. Past it, the lowest is dropped.
inline constexpr size_t duplicate_ranges_max = 256;

/// What a trace must know besides the cursor. An event that the cursor has
/// passed was delivered or filtered, unless the list of failed events or this
/// history says otherwise. It is stored inside the cursor. Pure.
struct cursor_history {
  struct span {
    uint64_t first = 0;
    uint64_t end = 0;
    event_state state = event_state::unknown;
  };

  /// A setting, and the offset from which it applies.
  struct setting {
    uint32_t mark = 0; ///< A hash of its value. 0: it was never noted.
    uint64_t from = 0; ///< Earlier events may have had another value.
  };

  std::vector<span> spans; ///< Ascending, and none overlaps another.
  uint64_t filter_mark = 0;
  uint64_t filter_from = 0; ///< Earlier events may have had another filter.
  setting subscriber;
  setting sinks; ///< For replies and dead letters.
  /// An older version handled the events below it, and recorded no settings.
  uint64_t noted_from = 0;
  uint64_t reached = 0;          ///< The furthest offset reached before a seek.
  uint64_t listed = 0;           ///< The size of the list of failed events.
  uint64_t unlisted = 0;         ///< The size of its `failed_runs`.
  uint64_t failures_version = 0; ///< Grows when the rows of either change.
  /// Failed events of which there is no record. An older eventd counted all
  /// beyond the list like that.
  uint64_t lacking = 0;
  uint64_t lacking_from = 0;
  /// The `earlier_filter`s up to this generation no longer apply.
  uint64_t filter_generation = 0;
  uint64_t overtaken_end = 0;   ///< As in `delivery_window::failure_marks`.
  uint64_t denied_ms = 0;       ///< The same, as a wall time.
  uint64_t failures_in_row = 0; ///< As in `subscription_status`.
  uint64_t replied_end = 0;     ///< No event from here on has had a reply.
  int32_t last_status = 0;
  int64_t lost_ms = 0; ///< As in `backlog`.
  std::optional<log_offset> replay_end;
  uint64_t delivered = 0;     ///< Stored only for a replay.
  uint64_t filter_errors = 0; ///< The same.
  std::string filter_error;
  std::string reasons; ///< See `failure_tracker::save_reasons`.
  /// Events for which a channel has dropped a duplicate. Ascending, disjoint.
  std::vector<offset_range> duplicates;

  /// Records the state of these offsets. `delivered` needs no span.
  void mark(uint64_t first, uint64_t end, event_state state);

  std::optional<event_state> state_at(uint64_t offset) const;

  /// Records the hashes of the current subscriber and sinks.
  /// @param touched as in `on_seek`
  void note_targets(uint64_t subscriber_hash, uint64_t sinks_hash,
                    uint64_t touched);

  void add_duplicate(log_offset offset);
  bool has_duplicate(log_offset offset) const;

  /// Counts a failed event for which there is no room at all.
  void add_lacking(uint64_t offset);

  /// @param from the cursor before the seek
  /// @param touched the offset after the last event that was tried or passed
  void on_seek(const cursor& from, uint64_t touched, uint64_t to);
};

/// Never returns "".
std::string encode(const cursor_history& history);

/// Returns none if the text is empty or malformed.
std::optional<cursor_history> decode_history(std::string_view text);

/// A cursor that is damaged, or of another epoch, needs all events.
cursor_needs needs_of_cursor(std::string_view bytes, incarnation epoch);

} // namespace eventd::actors
