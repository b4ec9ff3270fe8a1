// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/log/log_clock.hpp"
#include "storage/model/erased_set.hpp"

/// The lookup index has one row of numbers for each event. Each node derives it
/// from its log, so any part of it may be missing (decision 32).
namespace eventd::storage {

/// The key of keyed hashes. Nobody who lacks it can choose values that collide.
using index_secret = std::array<uint64_t, 2>;

/// The numbers in a row. Their order is part of the file format.
enum class column : uint8_t {
  // The fingerprint of the dedup key.
  key_low,
  key_middle,
  key_high,
  // The second fingerprint that a timer has. Otherwise 0.
  alias_low,
  alias_middle,
  alias_high,
  // The log time in ms, and how many seconds the wall clock was ahead of it.
  time_low,
  time_high,
  lag,
  // Short hashes for lookups.
  id,
  subject,
  type,
  cause,
};

inline constexpr size_t column_count = static_cast<size_t>(column::cause) + 1;

inline constexpr std::array time_columns{column::time_low, column::time_high,
                                         column::lag};

/// Returns the columns up to and including `last`.
template <column last = column::cause>
constexpr auto columns_through() {
  std::array<column, static_cast<size_t>(last) + 1> all{};
  for (size_t i = 0; i < all.size(); ++i)
    all[i] = static_cast<column>(i);
  return all;
}

struct index_row {
  std::array<uint32_t, column_count> values{};

  uint32_t& operator[](column x) { return values[static_cast<size_t>(x)]; }
  uint32_t operator[](column x) const { return values[static_cast<size_t>(x)]; }
  bool operator==(const index_row&) const = default;

  void set_times(log_time logged_at, log_time stored_at);
  log_time logged_at() const;
  /// Returns the wall time, rounded up by at most a second.
  log_time stored_at() const;

  channel_time time() const { return {logged_at(), stored_at()}; }
};

/// Returns the positions of the values that are among the sorted hashes.
std::vector<uint32_t> positions_of(std::span<const uint32_t> values,
                                   std::span<const uint32_t> hashes);

/// The rows of consecutive events of one channel.
struct index_run {
  log_offset first;
  std::vector<index_row> rows = {};
  uint64_t event_bytes = 0;   ///< The size of these events, roughly.
  index_secret secret = {};   ///< Of the fingerprints; a READER sets it.
  log_offset last_block = {}; ///< If its rows come from a fingerprint log.
  std::vector<event_batch> events = {}; ///< Of the rows, only on request.

  log_offset end() const { return first + rows.size(); }

  /// @pre `next.first == end()`
  void append(const index_run& next);

  /// Drops the rows below `floor`. Those from there to `start` keep only their
  /// fingerprints and times.
  /// @returns whether anything has changed
  bool forget(log_offset floor, log_offset start);

  /// Leaves only the times in the rows of erased events.
  /// @returns whether anything has changed
  bool forget(const erased_set& erased);
};

} // namespace eventd::storage
