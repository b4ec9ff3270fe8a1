// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "actors/base/protocol/messages.hpp"

/// The values that a `delivery_window` takes and returns.
namespace eventd::actors {

constexpr size_t index_of(delivery_leg leg) {
  return static_cast<size_t>(leg);
}

/// What to do next for a subscriber.
struct delivery_step {
  enum class kind : uint8_t {
    send, ///< Make an attempt; then call `on_outcome` or `put_back` with this.
    wait, ///< Nothing can be sent before `until_ms`.
    idle, ///< Nothing can be sent before another call changes something.
  };
  kind what = kind::idle;
  log_offset offset{};
  delivery_leg leg = delivery_leg::subscriber; ///< Who gets the request.
  uint32_t attempt = 0;                        ///< On this leg, from 1.
  uint64_t generation = 0; ///< Identifies attempts from before a `reset`.
  int64_t until_ms = 0;
  bool is_next_in_line = false; ///< The events after it will follow soon.
  /// The target has accepted an event that was sent after this one had failed.
  bool is_overtaken = false;
  uint64_t turn = 0; ///< Numbers the attempts of a window.
};

/// How an attempt changed the event's fate.
enum class event_fate : uint8_t {
  goes_on, ///< It waits, or its next leg begins.
  delivered,
  dead_lettered,
  given_up,
  forgotten, ///< The attempt was made before a `reset` or `abandon`.
};

/// An event between its first attempt and its end.
struct tracked_event {
  delivery_leg leg = delivery_leg::subscriber;
  bool in_flight = false;
  bool was_lost = false;     ///< A group lost the member that had it.
  bool is_suspect = false;   ///< Possible poison message: it is sent alone.
  bool is_abandoned = false; ///< It is done when its attempt has ended.
  bool is_queued = false;    ///< Counts towards `limits::queued_events_max`.
  bool is_parked = false;    ///< It waits for the member in `parked_for`.
  bool is_postponed = false; ///< A member has chosen `due_ms`.
  uint8_t spared = 0;    ///< How often `spare` has given it an attempt back.
  uint32_t attempts = 0; ///< Failed attempts on this leg.
  int64_t due_ms = 0;
  int32_t last_status = 0;
  /// The window's turn and the time of its first failure, or its first denial.
  uint64_t failed_turn = 0;
  int64_t failed_ms = 0;
  uint64_t key = 0;
  std::optional<uint64_t> parked_for; ///< The member it was last parked for.
  uint64_t version = 0; ///< Of the change that must be durable; 0: none.
  event_batch reply;    ///< Reply leg; empty: the subscriber is asked again.
  header_list reply_headers;
  error_extensions error; ///< Dead letter leg.

  /// Whether it waits because an attempt has failed.
  bool has_failed() const {
    return attempts > 0 || leg == delivery_leg::dead_letter;
  }

  /// Returns who gets the next request.
  delivery_leg wire_leg() const {
    return leg == delivery_leg::reply && reply.empty()
             ? delivery_leg::subscriber
             : leg;
  }
};

using tracked_map = std::map<log_offset, tracked_event>;

/// An event that was read, and is not tracked yet.
struct fresh_event {
  log_offset offset;
  uint64_t key = 0;
};

/// Compares deadlines with the time, and keeps the earliest one in the future.
struct wake_timer {
  int64_t now_ms = 0;
  int64_t wake_ms = INT64_MAX;

  void wake_at(int64_t at_ms) { wake_ms = std::min(wake_ms, at_ms); }

  bool is_due(int64_t at_ms) {
    if (now_ms < at_ms)
      wake_at(at_ms);
    return now_ms >= at_ms;
  }
};

} // namespace eventd::actors
