// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the events of a SOURCE reach its sink: one parcel after the other, and
// nothing is asked of a lane before its parcel is there. So a sink that is slow
// slows its source down, and memory stays bounded.

#include <algorithm>
#include <numeric>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/channel/source_claims.hpp"
#include "actors/group/target.hpp"
#include "actors/object/metadata.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t delivery_timeout_ms = 30'000;

uint64_t hash_of_event(const source_event& x) {
  return stable_hash(x.source + '\0' + x.id);
}

} // namespace

void source_state::send(parcel x) {
  EVENTD_ASSERT(x.events.size() <= emitted_events_max);
  parcels_.push_back(std::move(x));
  if (!is_busy_)
    take_turn();
}

/// Begins the next piece of work. Each one ends with `take_turn` or `retry`, so
/// no two ever overlap.
void source_state::take_turn() {
  is_busy_ = true;
  if (stop_due_ms_) {
    // Only requests are finished. A lane will make its events again.
    drop_lane_parcels();
    if (parcels_.empty() || must_find_ || send_failures_ > 0)
      return finish();
  }
  if (parcels_.empty() && !must_find_) {
    is_busy_ = false;
    return;
  }
  // The last node of the cluster may have been upgraded since the start.
  if (!is_claiming_ && wiring_.members.all_speak(claims_protocol))
    must_find_ = true;
  if (must_find_)
    return find_place();
  auto& x = parcels_.front();
  if (x.batch.empty())
    pack(x);
  if (x.events.empty())
    sent(!x.marks.empty());
  else if (order_.channel.empty())
    deliver();
  else
    append();
}

void source_state::pack(parcel& x) {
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
    events_ += parcels_.front().events.size();
    // The channel may have dropped the event that has the position.
    sent(x.duplicates > 0);
  };
  auto failed = [this](const caf::error& error) {
    auto why = from_caf(error);
    // After any other error, only the channel knows whether it has the events.
    must_find_ = why != ec::overloaded && why != ec::no_space;
    if (!must_find_ || send_failures_ > 0)
      return retry(why.detail, 0);
    // Most likely the channel has moved, which is worth no pause and no error.
    ++send_failures_;
    take_turn();
  };
  const auto& batch = parcels_.front().batch;
  if (is_claiming_)
    self_
      ->request(caf::actor_cast<source_sink_actor>(channel_), caf::infinite,
                atom::append_v, order_.uid, token_, batch)
      .then(stored, failed);
  else
    self_->request(channel_, caf::infinite, atom::append_v, batch)
      .then(stored, failed);
}

// -- to a URL -----------------------------------------------------------------

void source_state::deliver() {
  auto& x = parcels_.front();
  while (!x.open.empty() && x.on_wire < limits::source_deliveries_max) {
    auto i = x.open.front();
    x.open.pop_front();
    ++x.on_wire;
    delivery_request request;
    request.namespace_name = order_.namespace_name;
    request.target = order_.sink_uri;
    request.ca = order_.ca;
    request.leg = delivery_leg::reply; // Nobody wants an answer to it.
    request.event = x.batch.slice(i, i + 1);
    request.timeout_ms = delivery_timeout_ms;
    self_->request(wiring_.dispatcher, caf::infinite, atom::deliver_v, request)
      .then([this, i](const delivery_outcome& y) { delivered(i, y); },
            [this, i](const caf::error& why) {
              // A member that joins should not wait for a backoff.
              if (group_target_of(order_.sink_uri))
                send_failures_ = 0;
              delivery_outcome none;
              none.error = from_caf(why).detail;
              delivered(i, none);
            });
  }
}

void source_state::delivered(size_t i, const delivery_outcome& outcome) {
  auto& x = parcels_.front();
  --x.on_wire;
  switch (classify(outcome.status)) {
  case verdict::delivered:
    ++events_;
    refusals_ = 0;
    x.done.push_back(hash_of_event(x.events[i]));
    break;
  case verdict::retriable:
    x.again.push_back(i);
    x.why = outcome.error;
    x.pause_ms = std::max(
      x.pause_ms, asked_pause_ms({}, outcome.status, outcome.retry_after_ms));
    break;
  case verdict::final:
    // The sink would refuse it for ever, and all behind it would wait.
    ++refused_;
    ++refusals_;
    x.done.push_back(hash_of_event(x.events[i]));
    sink_problem_ = "the sink refused an event: " + outcome.error;
    note_failure(sink_problem_);
  }
  // After a failure the others would most likely fail, too.
  if (!x.again.empty() || (stop_due_ms_ && x.lane)) {
    x.again.insert(x.again.end(), x.open.begin(), x.open.end());
    x.open.clear();
  }
  if (x.open.empty() && x.on_wire == 0)
    end_delivery();
  else
    deliver();
}

void source_state::end_delivery() {
  auto& x = parcels_.front();
  if (x.again.empty())
    return sent(false);
  std::ranges::sort(x.again);
  x.open.assign(x.again.begin(), x.again.end());
  x.again.clear();
  retry(x.why, std::exchange(x.pause_ms, 0));
}

// -- both ---------------------------------------------------------------------

/// The sink has the events of the first parcel. If nothing else has stored its
/// marks, `must_keep` makes the source wait until they are durable.
void source_state::sent(bool must_keep) {
  const auto& x = parcels_.front();
  auto is_step
    = !x.marks.empty() || (!x.events.empty() && !order_.channel.empty());
  if (is_step)
    position_.advance(x.marks);
  auto go_on_sending = [this] {
    close_parcel();
    take_turn();
  };
  // A source whose position cannot be stored does not run ahead of it.
  if (is_step && x.lane && (must_keep || keep_failures_ > 0))
    return keep_then(go_on_sending);
  if (is_step)
    keep_soon();
  go_on_sending();
}

/// Removes the first parcel, and lets whoever has made it go on.
void source_state::close_parcel() {
  auto x = std::move(parcels_.front());
  parcels_.pop_front();
  position_.forget(x.done);
  if (!x.events.empty()) {
    send_failures_ = 0;
    last_event_ms_ = wall_ms();
  }
  if (!x.lane) {
    x.promise.deliver(std::move(x.answer));
  } else if (auto& run = lanes_[*x.lane]; run.lane) {
    // Asked at the next tick, and not on this stack.
    note_work(run);
    run.sleeps_until_ms = 0;
    run.due_ms = now();
    wake_at(now());
  }
  report_soon();
}

void source_state::drop_lane_parcels() {
  for (const auto& x : parcels_)
    if (x.lane)
      position_.remember(x.done);
  std::erase_if(parcels_, [](const parcel& x) { return x.lane.has_value(); });
}

/// The sink is away or full: the same work again, later.
void source_state::retry(const std::string& why, int64_t least_ms) {
  ++send_failures_;
  if (stop_due_ms_)
    return finish();
  sink_problem_ = "the sink does not take events: " + why;
  // At a start, the channel often needs a moment longer than the source.
  if (placed_)
    note_failure(sink_problem_);
  else
    report_soon();
  send_due_ms_ = now() + std::max(default_delay_ms(send_failures_), least_ms);
  wake_at(*send_due_ms_);
}

} // namespace eventd::actors
