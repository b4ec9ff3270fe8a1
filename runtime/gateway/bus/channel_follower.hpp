// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>

#include "actors/base/filter/paced_filter.hpp"
#include "runtime/gateway/bus/channel_feed.hpp"
#include "runtime/gateway/bus/downstream.hpp"
#include "runtime/gateway/bus/read_account.hpp"
#include "runtime/gateway/bus/read_query.hpp"

namespace eventd::runtime {

/// Sends the events of a channel to a client, as fast as the client takes
/// them. Its owner sets the functions that write them. Threads: the I/O thread.
class channel_follower {
public:
  /// Sends event `i` of the page, which has the offset `place().next`.
  std::function<void(feed_page& page, size_t i)> on_event;
  /// Events were lost, and `gap` says why. The follower goes on unless this
  /// function calls `end`.
  std::function<void()> on_gap = [] {};
  /// The channel has moved, and the follower goes on in its only partition.
  std::function<void()> on_moved = [] {};
  /// The follower has skipped holes or filtered events before `place().next`.
  std::function<void()> on_skipped = [] {};
  /// No event has come for `limits::heartbeat_ms`.
  std::function<void()> on_idle = [] {};

  /// @param credit how many events it may send; without it there is no limit
  channel_follower(bus& on, std::string channel,
                   actors::event_filter filter = {},
                   std::optional<uint64_t> credit = {});

  /// Finds where to begin. If that position is gone, or belongs to another
  /// epoch, it begins at the earliest event, and `gap` says why.
  /// @errors `ec::offset_out_of_range`, and those of `bus::find_log`
  task<result<void>> open(position from, std::optional<uint64_t> epoch,
                          std::optional<uint32_t> partition = {});

  /// Instead of `open`: takes over from a read that has got as far as `at`.
  /// @param stop the follower ends before this offset
  /// @param has_skipped the client does not know that the read has reached `at`
  /// @param end the end of the log
  void take_over(feed_place at, log_offset stop, bool has_skipped,
                 log_offset end = {});

  /// Sends events until it has ended or the connection closes. It waits through
  /// failovers, and jumps over gaps.
  /// @errors `ec::not_found`, `ec::corrupt_record`;
  ///   `actors::end_of_sealed_log` if the channel moves to several partitions
  task<result<void>> run(downstream& to);

  /// The same, but it returns the first failure. This suits clients that
  /// connect again by themselves.
  task<result<void>> run_until_failure(downstream& to);

  void add_credit(uint64_t events);

  /// None of the functions above is called afterwards.
  void end();

  /// The same, once it has sent the events before `stop`.
  void end_at(log_offset stop);

  const feed_place& place() const { return at_; }

  /// Returns why the last `open` lost events: "trimmed", "epoch", or empty.
  std::string_view gap() const { return gap_; }

  /// Returns what it has left out since the last call.
  read_account take_account() { return std::exchange(account_, {}); }

private:
  bool goes_on(const downstream& to) const;
  bool take(downstream& to, feed_page& page);
  bool send(downstream& to, feed_page& page);
  void look_for_misspelling();
  void skip_to(log_offset next);
  bool find_memory(downstream& to, const event_view& event);
  task<result<void>> catch_up(downstream& to);
  task<> send_rest(downstream& to, feed_page& page);
  task<result<void>> recover(failure why);
  task<result<void>> follow_move();
  bool misses_a_partition() const;

  bus& bus_;
  feed_place at_;
  log_offset stop_{~uint64_t{0}};
  const bool takes_all_;
  std::shared_ptr<const actors::event_lookup> lookup_;
  /// The last known end of the log. A follower that is far behind it uses the
  /// lookup index instead of the shared feed.
  log_offset known_end_;
  actors::paced_filter filter_;
  bool has_judged_names_ = false;
  read_account account_;
  uint64_t credit_;
  wakeup wake_;
  std::string_view gap_;
  uint64_t told_s_ = 0;        ///< When `on_skipped` may be called again.
  size_t awaited_bytes_ = 0;   ///< The memory that the next event needs.
  bool lacks_verdict_ = false; ///< The next event needs a `filter_job`.
  /// The partition that the client has named, if it has.
  std::optional<uint32_t> named_;
  /// The key of partition 1, while partition 0 is all that a moved channel has.
  std::string second_partition_;
  bool has_skipped_ = false;
  bool has_ended_ = false;
};

} // namespace eventd::runtime
