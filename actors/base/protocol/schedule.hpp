// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include "actors/base/protocol/atoms.hpp"
#include "storage/model/event.hpp"
#include "storage/model/scheduled.hpp"

namespace eventd {

void each_field(auto& f, due_key& x) {
  f("due", x.due_ms);
  f("index", x.index);
  f("item", x.item);
}

} // namespace eventd

/// The messages about events for later.
namespace eventd::actors {

/// When a publisher wants its events to enter their channel.
struct delivery_time {
  int64_t ms = 0; ///< Since 1970, or a delay. Never negative.
  bool is_delay = false;
  bool replaces = false; ///< They take the place of their copies that wait.
};

/// Nodes send the numbers.
enum class schedule_verb : uint8_t {
  publish, ///< The events wait until `when`.
  list,    ///< Answers some of the events from `from` on.
  find,    ///< Answers the event with this `source` and `id`, if it waits.
  cancel,  ///< The same, and that event never enters.
  check,   ///< From the CHANNEL: says which of the events wait already.
  get,     ///< As `find`, with the whole event.
  send,    ///< As `find`, and it is due now. `from` may name its key.
  /// Without `keys`, as `list` with whole events. Otherwise it removes the
  /// events of that page that have one of them, and answers those.
  erase,
};

struct schedule_request {
  schedule_verb verb = schedule_verb::publish;
  delivery_time when = {};
  due_key from = {};
  uint64_t limit = 0;
  std::string source = {};
  std::string id = {};
  /// The events come from a queue or an exchange. Never sent to another node.
  bool is_accepted = false;
  bool may_mark = false;  ///< Allows `with_timer_marks` for a publish.
  bool must_wait = false; ///< Also if the time has come.
  /// The wall time at which its client was last seen; 0 if that is not known.
  int64_t seen_ms = 0;
  std::vector<due_key> keys = {}; ///< Ascending.
};

/// What users see of an event that waits.
struct listed_event {
  due_key key;
  std::string source;
  std::string id;
  std::string type;
  std::string subject = {};
  event_batch whole = {}; ///< Only for `get` and `erase`.
};

struct schedule_answer {
  // Of a publish. The time is that of the first event that was stored, or else
  // of the first duplicate. If it counts no event at all, the time has come,
  // and the publisher should append them as any others. A cancel answers
  // the time of its node here.
  int64_t due_ms = 0;
  uint32_t stored = 0;
  uint32_t duplicates = 0;
  std::optional<uint64_t> offset = {}; ///< Set if that event has entered.
  uint32_t replaced = 0;
  bool needs_marks = false; ///< The publisher should append them as timers.
  /// When the event was last cancelled, if that is known. A publish has it only
  /// if that was after its `seen_ms`, and was then not carried out.
  int64_t cancelled_ms = 0;

  std::vector<listed_event> events = {};
  due_key next = {};  ///< Where a list goes on. Zero at its end.
  uint64_t total = 0; ///< How many events wait, or are about to.
  /// Nothing was done, because an engine may have the waiting event already,
  /// or because a send has found another key.
  bool is_too_late = false;
  /// Another event waits with this source and id, as messages of AMQP may.
  bool has_more = false;
  std::vector<bool> waits = {}; ///< For each event of a check. Never sent.
};

/// What waits for a channel.
struct schedule_report {
  uint64_t count = 0;
  uint64_t bytes = 0;
  int64_t first_ms = 0; ///< When the first event is due.
  /// Set while that event is overdue: why it has not entered.
  std::string problem = {};

  bool operator==(const schedule_report&) const = default;
};

constexpr bool is_valid(schedule_verb x) {
  return x <= schedule_verb::erase && x != schedule_verb::check;
}

void each_field(auto& f, schedule_request& x) {
  f("verb", x.verb);
  f("ms", x.when.ms);
  f("delay", x.when.is_delay);
  f("from", x.from);
  f("limit", x.limit);
  f("source", x.source);
  f("id", x.id);
  f("replace", x.when.replaces);
  f("mark", x.may_mark);
  f("wait", x.must_wait);
  f("seen", x.seen_ms);
  f("key", x.keys);
}

void each_field(auto& f, listed_event& x) {
  f("key", x.key);
  f("source", x.source);
  f("id", x.id);
  f("type", x.type);
  f("subject", x.subject);
  f("whole", x.whole);
}

void each_field(auto& f, schedule_answer& x) {
  f("due", x.due_ms);
  f("stored", x.stored);
  f("duplicates", x.duplicates);
  f("offset", x.offset);
  f("event", x.events);
  f("next", x.next);
  f("total", x.total);
  f("late", x.is_too_late);
  f("more", x.has_more);
  f("replaced", x.replaced);
  f("marks", x.needs_marks);
  f("cancelled", x.cancelled_ms);
}

void each_field(auto& f, schedule_report& x) {
  f("count", x.count);
  f("bytes", x.bytes);
  f("first", x.first_ms);
  f("problem", x.problem);
}

/// SCHEDULE. Whatever stands for a channel passes these on to it.
using schedule_actor = caf::typed_actor<
  // Only a publish and a check have events. A change is durable when it is
  // answered. Fails: invalid_request (too far ahead), no_space, overloaded,
  // not_leader, not_ready, timeout (outcome unknown), corrupt_store.
  caf::replies_to<atom::schedule, event_batch,
                  schedule_request>::with<schedule_answer>>;

} // namespace eventd::actors

// The link sends these as named fields.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::schedule_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::schedule_answer)
// These never leave the node.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::schedule_report)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::schedule_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::schedule_page)
