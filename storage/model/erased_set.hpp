// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/event.hpp"
#include "storage/model/offset_range.hpp"

namespace eventd::storage {

/// The offsets of a channel's erased events (decision 75). It takes four bytes
/// for each run of consecutive offsets. Copies share their memory, and a change
/// affects only its own copy. Pure. Threads: any, each with its own copy.
class erased_set {
public:
  /// A page is the unit that is stored, and that retention drops.
  static constexpr uint64_t page_offsets = 65'536;

  bool empty() const { return !pages_; }

  /// The number of runs, which measures its memory.
  uint64_t runs() const { return pages_ ? pages_->runs : 0; }

  /// The log entry of its newest erase, or 0 if it is empty.
  raft_index version() const { return pages_ ? pages_->version : raft_index{}; }

  bool contains(log_offset at) const { return skip(at) != at; }

  /// Returns the first offset from `at` on that is not erased.
  log_offset skip(log_offset at) const { return pages_ ? skip_runs(at) : at; }

  /// Returns the first erased offset from `at` on, if there is one.
  std::optional<log_offset> next(log_offset at) const;

  uint64_t count(offset_range within) const {
    return pages_ ? count_runs(within) : 0;
  }

  /// Returns its part of a range, in ascending order.
  std::vector<offset_range> ranges(offset_range within) const;

  /// Returns the last offset of a range from which on `kept` events are not
  /// erased, or its first offset if it has fewer.
  log_offset last_kept(offset_range within, uint64_t kept) const;

  /// Replaces each batch by its parts that are neither in the set nor blank.
  void remove_from(std::vector<event_batch>& batches) const;

  /// @param ranges ascending
  /// @returns the numbers of the pages that have changed
  std::vector<uint64_t> add(std::span<const offset_range> ranges,
                            raft_index version);

  /// Drops the pages that end at or before `start`, and returns their numbers.
  std::vector<uint64_t> drop_below(log_offset start);

  /// As varints: [version][for each run: its gap, and its length - 1].
  /// @pre it has this page
  std::string encode_page(uint64_t number) const;

  /// Adds encoded pages by their numbers.
  /// @returns false if one is malformed, which it then leaves out
  bool load(const std::map<uint64_t, std::string>& encoded);

  /// Whether both are copies of the same set.
  bool operator==(const erased_set&) const = default;

private:
  struct run {
    uint16_t first;
    uint16_t last;
  };

  struct page {
    std::vector<run> runs; ///< Ascending, and none touches another.
    uint64_t count = 0;
    raft_index version;
  };

  using page_map = std::map<uint64_t, std::shared_ptr<const page>>;

  struct all_pages {
    page_map by_number;
    uint64_t runs = 0;
    raft_index version = {};
  };

  static std::shared_ptr<const page> join(std::vector<run> runs,
                                          raft_index version);
  log_offset skip_runs(log_offset at) const;
  uint64_t count_runs(offset_range within) const;
  template <class Visit>
  void each_run(offset_range within, Visit visit) const;
  page_map copy_pages() const {
    return pages_ ? pages_->by_number : page_map{};
  }
  void assign(page_map pages);

  std::shared_ptr<const all_pages> pages_; ///< Null if it has none.
};

/// Joins ascending offsets into ranges.
std::vector<offset_range> ranges_of_offsets(std::span<const uint64_t> offsets);

} // namespace eventd::storage
