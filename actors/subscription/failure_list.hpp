// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/base/protocol/inquiry.hpp"
#include "actors/channel/paged_rows.hpp"

namespace eventd::actors {

/// The most failed events of which one subscription keeps the details. Further
/// ones go into its `failed_runs`.
inline constexpr size_t failed_events_max = 10'000;

/// The events that a subscription has given up or sent to its dead letter sink.
/// The list is split into pages, so that a change rewrites little. Pages stay
/// encoded, because thousands of subscriptions may have a full list.
/// Threads: one. Blocking: never.
class failure_list {
public:
  /// Adds the next stored page. If it cannot be read, it counts as empty.
  /// @errors `ec::corrupt_record`
  result<void> load(std::string_view bytes);

  size_t pages() const { return rows_.pages.size(); }
  size_t size() const { return size_; }

  /// Returns the lowest offset, or UINT64_MAX if the list is empty.
  uint64_t first() const;

  /// The offsets that are to be sent again, with their keys.
  const std::map<uint64_t, uint64_t>& retrying() const { return retrying_; }

  /// Returns the first `limit` events from `first` up to `end`, ascending.
  std::vector<failed_event> list(uint64_t first, uint64_t end,
                                 size_t limit) const;

  /// Adds an event, or replaces the one with its offset.
  /// @pre `event.cause` has a run
  /// @returns false if the list is full
  bool put(const failed_event& event);

  /// Lets `edit` change the events from `first` up to `end`, but not their
  /// offsets. Returns their number.
  size_t update(uint64_t first, uint64_t end,
                const std::function<void(failed_event&)>& edit);

  /// Removes the events from `first` up to `end`, and returns their offsets in
  /// ascending order.
  std::vector<uint64_t> remove(uint64_t first, uint64_t end);

  std::vector<uint64_t> remove_if(const std::function<bool(uint64_t)>& goes);

  bool has_changes() const { return rows_.has_changes(); }

  /// Returns the pages that must be stored, ascending.
  std::vector<row_update> take_changes() { return rows_.take_changes(); }

  /// Marks a page as changed again, because storing it has failed.
  void put_back(size_t number) { rows_.touch(number); }

private:
  struct page {
    std::string bytes;
    std::vector<uint64_t> offsets;

    bool has(uint64_t first, uint64_t end) const;
    bool empty() const { return offsets.empty(); }
    const std::string& encode() const { return bytes; }
  };

  std::vector<failed_event> events_of(size_t number) const;
  void write(size_t number, std::vector<failed_event> events);

  paged_rows<page> rows_;
  std::map<uint64_t, uint64_t> retrying_;
  size_t size_ = 0;
  uint64_t end_ = 0; ///< All listed offsets are below it.
  /// Caches `first`, which the reader calls at each wait for new events.
  mutable std::optional<uint64_t> first_;
};

} // namespace eventd::actors
