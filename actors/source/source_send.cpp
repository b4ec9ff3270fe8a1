// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the events of a SOURCE reach its sink: one parcel after the other, and
// nothing is asked of a lane before its parcel is there. So a sink that is slow
// slows its source down, and memory stays bounded.

#include <algorithm>
#include <numeric>
#include <utility>

#include "actors/group/target.hpp"
#include "actors/protocol/error.hpp"
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t delivery_timeout_ms = 30'000;

} // namespace

void source_state::send(parcel x) {
  EVENTD_ASSERT(x.events.size() <= emitted_events_max);
  parcels_.push_back(std::move(x));
  if (!sending_)
    send_next();
}

void source_state::send_next() {
  while (!parcels_.empty() && parcels_.front().events.empty())
    sent(); // Marks alone.
  sending_ = !parcels_.empty();
  if (!sending_)
    return;
  auto& x = parcels_.front();
  if (x.batch.empty()) {
    auto position = order_.channel.empty() || x.marks.empty()
                      ? std::string{}
                      : order_.uid + " " + to_text(x.marks);
    x.batch = to_batch(x.events, order_.overrides, position);
    x.open.resize(x.events.size());
    std::iota(x.open.begin(), x.open.end(), size_t{0});
  }
  if (order_.channel.empty())
    deliver();
  else
    append();
}

// -- to a channel -------------------------------------------------------------

void source_state::append() {
  auto life = place_life_;
  self_
    ->request(channel_, caf::infinite, atom::append_v, parcels_.front().batch)
    .then(
      [this, life](const append_result& stored) {
        if (life != place_life_)
          return;
        // All of it were duplicates: the end of the channel is not known.
        if (stored.stored > 0)
          at_ = stored.first + stored.stored;
        events_ += parcels_.front().events.size();
        sent();
        send_next();
      },
      [this, life](const caf::error& error) {
        if (life != place_life_)
          return;
        auto why = from_caf(error);
        if (why == ec::overloaded || why == ec::no_space)
          return retry(why.detail, 0);
        // They may have been stored: the log knows.
        start_again(why.detail);
      });
}

// -- to a URL -----------------------------------------------------------------

void source_state::deliver() {
  auto& x = parcels_.front();
  auto life = place_life_;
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
      .then(
        [this, life, i](const delivery_outcome& outcome) {
          if (life == place_life_)
            delivered(i, outcome);
        },
        [this, life, i](const caf::error& why) {
          if (life != place_life_)
            return;
          // A member that joins should not wait for a backoff.
          if (group_target_of(order_.sink_uri))
            send_failures_ = 0;
          delivery_outcome none;
          none.error = from_caf(why).detail;
          delivered(i, none);
        });
  }
  if (x.on_wire == 0)
    end_delivery();
}

void source_state::delivered(size_t i, const delivery_outcome& outcome) {
  auto& x = parcels_.front();
  --x.on_wire;
  switch (classify(outcome.status)) {
  case verdict::delivered:
    ++events_;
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
    ++failures_;
    last_error_ = "the sink refused an event: " + outcome.error;
    last_error_ms_ = wall_ms();
    report_soon();
  }
  // After a failure the others would most likely fail, too.
  if (!x.again.empty()) {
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
  if (!x.again.empty()) {
    std::ranges::sort(x.again);
    x.open.assign(x.again.begin(), x.again.end());
    x.again.clear();
    retry(x.why, std::exchange(x.pause_ms, 0));
    return;
  }
  sent();
  send_next();
}

// -- both ---------------------------------------------------------------------

/// The first parcel is where it belongs.
void source_state::sent() {
  auto x = std::move(parcels_.front());
  parcels_.pop_front();
  sending_ = !parcels_.empty();
  send_failures_ = 0;
  if (!x.events.empty())
    last_event_ms_ = wall_ms();
  update(marks_, x.marks);
  if (!x.marks.empty() || !x.lane)
    keep_place(false);
  report_soon();
  if (x.lane) {
    // Asked at the next tick, and not on this stack.
    note_work(lanes_[*x.lane]);
    lanes_[*x.lane].sleeps_until_ms = 0;
    lanes_[*x.lane].due_ms = now();
    wake_at(now());
  } else {
    x.promise.deliver(std::move(x.answer));
  }
}

/// What was on its way is not answered for any more.
void source_state::drop_parcels(const std::string& why) {
  ++place_life_;
  placed_ = false;
  sending_ = false;
  send_due_ms_.reset();
  for (auto& x : std::exchange(parcels_, {}))
    if (!x.lane)
      x.promise.deliver(to_caf(failure{ec::not_leader, why}));
}

/// The sink is away or full: the same parcel again, later.
void source_state::retry(const std::string& why, int64_t least_ms) {
  ++failures_;
  last_error_ = "the sink does not take events: " + why;
  last_error_ms_ = wall_ms();
  send_due_ms_ = now() + std::max(default_delay_ms(++send_failures_), least_ms);
  wake_at(*send_due_ms_);
  report_soon();
}

} // namespace eventd::actors
