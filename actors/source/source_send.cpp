// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SOURCE sends events to its sink. It sends one payload at a time, and does
// not ask a lane for more until its payload has arrived. So a slow sink slows
// its source down, and memory stays bounded.

#include <algorithm>
#include <numeric>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/channel/source_claims.hpp"
#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/protocol/group_target.hpp"
#include "actors/protocol/http_status.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

delivery_outcome outcome_of_append(const result<void>& x) {
  delivery_outcome made;
  made.status = x ? 202
                : is_refusal(x.error().code)
                  ? static_cast<int32_t>(http_status(x.error().code))
                  : 503;
  if (!x)
    made.error = made.body = x.error().detail;
  return made;
}

uint64_t hash_of_event(const source_event& x) {
  return stable_hash(x.source + '\0' + x.id);
}

} // namespace

void source_state::send(payload x) {
  EVENTD_ASSERT(x.events.size() <= emitted_events_max);
  payloads_.push_back(std::move(x));
  if (!is_busy_)
    take_turn();
}

/// Begins the next piece of work. Each one ends with `take_turn` or `retry`, so
/// no two ever overlap.
void source_state::take_turn() {
  is_busy_ = true;
  if (stop_due_ms_) {
    // Only webhooks are finished. A lane will emit its events again.
    drop_lane_payloads();
    if (payloads_.empty() || must_find_ || send_failures_ > 0)
      return finish();
  }
  if (payloads_.empty() && !must_find_) {
    is_busy_ = false;
    return;
  }
  // The last node of the cluster may have been upgraded since the start.
  if (!is_claiming_ && wiring_.members.all_speak(claims_protocol))
    must_find_ = true;
  if (must_find_)
    return find_position();
  auto& x = payloads_.front();
  if (x.batch.empty())
    pack(x);
  if (x.events.empty())
    sent(!x.marks.empty());
  else if (!order_.engine_log.empty() && !x.is_too_large)
    append_whole();
  else if (order_.channel.empty())
    deliver();
  else
    append();
}

void source_state::pack(payload& x) {
  if (x.lane)
    std::erase_if(x.events, [&](const source_event& event) {
      auto hash = hash_of_event(event);
      auto is_done = position_.remembers(hash);
      if (is_done)
        x.done.push_back(hash);
      return is_done;
    });
  if (x.events.empty())
    return;
  x.hash = hash_of_event(x.events.back());
  auto position
    = order_.channel.empty()
        ? std::string{}
        : order_.uid + " " + position_.changes_with(x.marks, x.hash);
  x.batch = to_batch(x.events, order_.overrides, position);
  x.open.resize(x.events.size());
  std::iota(x.open.begin(), x.open.end(), size_t{0});
}

// -- to a channel -------------------------------------------------------------

void source_state::append() {
  auto stored = [this](const append_result& x) {
    if (x.stored > 0)
      position_.reach(x.first + x.stored);
    events_ += payloads_.front().events.size();
    // The channel may have dropped the event that has the position.
    sent(x.duplicates > 0);
  };
  auto failed = [this](const caf::error& error) {
    auto why = from_caf(error);
    // After any other error, only the channel knows whether it has the events.
    must_find_ = why != ec::overloaded && why != ec::no_space;
    if (!must_find_ || send_failures_ > 0)
      return retry(why.detail, 0);
    // Most likely the channel has moved, so retry at once without an error.
    ++send_failures_;
    take_turn();
  };
  const auto& batch = payloads_.front().batch;
  if (is_claiming_)
    self_
      ->request(caf::actor_cast<source_sink_actor>(channel_), caf::infinite,
                atom::append_v, order_.uid, token_, batch)
      .then(stored, failed);
  else
    self_->request(channel_, caf::infinite, atom::append_v, batch)
      .then(stored, failed);
}

// -- to a log in an engine ----------------------------------------------------

/// Looks the log up each time, because it may have been replaced.
void source_state::append_to_engine(
  const event_batch& events,
  const std::function<void(const result<void>&)>& then) {
  auto failed = [then](const caf::error& why) { then(from_caf(why)); };
  self_
    ->request(wiring_.directory, caf::infinite, atom::lookup_v,
              order_.namespace_name + "/" + order_.engine_log)
    .then(
      [this, events, then, failed](const channel_actor& found) {
        self_->request(found, caf::infinite, atom::append_v, events)
          .then([then](const append_result&) { then({}); }, failed);
      },
      failed);
}

void source_state::append_whole() {
  append_to_engine(payloads_.front().batch, [this](const result<void>& answer) {
    auto& x = payloads_.front();
    if (answer) {
      events_ += x.events.size();
      refusals_ = 0;
      sent(false);
    } else if (is_refusal(answer.error().code)) {
      x.is_too_large = true;
      take_turn();
    } else {
      retry(answer.error().detail, 0);
    }
  });
}

// -- one by one ---------------------------------------------------------------

void source_state::deliver() {
  auto& x = payloads_.front();
  auto most = x.is_too_large ? size_t{1} : limits::source_deliveries_max;
  for (auto next = x.open.begin();
       next != x.open.end() && x.in_flight < most;) {
    auto i = *next;
    if (const auto& stream = x.events[i].stream) {
      if (std::ranges::find(x.busy, *stream) != x.busy.end()) {
        ++next;
        continue;
      }
      x.busy.push_back(*stream);
    }
    next = x.open.erase(next);
    ++x.in_flight;
    attempt(i);
  }
}

void source_state::attempt(size_t i) {
  const auto& x = payloads_.front();
  delivery_request request;
  request.event = x.batch.slice(i, i + 1);
  if (auto found = x.failed.find(i); found != x.failed.end())
    request.error = found->second.error;
  if (x.is_too_large && !request.error)
    return append_to_engine(request.event, [this, i](const result<void>& y) {
      delivered(i, outcome_of_append(y));
    });
  request.namespace_name = order_.namespace_name;
  request.timeout_ms = order_.delivery.policy.timeout_ms;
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
  self_->request(wiring_.dispatcher, caf::infinite, atom::deliver_v, request)
    .then([this, i](const delivery_outcome& y) { delivered(i, y); },
          [this, i](const caf::error& why) {
            // A member that joins should not wait for a backoff, and a Service
            // that is starting or busy has not failed.
            if (group_target_of(order_.sink_uri) || why == ec::no_responders)
              send_failures_ = 0;
            delivery_outcome none;
            none.error = from_caf(why).detail;
            delivered(i, none, false);
          });
}

void source_state::delivered(size_t i, const delivery_outcome& outcome,
                             bool was_sent) {
  auto& x = payloads_.front();
  --x.in_flight;
  const auto& stream = x.events[i].stream;
  if (stream)
    std::erase(x.busy, *stream);
  if (classify(outcome.status) == verdict::delivered) {
    auto failed = x.failed.find(i);
    ++(failed != x.failed.end() && failed->second.error ? dead_letters_
                                                        : events_);
    refusals_ = 0;
    x.done.push_back(hash_of_event(x.events[i]));
    // Such a payload takes long, so its failures must not add up.
    if (stream || follows_policy()) {
      send_failures_ = 0;
      report_soon();
    }
  } else {
    not_delivered(i, outcome, was_sent);
  }
  // After a failure the others would most likely fail, too.
  if (!x.again.empty() || (stop_due_ms_ && x.lane)) {
    x.again.insert(x.again.end(), x.open.begin(), x.open.end());
    x.open.clear();
  }
  if (x.open.empty() && x.in_flight == 0)
    end_delivery();
  else
    deliver();
}

/// Whether `spec.delivery` decides about retries. A log is retried forever.
bool source_state::follows_policy() const {
  return order_.delivery.any && order_.channel.empty()
         && order_.engine_log.empty();
}

void source_state::not_delivered(size_t i, const delivery_outcome& outcome,
                                 bool was_sent) {
  auto& x = payloads_.front();
  auto& event = x.failed[i];
  auto has_sink = !order_.dead_letter_uri.empty();
  auto move = last_resort(has_sink);
  if (!was_sent) // This node is busy, which must not use up the retries.
    move = {next_move::kind::retry, default_delay_ms(send_failures_ + 1)};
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
    x.done.push_back(hash_of_event(x.events[i]));
    sink_problem_ = "the sink refused an event: " + outcome.error;
    note_failure(sink_problem_);
    if (x.is_too_large) // A webhook must not hear that it is stored.
      x.answer = {outcome.status, sink_problem_, {}};
  }
}

void source_state::end_delivery() {
  auto& x = payloads_.front();
  if (x.again.empty())
    return sent(false);
  std::ranges::sort(x.again);
  x.open.assign(x.again.begin(), x.again.end());
  x.again.clear();
  retry(x.why, std::exchange(x.pause_ms, 0));
}

// -- both ---------------------------------------------------------------------

/// Called when the sink has the events of the first payload. If nothing else
/// has stored its marks, `must_keep` makes the source wait until they are
/// durable.
void source_state::sent(bool must_keep) {
  const auto& x = payloads_.front();
  auto is_step
    = !x.marks.empty() || (!x.events.empty() && !order_.channel.empty());
  if (is_step)
    position_.advance(x.marks);
  auto go_on_sending = [this] {
    close_payload();
    take_turn();
  };
  // A source whose position cannot be stored does not run ahead of it.
  if (is_step && x.lane && (must_keep || keep_failures_ > 0))
    return keep_then(go_on_sending);
  if (is_step)
    keep_soon();
  go_on_sending();
}

/// Removes the first payload, and answers its webhook or resumes its lane.
void source_state::close_payload() {
  auto x = std::move(payloads_.front());
  payloads_.pop_front();
  position_.forget(x.done);
  if (!x.events.empty()) {
    send_failures_ = 0;
    last_event_ms_ = wall_ms();
  }
  if (!x.lane) {
    x.promise.deliver(std::move(x.answer));
  } else if (auto& run = lanes_[*x.lane]; run.lane) {
    // The lane continues at the next tick, to avoid recursion.
    note_work(run);
    run.sleeps_until_ms = 0;
    run.due_ms = now();
    wake_at(now());
  }
  report_soon();
}

void source_state::drop_lane_payloads() {
  for (const auto& x : payloads_)
    if (x.lane)
      position_.remember(x.done);
  std::erase_if(payloads_, [](const payload& x) { return x.lane.has_value(); });
}

/// Repeats the current work after a pause, because the sink is down or full.
void source_state::retry(const std::string& why, int64_t least_ms) {
  ++send_failures_;
  if (stop_due_ms_)
    return finish();
  sink_problem_ = "the sink does not accept events: " + why;
  // At a start, the channel often needs a moment longer than the source.
  if (has_position_)
    note_failure(sink_problem_);
  else
    report_soon();
  auto own_ms
    = follows_policy() && !must_find_ ? 0 : default_delay_ms(send_failures_);
  send_due_ms_ = now() + std::max(own_ms, least_ms);
  wake_at(*send_due_ms_);
}

} // namespace eventd::actors
