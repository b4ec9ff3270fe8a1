// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

/// What a subscription has not done yet, and why. Pure.
namespace eventd::actors {

/// Why the oldest unfinished event waits. Nodes send the numbers.
enum class wait_reason : uint8_t {
  none, ///< No event waits.
  in_line,
  rate_limit,
  members_busy,
  retrying,
  subscriber_down,
  retry_after,
  no_members,
  service_down,
  quota_exceeded,
  reply_fails,
  sink_fails,
  paused,
  damaged,
  unavailable, ///< A part of eventd is away or overloaded.
  postponed,   ///< A member has asked to get it again later.
};

/// What keeps newer events behind the oldest one. Nodes send the numbers.
enum class wait_block : uint8_t { none, order, limit };

struct wait_words {
  std::string_view name; ///< For programs: "NoMembers".
  /// For the column DELIVERY. Empty: the failed attempts say what is wrong.
  std::string_view summary;
};

/// A reason from a newer node counts as `unavailable`.
wait_words words_of(wait_reason x);

/// The oldest work of a subscription that is not done, and its recent losses.
struct backlog {
  uint64_t pending = 0;     ///< Events that are not finished.
  uint64_t retrying = 0;    ///< Those of them that have failed an attempt.
  uint64_t postponed = 0;   ///< Those of these that a member has postponed.
  int32_t retry_status = 0; ///< Of the oldest of the rest; 0: no answer.
  /// Open attempts that began after the last seek. Older nodes do not tell it.
  uint32_t open_since_seek = 0;

  // Of the oldest event. Postponed ones count only if no other waits:
  uint64_t above_low = 0; ///< Its distance from the first unfinished one.
  wait_reason reason = wait_reason::none;
  wait_block block = wait_block::none;
  int64_t since_ms = 0; ///< When it was stored; 0: not known yet.
  bool is_late = false; ///< It has waited longer than is usual.
  std::string message;

  uint64_t lost = 0; ///< Events that went undelivered since the actor started.
  std::string loss;  ///< The last cause, as words that "3 events" can follow.
  bool counts_unwanted = false; ///< A filter may not have wanted all of them.
  int64_t lost_ms = 0;    ///< When that last happened, also before a restart.
  bool is_losing = false; ///< That was a short while ago.
  bool filter_fails = false; ///< It has failed a short while ago.
  /// The errors in this report may quote an event or a secret, so log none.
  bool may_quote_events = false;
};

} // namespace eventd::actors
