// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "actors/base/protocol/messages.hpp"

namespace eventd::actors {

/// Refuses a request if a matching event has come since its writer's read.
struct append_condition {
  incarnation epoch;
  log_offset from; ///< The first offset that the writer has not seen.
  /// In CloudEvents SQL. If it is empty, an event matches if it has one of the
  /// request's subjects, or if an event of the request has no subject.
  std::string filter = {};
  uint32_t events = 0; ///< How many events the request has; at least 1.
  /// If there are any, `filter` matches only events with one of these subjects.
  std::vector<std::string> subjects = {};

  /// Whether the subjects of new events can prove that none of them matches.
  bool is_by_subject() const { return filter.empty() || !subjects.empty(); }
};

/// The conditions of requests that came together, in the order of their events.
struct append_conditions {
  std::vector<append_condition> requests;
};

void each_field(auto& f, append_condition& x) {
  f("epoch", x.epoch.value);
  f("from", x.from.value);
  f("filter", x.filter);
  f("events", x.events);
  f("subject", x.subjects);
}

void each_field(auto& f, append_conditions& x) {
  f("request", x.requests);
}

/// Whether one of several conditional requests must be sent again on its own.
inline bool is_undecided(const append_result& outcome) {
  return outcome.stored + outcome.duplicates == 0;
}

/// A CHANNEL, as a conditional writer sees it.
using conditional_actor = caf::typed_actor<
  // Stores each request whole, or not at all. It is always safe to repeat: a
  // request that was stored before is answered as duplicates. Of several
  // requests, those that need a search or a refusal are left undecided.
  // Fails as an append does, or: condition_failed; conflict (a duplicate only
  // in part); id_reused; epoch_mismatch, offset_trimmed, offset_out_of_range,
  // corrupt_record (it cannot know); invalid_request (it takes no conditions).
  caf::replies_to<atom::append_if, event_batch,
                  append_conditions>::with<std::vector<append_result>>>;

} // namespace eventd::actors

// The link sends it as named fields.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::append_conditions)
