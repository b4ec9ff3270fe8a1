// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/erase.hpp"
#include "storage/model/error.hpp"

/// Questions to a SUBSCRIPTION about its failed events, and about the fate of
/// one event. Pure.
namespace eventd::actors {

/// The most failed events in one answer, so that it fits between two nodes.
inline constexpr size_t inquiry_events_max = 1'000;

/// What has become of an event in one subscription. Cursors store the numbers.
enum class event_state : uint8_t {
  unknown,
  before_start,
  filtered,
  waiting,
  retrying,
  delivered,
  failed,
  skipped,
};

/// Returns the word that users see, such as "before-start".
std::string_view word_of(event_state x);

/// Attempts in a row that have failed in the same way.
struct attempt_run {
  uint32_t count = 0; ///< 0: it is not known any more.
  int32_t status = 0; ///< 0: there was no answer.
  std::string error;

  bool operator==(const attempt_run&) const = default;
};

/// The part of a failed event that it often shares with the one before.
struct failure_cause {
  std::string source;
  std::string type;
  uint32_t attempts = 0;         ///< 0: it is not known any more.
  std::vector<attempt_run> runs; ///< The newest few, oldest first.
  std::string answer;            ///< The start and end of the last one.
  bool is_dead_letter = false;

  bool operator==(const failure_cause&) const = default;
};

/// An event of which at least one attempt has failed. All texts are UTF-8.
struct failed_event {
  uint64_t offset = 0;
  std::string id;
  int64_t at_ms = 0;        ///< Wall time of the last failure; 0: not known.
  uint64_t key = 0;         ///< As `delivery_window::key_of` returns it.
  bool is_retrying = false; ///< A user has asked to send it again.
  failure_cause cause;
  int64_t next_ms = 0; ///< Wall time of the next attempt, if that is planned.
};

/// A node refuses a verb that is newer than it is.
enum class inquiry_verb : uint8_t {
  list,
  retry,
  drop,
  trace,
  list_waiting, ///< The events that wait for another attempt.
  retry_period,
  retry_waiting, ///< Ends the backoff of the events that are being retried.
  /// Drops all that it has of erased events. It answers the number of their
  /// open attempts as `total`, and its URLs. The `state` is `before_start` if
  /// it began after all of them.
  forget_erased,
  /// A source drops its stored events that fit the `selection`. As `total`, it
  /// answers how many more of them it is about to send from their origin.
  erase,
};

struct inquiry_request {
  inquiry_verb verb = inquiry_verb::list;
  uint64_t first = 0; ///< It is about the offsets from `first` up to `end`.
  uint64_t end = 0;
  uint64_t limit = 0; ///< Only for a list.
  /// A retry or drop leaves the list of failed events alone.
  bool is_only_waiting = false;
  /// A retry or drop leaves an event alone that is still being retried.
  bool is_only_failed = false;
  // `retry_period` and `retry_waiting` select by the wall time of the last
  // failed attempt.
  int64_t since_ms = 0;
  int64_t until_ms = 0;

  // Only for a trace. The asker has the event, so it applies the filter.
  uint64_t epoch = 0;
  uint64_t filter_mark = 0;
  bool matches = false;

  std::shared_ptr<const erase_selection> selection = nullptr; ///< For `erase`.
};

struct inquiry_answer {
  /// Ascending. In a trace it has the event, if an attempt has failed.
  std::vector<failed_event> events;
  uint64_t total = 0;   ///< All events in the list.
  uint64_t lacking = 0; ///< Failed events of which there is no record.
  uint64_t lacking_from = 0;

  uint64_t changed = 0; ///< Events that are sent again, or were dropped.
  uint64_t removed = 0; ///< Not sent again, because the log has lost them.

  /// In a trace. It is `retrying` after a change of an event that was waiting.
  event_state state = event_state::unknown;
  std::string detail; ///< In a trace, or why a retry does not begin yet.
  // Only in a trace, and after an erase.
  std::string subscriber_uri;
  std::string reply_uri; ///< Empty if the event surely had no reply.
  std::string dead_letter_uri;
  bool is_duplicate = false; ///< The next channel has dropped it as one.
  erase_tally erased = {};
};

void each_field(auto& f, attempt_run& x) {
  f("count", x.count);
  f("status", x.status);
  f("error", x.error);
}

void each_field(auto& f, failure_cause& x) {
  f("source", x.source);
  f("type", x.type);
  f("attempts", x.attempts);
  f("run", x.runs);
  f("answer", x.answer);
  f("dead", x.is_dead_letter);
}

void each_field(auto& f, failed_event& x) {
  f("offset", x.offset);
  f("id", x.id);
  f("at", x.at_ms);
  f("key", x.key);
  f("retrying", x.is_retrying);
  f("cause", x.cause);
  f("next", x.next_ms);
}

void each_field(auto& f, inquiry_request& x) {
  f("verb", x.verb);
  f("first", x.first);
  f("end", x.end);
  f("limit", x.limit);
  f("waiting", x.is_only_waiting);
  f("failed", x.is_only_failed);
  f("since", x.since_ms);
  f("until", x.until_ms);
  f("epoch", x.epoch);
  f("filter", x.filter_mark);
  f("matches", x.matches);
  f("selection", x.selection);
}

void each_field(auto& f, inquiry_answer& x) {
  f("event", x.events);
  f("total", x.total);
  f("lacking", x.lacking);
  f("lackingFrom", x.lacking_from);
  f("changed", x.changed);
  f("removed", x.removed);
  f("state", x.state);
  f("detail", x.detail);
  f("subscriber", x.subscriber_uri);
  f("reply", x.reply_uri);
  f("deadLetter", x.dead_letter_uri);
  f("duplicate", x.is_duplicate);
  f("erased", x.erased);
}

/// Writes a cause only if it differs from the one before. Never returns "".
std::string encode_failed_events(std::vector<failed_event> all);

/// @errors `ec::corrupt_record`
result<std::vector<failed_event>> decode_failed_events(std::string_view text);

} // namespace eventd::actors
