// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "storage/index/run_file.hpp"

namespace eventd::actors {

/// The older part of a dedup window, in less than 9 bytes an event. For the
/// hash of a fingerprint, it tells which pages of the index may have that
/// event. It never misses one. With ten million events, it names a wrong page
/// for one hash in 100 000.
///
/// Twelve bits of the hash choose one of many small tables, so that growing
/// never takes long. A slot has 28 more bits, and the number of the page. Each
/// table keeps its slots sorted, near the position that their bits point to.
/// Until its first search, a table only appends, so loading is much faster.
class dedup_filter {
public:
  /// Page numbers wrap around, so the events must not span more offsets.
  static constexpr uint64_t offsets_max = 500'000'000;
  static constexpr size_t event_bytes_max = 9;

  struct entry {
    uint64_t hash = 0;
    log_offset at;
  };

  /// Allocates the memory for `events` at once.
  explicit dedup_filter(size_t events = 0);

  bool empty() const { return groups_.empty(); }
  size_t size() const { return size_; }
  size_t bytes() const { return bytes_ + groups_.size() * sizeof(group); }

  /// Adds a group of events. `drop_oldest` later drops them together.
  /// @param newest the time of the last one
  /// @pre `events` is not empty
  void add(std::span<const entry> events, log_time newest);

  /// Starts to load the memory that `find` will need.
  void prefetch(uint64_t hash) const;

  /// Appends the offsets at which an event with this hash may be.
  void find(uint64_t hash, std::vector<storage::offset_range>& pages);

  struct group {
    storage::offset_range offsets;
    log_time newest;
    size_t size = 0;
  };

  /// @pre `!empty()`
  const group& oldest() const { return groups_.front(); }
  log_offset end() const { return groups_.back().offsets.end; }
  void drop_oldest();

  /// Returns the time of the group that holds an offset, or of the next one.
  std::optional<log_time> time_at(log_offset at) const;

  /// Frees some memory if much is unused. It takes a few milliseconds at most.
  void compact();

private:
  /// 48 bits: the tag, and below it the page. 0 is an empty slot.
  using slot = std::array<uint16_t, 3>;

  struct table {
    std::vector<slot> slots; ///< The last one is always empty.
    uint32_t homes = 0;      ///< The slots that a tag can point to.
    uint32_t used = 0;       ///< Includes the slots of dropped events.
    bool is_sorted = false;  ///< If not, the used slots are the first ones.
  };

  void insert(uint64_t hash, log_offset at);
  void insert_sorted(table& own, uint64_t value);
  void sort(table& own);
  void rebuild(table& old);
  /// Returns the page in a slot, unless its events were dropped.
  std::optional<uint64_t> page_in(uint64_t value) const;

  std::vector<table> tables_;
  std::deque<group> groups_;
  uint64_t first_page_ = 0;
  uint64_t pages_ = 0;
  size_t size_ = 0;
  size_t bytes_ = 0;
  size_t next_compacted_ = 0;
};

} // namespace eventd::actors
