// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/runner/subscription_reports.hpp"

#include <algorithm>

namespace eventd::actors {

subscription_reports::news
subscription_reports::take(const subscription_status& now) {
  auto found = seen_.find(now.uid);
  auto is_first = found == seen_.end();
  auto& x = is_first ? seen_[now.uid] : found->second;
  news made;
  auto tell = [&](const std::string& what, bool is_bad, const char* reason) {
    made.text += (made.text.empty() ? "" : "; ") + what;
    if (made.reason.empty() || (is_bad && !made.is_bad))
      made.reason = reason;
    made.is_bad = made.is_bad || is_bad;
  };
  if (now.paused != x.paused)
    tell(now.paused ? "paused: " + now.paused_reason : "goes on",
         now.paused && now.paused_reason != "Requested",
         now.paused ? "Paused" : "Resumed");
  if (!is_first && now.given_up > x.given_up)
    tell("gave up " + std::to_string(now.given_up - x.given_up)
           + " event(s), see eventctl failed: " + now.last_error,
         true, "EventsLost");
  if (now.dead_lettered > x.dead_lettered)
    tell(std::to_string(now.dead_lettered - x.dead_lettered)
           + " dead letter(s): " + now.last_error,
         true, "DeadLettered");
  // Nothing waits while an attempt is on the wire, so only an event that was
  // delivered shows that the subscriber is back.
  auto delivers = !is_first && now.delivered > x.delivered;
  auto fails = now.waiting > 0 && !now.last_error.empty();
  if (!x.stuck && fails && !delivers) {
    x.stuck = true;
    tell("cannot deliver: " + now.last_error, true, "DeliveryFailed");
  } else if (x.stuck && !fails && delivers) {
    x.stuck = false;
    tell("delivers again", false, "DeliveryResumed");
  }
  // The text can quote a subscriber, so control characters are replaced.
  std::replace_if(
    made.text.begin(), made.text.end(),
    [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  made.changes_conditions = is_first || now.ready != x.ready
                            || now.paused != x.paused
                            || now.paused_reason != x.paused_reason;
  x.delivered = now.delivered;
  x.given_up = now.given_up;
  x.dead_lettered = now.dead_lettered;
  x.ready = now.ready;
  x.paused = now.paused;
  x.paused_reason = now.paused_reason;
  return made;
}

std::optional<subscription_status>
subscription_reports::last(const std::string& uid) const {
  auto found = seen_.find(uid);
  if (found == seen_.end())
    return {};
  subscription_status made;
  made.ready = found->second.ready;
  made.paused = found->second.paused;
  made.paused_reason = found->second.paused_reason;
  return made;
}

} // namespace eventd::actors
