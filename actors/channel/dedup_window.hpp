// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "actors/channel/fingerprint.hpp"
#include "storage/model/event.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// Remembers which (source, id) came lately, and at which offset. Bounded by
/// time and by number. It is not stored: whoever owns the channel fills it
/// again from the channel's last events. CloudEvents 1.0, "id": source + id
/// identify an event.
///
/// It is a queue of numbered entries, 20 bytes each. Those of one hash bucket
/// form a chain from the newest to the oldest. A chain ends at the first number
/// that has left the queue, so the oldest entries leave without any work.
class dedup_window {
public:
  /// `window_ms` 0 turns it off: nothing is ever a duplicate.
  /// @pre `events_max <= events_limit`
  explicit dedup_window(int64_t window_ms = 0, size_t events_max = 0,
                        const sip_words& secret = process_secret());

  static constexpr size_t events_limit = size_t{1} << 30;

  struct stamp {
    log_offset at;
    log_time seen;
  };

  /// The offset at which the event stands already, if it came in the window
  /// before `now`.
  std::optional<log_offset> find(const event_view& event, log_time now) const;
  std::optional<log_offset> find(const fingerprint& print, log_time now) const;

  /// Whether it remembers any of these, however long ago they came.
  bool has_any(std::span<const fingerprint> prints) const;

  /// Remembers an event. Where it is in the window, the new offset counts.
  void add(const event_view& event, log_offset at, log_time now);
  /// @pre `enabled()`
  void add(const fingerprint& print, stamp when);

  /// Remembers a timer also without its mark, because a publish for now with
  /// its id is a duplicate. Does nothing for other events.
  void add_unmarked(const event_view& event, log_offset at, log_time now);

  /// `find`, and `add` where it finds nothing.
  std::optional<log_offset> find_or_add(const event_view& event, log_offset at,
                                        log_time now);
  std::optional<log_offset> find_or_add(const fingerprint& print, log_offset at,
                                        log_time now);

  /// Puts the fingerprint of each event into `prints`, and starts to load the
  /// memory that `find` will need for them. Does nothing if it is off.
  void prepare(const event_batch& events, std::span<fingerprint> prints) const;

  /// Returns the number by which `correct` finds the event that is added next.
  uint32_t next_number() const { return first_ + size_; }

  /// Gives an event another offset, or with none forgets it. It does nothing
  /// unless the window still has that event at `was`.
  void correct(uint32_t number, log_offset was, std::optional<log_offset> at);

  /// Forgets what lies before the window, and frees its memory.
  void expire(log_time now);

  /// Forgets events whose offsets were given and then taken back.
  void forget_from(log_offset first);

  /// Takes a new length for what is remembered and what comes.
  void set_window(int64_t window_ms) { window_ms_ = window_ms; }

  bool enabled() const { return window_ms_ > 0 && events_max_ > 0; }
  size_t size() const { return size_; }

  /// @pre `size() > 0`
  stamp oldest() const { return stamp_of(first_); }

  /// Removes the oldest event, and returns its fingerprint. @pre `size() > 0`
  fingerprint take_oldest();

  /// The time of the newest event that has left because its time was over.
  log_time expired_until() const { return expired_until_; }
  /// The same for those that have left because the window was full.
  log_time evicted_until() const { return evicted_until_; }

  /// The memory that it has allocated.
  size_t bytes() const { return bytes_; }

private:
  static constexpr uint32_t block_entries = 64;

  using stamps = std::array<stamp, block_entries>;

  struct entry {
    fingerprint print;
    uint32_t back = 0;     ///< Distance to the next in the chain; 0: none.
    uint32_t later_ms = 0; ///< Than the `base` of its block.
  };

  using entry_array = std::array<entry, block_entries>;
  static_assert(sizeof(entry_array) == 1'280, "tcmalloc would round it up");

  /// In a busy channel, offsets follow each other and times are close, so one
  /// stamp serves a block. Other blocks have an `exact` stamp for each entry.
  struct block {
    stamp base;
    std::unique_ptr<stamps> exact;
    std::unique_ptr<entry_array> entries; ///< Null if the block is not in use.
  };

  bool has(uint32_t number) const { return number - first_ < size_; }
  size_t block_of(uint32_t number) const {
    return number / block_entries & (blocks_.size() - 1);
  }
  size_t bucket_of(const fingerprint& print) const {
    return print.low & (heads_.size() - 1);
  }
  entry& entry_of(uint32_t number) const {
    return (*blocks_[block_of(number)].entries)[number % block_entries];
  }
  bool is_over(log_time seen, log_time now) const {
    return seen.value + static_cast<uint64_t>(window_ms_) <= now.value;
  }
  stamp stamp_of(uint32_t number) const;
  void set_exact(uint32_t number, stamp x);
  void link(uint32_t number);
  void resize(size_t buckets);
  void free_block(uint32_t number);
  void drop_oldest();

  int64_t window_ms_;
  size_t events_max_;
  sip_words secret_;
  log_time expired_until_;
  log_time evicted_until_;
  uint32_t first_ = 0; ///< Number of the oldest entry; wraps around.
  uint32_t size_ = 0;
  size_t bytes_ = 0;
  std::vector<block> blocks_; ///< A ring; a power of two.
  /// The newest number of each bucket. A power of two, at least `size_`.
  std::vector<uint32_t> heads_;
};

} // namespace eventd::actors
