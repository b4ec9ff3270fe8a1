// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>

#include "actors/protocol/messages.hpp"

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
  uint64_t generation = 0; ///< Tells attempts from before a `reset`.
  int64_t until_ms = 0;
  bool is_next_in_line = false; ///< The events after it will follow soon.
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
  bool was_lost = false;     ///< A member of a group was lost while it had it.
  bool is_suspect = false;   ///< It may kill members, so each gets it alone.
  bool is_abandoned = false; ///< It is done when its attempt has ended.
  bool is_queued = false;    ///< Counts towards `limits::queued_events_max`.
  bool is_postponed = false; ///< A member has chosen `due_ms`.
  uint8_t spared = 0;    ///< How often `spare` has given it an attempt back.
  uint32_t attempts = 0; ///< That failed, on this leg.
  int64_t due_ms = 0;
  int32_t last_status = 0;
  uint64_t key = 0;
  std::optional<uint64_t> parked_for; ///< The member, if it ever was.
  uint64_t version = 0; ///< Of the change that must be durable; 0: none.
  event_batch reply;    ///< Reply leg; empty: the subscriber is asked again.
  header_list reply_headers;
  error_extensions error; ///< Dead letter leg.

  /// Whether it waits because an attempt has failed.
  bool has_failed() const {
    return attempts > 0 || leg == delivery_leg::dead_letter;
  }
};

} // namespace eventd::actors
