// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <limits>

#include "runtime/gateway/channel_feed.hpp"
#include "runtime/gateway/read_query.hpp"
#include "runtime/session/websocket.hpp"

namespace eventd::runtime {

class io_worker;

/// Brings the events of a channel to a WebSocket, as fast as that takes them.
/// Its owner says how they are written. Threads: the I/O thread.
class channel_follower {
public:
  /// Sends event `i` of the page, which has the offset `place().next`.
  std::function<void(feed_page& page, size_t i)> on_event;
  /// Events are lost: see `gap`. It goes on unless this calls `end`.
  std::function<void()> on_gap = [] {};
  /// The filter has skipped the events before `place().next`.
  std::function<void()> on_skipped = [] {};

  /// @param credit how many events it may send; none: any number
  channel_follower(io_worker& worker, std::string channel,
                   actors::event_filter filter = {},
                   std::optional<uint64_t> credit = {});

  /// Finds where to begin. If that place is gone, or belongs to another epoch,
  /// it begins at the earliest event, and `gap` says why.
  /// @errors `ec::not_found`, `ec::offset_out_of_range`, and those of a
  /// failover
  task<result<void>> open(position from, std::optional<uint64_t> epoch);

  /// Until `end` is called. It waits through failovers.
  /// @errors `ec::not_found`, `ec::corrupt_record`
  task<result<void>> run(websocket& socket);

  void add_credit(uint64_t events);

  /// None of the functions above is called afterwards.
  void end();
  bool has_ended() const { return has_ended_; }

  const feed_place& place() const { return at_; }

  /// Of the last `open`: "trimmed", "epoch", or empty.
  std::string_view gap() const { return gap_; }

private:
  task<> send(websocket& socket, feed_page& page);
  task<result<void>> get_over(failure why);

  io_worker& worker_;
  feed_place at_;
  const actors::event_filter filter_;
  uint64_t credit_;
  wakeup wake_;
  std::string_view gap_;
  uint64_t told_s_ = 0; ///< When `on_skipped` may be called again.
  bool has_skipped_ = false;
  bool has_ended_ = false;
};

} // namespace eventd::runtime
