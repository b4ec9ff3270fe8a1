// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <functional>
#include <span>

#include <caf/event_based_actor.hpp>

#include "actors/base/protocol/messages.hpp"

namespace eventd::actors {

/// The part of a PARTITIONER whose channel has moved. It holds appends back
/// until the old log is sealed, so that no later event can end up there. For
/// the length of that log's dedup window, it also asks it about each event.
class sealed_check {
public:
  /// Gets one result for each event, or none if no event is a duplicate.
  using handler = std::function<void(result<std::span<const append_result>>)>;

  /// @param log the CHANNEL, or null if the channel has not moved
  /// @param ask_later has to call `ask` after a short pause
  sealed_check(caf::event_based_actor& self, caf::actor log,
               std::function<void()> ask_later)
    : self_(self), log_(std::move(log)), ask_later_(std::move(ask_later)) {}

  bool is_needed() const { return log_ || !waiting_.empty(); }

  /// Calls the handlers in the order of the calls.
  /// @param end_ms by the steady clock; from then on, it does not try again
  void check(event_batch events, int64_t end_ms, handler then);

  /// Asks about the oldest events, unless a request is open.
  void ask();

private:
  struct request {
    event_batch events;
    int64_t end_ms = 0;
    handler then;
  };

  request take_first();
  void answer(size_t requests, std::span<const append_result> found);
  void fail(const failure& why);

  caf::event_based_actor& self_;
  caf::actor log_; ///< Null once its window has passed.
  std::function<void()> ask_later_;
  std::deque<request> waiting_;
  size_t bytes_ = 0;
  bool is_asking_ = false;
};

} // namespace eventd::actors
