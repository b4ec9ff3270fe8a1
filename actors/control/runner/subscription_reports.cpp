// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/subscription_reports.hpp"
#include "actors/subscription/backlog_watch.hpp"

#include "actors/base/protocol/partition.hpp"
#include <utility>

namespace eventd::actors {

void subscription_reports::update::add(const std::string& what, bool is_bad_too,
                                       const char* why) {
  text += (text.empty() ? "" : "; ") + what;
  if (reason.empty() || (is_bad_too && !is_bad))
    reason = why;
  is_bad = is_bad || is_bad_too;
}

namespace {

/// An Event or a log line cannot be erased, so neither may quote an event.
std::string quotable(const subscription_status& now, const std::string& error) {
  return now.oldest.may_quote_events ? "see eventctl describe" : error;
}

} // namespace

/// Each reason is told once, until the events are on time again.
void subscription_reports::tell_of_backlog(const subscription_status& now,
                                           entry& x, update& made) {
  const auto& oldest = now.oldest;
  if (!std::exchange(x.filter_fails, oldest.filter_fails) && x.filter_fails)
    made.add("its filter fails, so events are skipped: "
               + quotable(now, now.filter_error),
             true, "FilterFailed");
  if (!oldest.is_late
      && (oldest.reason <= wait_reason::in_line
          || oldest.reason == wait_reason::postponed))
    x.told.clear();
  if (oldest.is_late && oldest.reason > wait_reason::in_line
      && x.told.emplace(oldest.reason, oldest.block).second)
    made.add(std::to_string(oldest.pending)
               + " event(s) pending: " + quotable(now, oldest.message),
             oldest.reason > wait_reason::members_busy
               && now.paused_reason != "Requested",
             "EventsWait");
}

void subscription_reports::tell_of_losses(const backlog& own, entry& x,
                                          update& made) {
  if (own.lost > x.lost && own.loss == loss_by_expiry)
    made.add("retention has removed " + std::to_string(own.lost - x.lost)
               + " failed event(s), which cannot be retried any more",
             true, "FailedEventsExpired");
  else if (own.lost > x.lost)
    made.add(own.loss + (own.counts_unwanted ? " up to " : " ")
               + std::to_string(own.lost - x.lost)
               + " event(s) before they were delivered",
             true, "EventsLost");
  x.lost = own.lost;
}

subscription_reports::update
subscription_reports::take(const subscription_status& now) {
  auto found = seen_.find(now.uid);
  auto is_first = found == seen_.end();
  auto& x = is_first ? seen_[now.uid] : found->second;
  update made;
  tell_of_losses(now.oldest, x, made);
  if (now.paused != x.paused)
    made.add(now.paused ? "paused: " + now.paused_reason : "resumed",
             now.paused && now.paused_reason != "Requested",
             now.paused ? "Paused" : "Resumed");
  if (!is_first && now.given_up > x.given_up)
    made.add(std::to_string(now.given_up - x.given_up)
               + " event(s) failed, see eventctl failed list: "
               + quotable(now, now.last_error),
             true, "EventsLost");
  if (now.dead_lettered > x.dead_lettered)
    made.add(std::to_string(now.dead_lettered - x.dead_lettered)
               + " dead letter(s): " + quotable(now, now.last_error),
             true, "DeadLettered");
  // Nothing waits while an attempt is on the wire, so only an event that was
  // delivered shows that the subscriber is back.
  auto delivers = !is_first && now.delivered > x.delivered;
  auto fails = now.waiting > 0 && !now.last_error.empty();
  if (!x.stuck && fails && !delivers) {
    x.stuck = true;
    // An answer may quote its event, which not all readers of this may see.
    auto hint = now.last_status == 0
                  ? ""
                  : "; 'eventctl failed list " + now.namespace_name + '/'
                      + std::string{whole_name(now.name)}
                      + " --retrying -o wide' shows the answer";
    made.add("cannot deliver: " + quotable(now, now.last_error) + hint, true,
             "DeliveryFailed");
  } else if (x.stuck && !fails && delivers) {
    x.stuck = false;
    made.add("delivering again", false, "DeliveryResumed");
  }
  tell_of_backlog(now, x, made);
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
