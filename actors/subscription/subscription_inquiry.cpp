// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUBSCRIPTION answers questions about its failed events, and traces.

#include <algorithm>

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

finding under_way(const delivery_window::tracked_event& x, bool has_failed) {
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

inquiry_answer subscription_state::retry_failures(const inquiry_request& x) {
  inquiry_answer made;
  made.removed
    = failures.update(x.first, std::min(x.end, earliest.value),
                      [](failed_event& y) { y.is_retrying = false; });
  made.changed = failures.update(std::max(x.first, earliest.value), x.end,
                                 [](failed_event& y) { y.is_retrying = true; });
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
  if (x->verb != inquiry_verb::retry && x->verb != inquiry_verb::drop)
    return to_caf(failure{ec::invalid_request, "this needs a newer eventd"});
  if (pending_answers.size() >= pending_answers_max)
    return to_caf(
      failure{ec::overloaded, "too many changes wait for the disk"});
  auto promise = self->make_response_promise<std::string>();
  self->request(wiring.channel, caf::infinite, atom::status_v)
    .then(
      [this, promise, what = *x](const channel_status& channel) {
        earliest = channel.earliest;
        answer_when_stored(promise, what.verb == inquiry_verb::retry
                                      ? retry_failures(what)
                                      : drop_failures(what));
      },
      [promise](const caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

} // namespace eventd::actors
