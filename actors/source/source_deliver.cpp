// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SOURCE sends events one by one, with retries and dead letters.

#include <algorithm>
#include <utility>

#include "actors/protocol/error.hpp"
#include "actors/protocol/group_target.hpp"
#include "actors/protocol/http_status.hpp"
#include "actors/source/source.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/retry_policy.hpp"

namespace eventd::actors {

namespace {

delivery_outcome outcome_of_append(const result<append_result>& x) {
  delivery_outcome made;
  made.status = x ? 202
                : is_refusal(x.error().code)
                  ? static_cast<int32_t>(http_status(x.error().code))
                  : 503;
  if (!x)
    made.error = made.body = x.error().detail;
  return made;
}

} // namespace

void source_state::deliver(payload& x) {
  auto most = x.is_too_large ? size_t{1} : limits::source_deliveries_max;
  for (auto next = x.open.begin();
       next != x.open.end() && x.in_flight < most;) {
    auto i = *next;
    // A failed event stays, or its retries would begin again each time.
    if (const auto& ticket = x.events[i].ticket;
        ticket && !x.failed.contains(i) && x.settler->is_taken_back(*ticket)) {
      next = x.open.erase(next);
      continue;
    }
    if (const auto& stream = x.events[i].stream) {
      if (std::ranges::find(x.busy, *stream) != x.busy.end()) {
        ++next;
        continue;
      }
      x.busy.push_back(*stream);
    }
    next = x.open.erase(next);
    ++x.in_flight;
    attempt(x, i);
  }
  if (x.in_flight == 0)
    end_delivery(x);
}

void source_state::attempt(payload& x, size_t i) {
  delivery_request request;
  request.event = x.batch.slice(i, i + 1);
  if (auto found = x.failed.find(i); found != x.failed.end())
    request.error = found->second.error;
  if (x.is_too_large && !request.error)
    return append_to_engine(request.event, [this, &x, i](const auto& y) {
      delivered(x, i, outcome_of_append(y));
    });
  request.namespace_name = order_.namespace_name;
  request.format = order_.delivery.policy.format;
  if (const auto& to = order_.delivery.dead_letter; to && request.error) {
    request.target = order_.dead_letter_uri;
    request.ca = std::make_shared<const std::string>(to->ca_certs);
    request.leg = delivery_leg::dead_letter;
  } else {
    request.target = order_.sink_uri;
    request.ca = order_.ca;
    // The source ignores the body of the answer.
    request.leg = delivery_leg::reply;
    for (const auto& header : request.event[0].headers())
      request.headers.emplace_back(header.name, header.value);
  }
  const auto& receiver = wiring_.router.route(request);
  request.timeout_ms
    = wiring_.router.timeout_ms_for(order_.delivery.policy, request.to);
  self_->request(receiver, caf::infinite, atom::deliver_v, request)
    .then([this, &x, i](const delivery_outcome& y) { delivered(x, i, y); },
          [this, &x, i](const caf::error& why) {
            // A member that joins should not wait for a backoff, and a Service
            // that is starting or busy has not failed.
            if (group_target_of(order_.sink_uri) || why == ec::no_responders)
              failures_of(x) = 0;
            delivery_outcome none;
            none.error = from_caf(why).detail;
            delivered(x, i, none, false);
          });
}

void source_state::delivered(payload& x, size_t i,
                             const delivery_outcome& outcome, bool was_sent) {
  --x.in_flight;
  const auto& stream = x.events[i].stream;
  if (stream)
    std::erase(x.busy, *stream);
  if (classify(outcome.status) == verdict::delivered) {
    auto failed = x.failed.find(i);
    ++(failed != x.failed.end() && failed->second.error ? dead_letters_
                                                        : events_);
    refusals_ = 0;
    settle(x, x.events[i], true);
    // Such a payload takes long, so its failures must not add up.
    if (stream || x.settler || follows_policy()) {
      send_failures_ = 0;
      report_soon();
    }
  } else {
    not_delivered(x, i, outcome, was_sent);
  }
  // After a failure the others would most likely fail, too.
  if (!x.again.empty() || (stop_due_ms_ && x.lane)) {
    x.again.insert(x.again.end(), x.open.begin(), x.open.end());
    x.open.clear();
  }
  deliver(x);
}

/// Whether `spec.delivery` decides about retries. A log is retried forever.
bool source_state::follows_policy() const {
  return order_.delivery.any && order_.channel.empty()
         && order_.engine_log.empty();
}

void source_state::not_delivered(payload& x, size_t i,
                                 const delivery_outcome& outcome,
                                 bool was_sent) {
  auto& event = x.failed[i];
  auto has_sink = !order_.dead_letter_uri.empty();
  auto move = last_resort(has_sink);
  if (!was_sent) // This node is busy, which must not use up the retries.
    move = {next_move::kind::retry, default_delay_ms(failures_of(x) + 1)};
  else if (event.error || follows_policy())
    move = after_failure(
      order_.delivery.policy, has_sink,
      {event.error ? delivery_leg::dead_letter : delivery_leg::subscriber,
       ++event.attempts, outcome.status, outcome.retry_after_ms});
  else if (classify(outcome.status) == verdict::retriable)
    move = {next_move::kind::retry,
            asked_pause_ms({}, outcome.status, outcome.retry_after_ms)};
  switch (move.what) {
  case next_move::kind::retry:
    x.again.push_back(i);
    x.why = event.error ? "its dead letter sink fails, too: " + outcome.error
                        : outcome.error;
    x.pause_ms = std::max(x.pause_ms, move.delay_ms);
    break;
  case next_move::kind::dead_letter:
    event = {0, make_error_extensions(order_.sink_uri, outcome)};
    x.open.push_front(i);
    note_failure("an event goes to the dead letter sink: " + outcome.error);
    break;
  case next_move::kind::give_up:
    // Otherwise it would block all later events.
    ++refused_;
    ++refusals_;
    settle(x, x.events[i], false);
    sink_problem_ = "the sink refused an event: " + outcome.error;
    note_failure(sink_problem_);
    if (x.is_too_large) // A webhook must not hear that it is stored.
      x.answer = {outcome.status, sink_problem_, {}};
  }
}

void source_state::end_delivery(payload& x) {
  std::ranges::sort(x.again);
  x.open.assign(x.again.begin(), x.again.end());
  x.again.clear();
  if (x.is_independent)
    end_independent(x);
  else if (x.open.empty())
    sent(false);
  else
    retry(x.why, std::exchange(x.pause_ms, 0));
}

uint32_t& source_state::failures_of(payload& x) {
  return x.is_independent ? x.failures : send_failures_;
}

// -- independent events -------------------------------------------------------

void source_state::deliver_independently(payload all) {
  for (auto& event : all.events) {
    // The source may still be working on it for a lane that has failed.
    auto begun = std::ranges::find_if(independent_, [&](const payload& x) {
      return !event.is_new && x.settler != all.settler
             && x.events[0].digest == event.digest;
    });
    if (begun != independent_.end()) {
      begun->settler = all.settler;
      begun->events[0].ticket = event.ticket;
      continue;
    }
    auto& x = independent_.emplace_back();
    x.is_independent = true;
    x.lane = all.lane;
    x.settler = all.settler;
    x.events.push_back(std::move(event));
    pack(x);
    deliver(x);
  }
}

void source_state::retry_independent() {
  for (auto& x : independent_) {
    if (x.due_ms && *x.due_ms > now())
      wake_at(*x.due_ms);
    else if (std::exchange(x.due_ms, {}))
      deliver(x);
  }
}

void source_state::end_independent(payload& x) {
  if (x.open.empty()) {
    remember_unconfirmed(*x.settler, false);
    independent_.remove_if([&x](const payload& y) { return &x == &y; });
    send_failures_ = 0;
    last_event_ms_ = wall_ms();
    report_soon();
  } else {
    send_failures_ = std::max(send_failures_, ++x.failures);
    sink_problem_ = "the sink does not accept events: " + x.why;
    note_failure(sink_problem_);
    auto own_ms = follows_policy() ? 0 : default_delay_ms(x.failures);
    x.due_ms = now() + std::max(own_ms, std::exchange(x.pause_ms, 0));
    wake_at(*x.due_ms);
  }
  if (is_finishing_)
    finish();
}

} // namespace eventd::actors
