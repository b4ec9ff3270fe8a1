// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/read_account.hpp"

/// Finds events in their log, with the lookup index where there is one.
namespace eventd::runtime {

/// What a trace needs of one stored event.
struct found_event {
  std::string log; ///< The key of its channel, without a partition.
  std::optional<uint32_t> partition;
  incarnation epoch;
  event_batch event; ///< Exactly one, with its offset and its time.
};

struct caused_events {
  std::vector<found_event> found;
  std::string doubt; ///< Why there may be more. Empty if there are no more.
};

struct matching_events {
  uint64_t count = 0;
  log_offset first;          ///< The end of the range if there is none.
  read_account account = {}; ///< From `first` on, or of the whole range.
};

/// Returns the log of the named partition, or else all logs of the channel.
/// @errors those of `bus::find_log`
task<result<std::vector<found_log>>>
logs_to_search(bus& on, const std::string& channel,
               std::optional<uint32_t> partition);

using lookup_ptr = std::shared_ptr<const actors::event_lookup>;
using event_visitor = std::function<void(const event_batch&, size_t)>;

struct event_search {
  bus& on;
  /// Once it returns true, a search fails with `ec::timeout`.
  std::function<bool()> is_over;
  /// If set, it is called with the number of offsets that each read searched.
  std::function<task<>(uint64_t)> on_searched = {};

  /// Calls `visit` for the events from `from` up to `end` that still exist, or
  /// at least for those that `lookup` selects. If `visit` evaluates a costly
  /// `filter`, it runs on another thread.
  /// @param is_enough once it is true, no further read begins
  task<result<void>> each(const found_log& in, log_offset from, log_offset end,
                          const event_visitor& visit,
                          lookup_ptr lookup = nullptr,
                          const actors::event_filter* filter = nullptr,
                          const bool* is_enough = nullptr) const;

  /// @errors `ec::not_found`; those of `bus::find_log` and `bus::read`
  task<result<found_event>> at(std::string channel, uint64_t offset,
                               std::optional<uint32_t> partition) const;

  /// Returns the newest event with this id, in the first partition that turns
  /// out to have one. An empty `source` stands for any.
  /// @errors `ec::not_found`; those of `bus::find_log` and `bus::read`
  task<result<found_event>> by_id(std::string channel, std::string id,
                                  std::string source,
                                  std::optional<uint32_t> partition) const;

  /// Counts the events that match, from `end` back to `from`, and stops at
  /// `most`. A null filter takes all.
  /// @pre the log has this range
  task<result<matching_events>>
  last_matching(const found_log& in, log_offset from, log_offset end,
                const actors::event_filter* filter, uint64_t most) const;

  /// Returns at most `limit` events that subscriptions have put into the
  /// channel because of `cause`. It searches from the time when `cause` was
  /// stored.
  task<caused_events> caused_by(std::string channel, const found_event& cause,
                                size_t limit) const;

  using copy_test = std::function<bool(const event_view&)>;

  /// Returns the first event with the source and id of `original` that `fits`.
  /// It searches the events that were stored at about the same time. With
  /// `may_be_late`, it also searches later ones.
  task<caused_events> copy_of(std::string channel, const found_event& original,
                              bool may_be_late, const copy_test& fits) const;
};

} // namespace eventd::runtime
