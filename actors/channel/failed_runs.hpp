// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/channel/paged_rows.hpp"
#include "storage/model/error.hpp"

namespace eventd::actors {

/// Consecutive events that have failed at about the same time.
struct failed_run {
  /// No event of a run has failed later than this after `at_ms`.
  static constexpr int64_t span_ms = 1'000;

  uint64_t first = 0;
  uint64_t end = 0;
  int64_t at_ms = 0; ///< Wall time, rounded down to `span_ms`.
  uint64_t key = 0;  ///< As in `failed_event`.
  bool is_dead_letter = false;
  bool is_retrying = false;

  uint64_t size() const { return end - first; }
  bool operator==(const failed_run&) const = default;
};

/// On disk: [format = 1, one byte], and for each run, as varints:
/// [first - the previous end][size][flags: 1 dead letter, 2 retrying, 4 another
/// time, 8 a key][the time in s][the key].
/// @pre they are ascending, and do not overlap
std::string encode_failed_runs(const std::vector<failed_run>& runs);

/// @errors `ec::corrupt_record`
result<std::vector<failed_run>> decode_failed_runs(std::string_view bytes);

/// The failed events of a subscription whose details are not kept: enough to
/// count them and to send them again. Pages stay encoded. Pure.
class failed_runs {
public:
  /// Appends what is to replace the run, in ascending order.
  using editor = std::function<void(failed_run, std::vector<failed_run>& out)>;

  /// Adds the next stored page. If it cannot be read, it counts as empty.
  /// @errors `ec::corrupt_record`
  result<void> load(std::string_view bytes);

  size_t pages() const { return rows_.pages.size(); }
  uint64_t size() const { return size_; }
  /// Returns how many events are to be sent again.
  uint64_t retrying() const { return retrying_; }
  /// Returns the lowest offset, or UINT64_MAX if there is none.
  uint64_t first() const;

  /// Returns the first `limit` events from `first` up to `end`, ascending, each
  /// as a run of its own.
  std::vector<failed_run> list(uint64_t first, uint64_t end, size_t limit,
                               bool only_retrying = false) const;

  /// Adds one event, or replaces it. Returns false if there is no room.
  bool put(failed_run event);

  /// Calls `edit` with the parts of the runs from `first` up to `end`.
  void edit(uint64_t first, uint64_t end, const editor& edit);

  bool has_changes() const { return rows_.has_changes(); }
  std::vector<row_update> take_changes() { return rows_.take_changes(); }
  void put_back(size_t number) { rows_.touch(number); }

private:
  struct page {
    std::string bytes = encode_failed_runs({});
    uint64_t first = UINT64_MAX;
    uint64_t end = 0;
    uint64_t runs = 0;
    uint64_t events = 0;
    uint64_t retrying = 0;

    bool empty() const { return events == 0; }
    const std::string& encode() const { return bytes; }
    std::vector<failed_run> decode() const;
  };

  /// Returns whether the page has changed.
  bool write(page& to, const std::vector<failed_run>& runs);

  paged_rows<page> rows_;
  uint64_t size_ = 0;
  uint64_t retrying_ = 0;
};

} // namespace eventd::actors
