// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/model/units.hpp"

namespace eventd::limits {

/// How far ahead an event may be due: ten years. A later one is refused.
inline constexpr int64_t delay_ms_max = 3'653 * 86'400'000LL;

/// The events that wait in the channels of one shard. A node before
/// protocol version 9 copies them in one piece, in memory. Past it, more are
/// refused with `ec::no_space`.
inline constexpr uint64_t scheduled_bytes_max = uint64_t{768} << 20;

} // namespace eventd::limits

/// Events that wait for their time, and are not in their channel yet.
namespace eventd {

/// Sorts waiting events by their time, and then in the order of their arrival.
struct due_key {
  int64_t due_ms = 0; ///< By the wall clock. Never negative.
  uint64_t index = 0; ///< Of the log entry that has brought the event.
  uint32_t item = 0;  ///< Its place in that entry.

  /// Returns the lowest key that is higher than this one.
  due_key after() const { return {due_ms, index, item + 1}; }

  auto operator<=>(const due_key&) const = default;
};

/// A hash that an event shares only with its duplicates. The first
/// `id_hash_bytes` depend on nothing but its source and id.
using event_hash = std::array<char, 16>;
inline constexpr size_t id_hash_bytes = 12;

inline bool has_same_id(const event_hash& x, const event_hash& y) {
  return std::equal(x.begin(), x.begin() + id_hash_bytes, y.begin());
}

struct scheduled_event {
  due_key key;
  event_hash hash = {};
  std::string record = {}; ///< With its length, as `event_writer` writes it.
};

/// What a waiting event with such a record takes, with the keys of its rows.
constexpr uint64_t scheduled_bytes(size_t record_bytes) {
  return record_bytes + 100;
}

/// Sums up the events that wait for one channel. All zero if none does.
struct schedule_totals {
  raft_index version; ///< Of the entry that has changed them last.
  uint64_t count = 0;
  uint64_t bytes = 0; ///< As `scheduled_bytes` counts them.
  /// No event has a lower key. Reads begin here, because RocksDB would have to
  /// pass all removed rows before it.
  due_key floor;
};

/// Asks for events that wait for one channel.
struct schedule_query {
  enum class kind : uint8_t {
    page,    ///< Those from `from` on that are due by `until_ms`, in order.
    by_hash, ///< Those with one of the `hashes`, without their records.
    by_id,   ///< For each of the `hashes`, up to two with its source and id.
  };

  kind what = kind::page;
  std::vector<event_hash> hashes = {};
  due_key from = {};
  int64_t until_ms = INT64_MAX;
  uint64_t events_max = 0;
  uint64_t bytes_max = 0; ///< The event that passes it is the last.
  uint64_t total = 0;     ///< There are no more than so many events.
  shard_id shard = {};
  channel_id channel = {};
  bool with_sizes = false; ///< For `by_hash`.
};

struct schedule_page {
  std::vector<scheduled_event> events;
  std::optional<due_key> next;      ///< Of the first event after a page.
  uint64_t bytes = 0;               ///< Of the records in a page.
  std::vector<uint64_t> sizes = {}; ///< Their `scheduled_bytes`, if asked for.

  /// Adds the next event to a page, or ends the page before it.
  void take(const schedule_query& what, scheduled_event x) {
    if (x.key.due_ms > what.until_ms || events.size() >= what.events_max
        || bytes >= what.bytes_max) {
      next = x.key;
      return;
    }
    bytes += x.record.size();
    events.push_back(std::move(x));
  }
};

} // namespace eventd
