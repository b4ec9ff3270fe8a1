// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "runtime/gateway/bus/bus.hpp"

namespace eventd::runtime {

/// Reads a log piece by piece. It can fetch the next piece while its owner
/// formats and sends the last one, so that the disk and the socket do not take
/// turns. Threads: the I/O thread.
class read_ahead {
public:
  /// @param channel, index as for `bus::read`
  /// @param lifetime of an unclaimed piece. It is short, so that a slow client
  ///   pins no memory, and gets no events that were erased long ago
  read_ahead(bus& via, std::string channel,
             std::shared_ptr<actors::read_index> index,
             std::chrono::milliseconds lifetime
             = std::chrono::milliseconds{100});
  ~read_ahead() { drop(); }
  read_ahead(const read_ahead&) = delete;
  read_ahead& operator=(const read_ahead&) = delete;

  /// Like `bus::read`, but it uses the prefetched piece if that one fits.
  task<result<actors::read_result>> read(actors::read_request request);

  /// Starts a read in the background, unless memory for responses is scarce,
  /// or the owner took longer for its last piece than this one would live.
  task<> prefetch(actors::read_request request);

private:
  struct fetch;

  void drop();

  bus& bus_;
  const std::string channel_;
  const std::shared_ptr<actors::read_index> index_;
  const std::chrono::milliseconds lifetime_;
  std::shared_ptr<fetch> fetch_;
  std::optional<std::chrono::steady_clock::time_point> answered_at_;
  bool is_slow_ = false;
};

} // namespace eventd::runtime
