// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/gateway/bus/bus.hpp"

namespace eventd::runtime {

/// Reads a log piece by piece. It can fetch the next pieces while its owner
/// formats and sends the last one, so that the disk and the socket do not take
/// turns. Threads: the I/O thread.
class read_ahead {
public:
  /// A replay keeps two threads busy, and its client may be on this machine.
  static constexpr size_t ample_cores = 4;

  /// Returns the request for the piece that begins at an offset, or none.
  using planner
    = std::function<std::optional<actors::read_request>(log_offset)>;

  /// @param channel, index as for `bus::read`
  /// @param lifetime of an unclaimed piece. It is short, so that a slow client
  ///   pins no memory, and gets no events that were erased long ago. A read
  ///   also gives way for this long after the node has stored an event
  read_ahead(bus& via, std::string channel,
             std::shared_ptr<actors::read_index> index,
             std::chrono::milliseconds lifetime
             = std::chrono::milliseconds{100});
  ~read_ahead() { drop(); }
  read_ahead(const read_ahead&) = delete;
  read_ahead& operator=(const read_ahead&) = delete;

  /// Like `bus::read`, but it uses a prefetched piece if that fits, and if no
  /// erase has returned since its read began.
  task<result<actors::read_result>> read(actors::read_request request);

  /// Starts a read in the background, unless memory for responses is scarce,
  /// publishers need the core, or the owner took longer for its last piece than
  /// this one would live.
  task<> prefetch(actors::read_request request);

  /// From now on, each prefetch starts the next when it ends, up to a few
  /// pieces ahead. Then a late piece does not hold up the owner. If the owner
  /// keeps up, the plan also replaces the requests that were not prefetched.
  void stay_ahead(planner plan) { plan_ = std::move(plan); }

private:
  struct fetch;

  bool has_begun(const actors::read_request& request) const;
  bool would_delay_publishers();
  void begin(actors::read_request request);
  void extend();
  void drop_first();
  void drop();

  bus& bus_;
  const std::string channel_;
  const std::shared_ptr<actors::read_index> index_;
  const std::chrono::milliseconds lifetime_;
  planner plan_;
  std::deque<std::shared_ptr<fetch>> fetches_; ///< In the order of the log.
  std::optional<std::chrono::steady_clock::time_point> answered_at_;
  bool is_slow_ = false;
  std::optional<uint64_t> competing_events_; ///< At the last look.
  std::chrono::steady_clock::time_point gives_way_until_;
};

} // namespace eventd::runtime
