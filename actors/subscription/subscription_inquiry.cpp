// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION answers questions about its failed events, and traces.

#include <algorithm>
#include <memory>

#include "actors/protocol/error.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/subscription.hpp"

namespace eventd::actors {

namespace {

/// Changes of the list that wait to be stored. Past it: `ec::overloaded`.
constexpr size_t pending_answers_max = 256;

struct finding {
  event_state state = event_state::unknown;
  std::string detail = {};
};

finding under_way(const tracked_event& x, bool has_failed) {
  if (x.leg == delivery_leg::dead_letter)
    return {event_state::retrying,
            x.attempts == 0 ? "it is on its way to the dead letter sink"
                            : "the dead letter sink does not take it yet"};
  auto state = has_failed ? event_state::retrying : event_state::waiting;
  if (x.leg == delivery_leg::reply)
    return {state, "it was answered, and the reply is not passed on yet"};
  return {state, x.in_flight ? "an attempt is under way" : ""};
}

finding passed(const cursor_history& history, uint64_t offset, bool matches) {
  auto state = history.state_at(offset);
  if (state == event_state::before_start)
    return {*state, "delivery began after this event"};
  if (state == event_state::skipped)
    return {*state, "a seek moved past it before a delivery was confirmed"};
  if (state == event_state::failed)
    return {*state, "it was dropped from the list of failed events, or the "
                    "list was full"};
  if (state)
    return {event_state::unknown, "no record of this part of the log is left"};
  if (offset < history.filter_from)
    return {event_state::unknown, "the filter has changed since"};
  return {matches ? event_state::delivered : event_state::filtered};
}

} // namespace

inquiry_answer subscription_state::trace(const inquiry_request& x) const {
  inquiry_answer made;
  made.subscriber_uri = spec.subscriber_uri;
  if (x.first < history.replied_end)
    made.reply_uri = spec.reply_uri;
  made.dead_letter_uri = spec.dead_letter_uri;
  if (x.epoch != window.epoch().value || x.filter_mark != filter.mark()) {
    made.detail = "the channel or the filter is changing just now";
    return made;
  }
  log_offset offset{x.first};
  made.events = failures.list(x.first, x.first + 1, 1);
  finding found;
  if (const auto* tracked = window.find(offset)) {
    auto known = troubles.find(offset);
    auto now = known != troubles.end() ? known->second
                                       : failure_in_cursor(offset, *tracked);
    if (!now.cause.runs.empty())
      made.events = {std::move(now)};
    found = under_way(*tracked, !made.events.empty());
  } else if (!made.events.empty() && made.events[0].is_retrying) {
    found = {event_state::retrying, "it waits to be sent again"};
  } else if (!made.events.empty()) {
    found = {event_state::failed, made.events[0].cause.is_dead_letter
                                    ? "it went to the dead letter sink"
                                    : "it was given up"};
  } else if (window.is_done(offset)) {
    found = passed(history, x.first, x.matches);
  } else {
    found.state = x.matches ? event_state::waiting : event_state::filtered;
  }
  if (found.detail.empty() && found.state != event_state::delivered && x.matches
      && (spec.paused || window.gone()))
    found.detail = "delivery is paused";
  made.state = found.state;
  made.detail = std::move(found.detail);
  return made;
}

inquiry_answer
subscription_state::list_failures(const inquiry_request& x) const {
  inquiry_answer made;
  made.events = failures.list(x.first, x.end,
                              std::min<uint64_t>(x.limit, inquiry_events_max));
  made.total = failures.size();
  made.lacking = history.lacking;
  made.lacking_from = history.lacking_from;
  return made;
}

inquiry_answer subscription_state::list_waiting(const inquiry_request& x) {
  inquiry_answer made;
  auto limit = std::min<uint64_t>(x.limit, inquiry_events_max);
  auto now = now_ms();
  for (const auto& [offset, event] : window.tracked()) {
    if (!event.has_failed() || event.is_abandoned)
      continue;
    ++made.total;
    if (offset.value < x.first || offset.value >= x.end
        || made.events.size() == limit)
      continue;
    auto& item = made.events.emplace_back(trouble_of(offset, event));
    item.cause.is_dead_letter = event.leg == delivery_leg::dead_letter;
    if (!event.in_flight && !spec.paused && !window.gone())
      item.next_ms
        = wiring.wall_ms()
          + std::max<int64_t>(window.next_attempt_ms(event) - now, 0);
  }
  return made;
}

/// After a restart, the events must be read to learn their names.
void subscription_state::answer_with_names(text_promise promise,
                                           const inquiry_request& x) {
  auto open = std::make_shared<size_t>(1);
  auto ended = [this, open, promise, x]() mutable {
    if (--*open == 0)
      promise.deliver(encode(list_waiting(x)));
  };
  for (const auto& event : list_waiting(x).events) {
    if (event.id.empty()) {
      ++*open;
      read_name(log_offset{event.offset}, ended);
    }
  }
  ended();
}

inquiry_answer subscription_state::retry_failures(const inquiry_request& x) {
  inquiry_answer made;
  resend_from = 0;
  failures.update(x.first, x.end, [&](failed_event& y) {
    if (x.verb == inquiry_verb::retry_period
        && (y.at_ms < x.since_ms || y.at_ms > x.until_ms))
      return;
    y.is_retrying = y.offset >= earliest.value;
    ++(y.is_retrying ? made.changed : made.removed);
  });
  return made;
}

inquiry_answer subscription_state::drop_failures(const inquiry_request& x) {
  inquiry_answer made;
  auto retrying = failures.retrying();
  for (auto offset : failures.remove(x.first, x.end)) {
    log_offset at{offset};
    if (retrying.contains(offset))
      window.abandon(at);
    if (window.is_done(at))
      history.mark(offset, offset + 1, event_state::failed);
    else if (retrying.contains(offset)) // Its attempt may still succeed.
      history.mark(offset, offset + 1, event_state::unknown);
    ++made.changed;
  }
  if (x.first == 0 && x.end == UINT64_MAX)
    history.lacking = history.lacking_from = 0;
  return made;
}

/// An event that waits for another attempt is changed only if it is named
/// alone.
result<inquiry_answer>
subscription_state::change_failures(const inquiry_request& x) {
  auto drops = x.verb == inquiry_verb::drop;
  inquiry_answer made;
  if (!x.is_only_waiting)
    made = drops ? drop_failures(x) : retry_failures(x);
  log_offset offset{x.first};
  const auto* event = x.end - x.first == 1 ? window.find(offset) : nullptr;
  if (!event || !event->has_failed() || event->is_abandoned)
    return made;
  if (!drops)
    window.try_now(offset);
  else if (auto ok = give_up(offset); !ok)
    return ok.error();
  made.changed = 1;
  made.state = event_state::retrying;
  return made;
}

void subscription_state::answer_when_stored(text_promise promise,
                                            const inquiry_answer& answer) {
  pending_answers.push_back(
    {std::move(promise), encode(answer), window.touch()});
  report_is_due = true;
  pump();
}

caf::result<std::string> subscription_state::inquire(const std::string& text) {
  auto x = decode_inquiry(text);
  if (!x)
    return to_caf(x.error());
  if (!placed && stopped_at_damage)
    return to_caf(failure{ec::corrupt_record, last_error});
  if (!placed || !spec.is_complete)
    return to_caf(
      failure{ec::not_leader, "the subscription is still starting"});
  if (x->verb == inquiry_verb::trace)
    return encode(trace(*x));
  if (x->verb == inquiry_verb::list)
    return encode(list_failures(*x));
  if (x->verb == inquiry_verb::list_waiting) {
    auto promise = self->make_response_promise<std::string>();
    answer_with_names(promise, *x);
    return promise;
  }
  if (x->verb > inquiry_verb::retry_period)
    return to_caf(failure{ec::invalid_request, "this needs a newer eventd"});
  if (pending_answers.size() >= pending_answers_max)
    return to_caf(
      failure{ec::overloaded, "too many changes wait for the disk"});
  auto promise = self->make_response_promise<std::string>();
  self->request(wiring.channel, caf::infinite, atom::status_v)
    .then(
      [this, promise, what = *x](const channel_status& channel) mutable {
        earliest = channel.earliest;
        skip_removed(std::min(earliest, window.touched()));
        if (auto done = change_failures(what))
          answer_when_stored(promise, *done);
        else
          promise.deliver(to_caf(done.error()));
      },
      [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

} // namespace eventd::actors
