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
#include "actors/source/event_text.hpp"
#include "actors/source/source.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

/// If other messages come for so long, another consumer has got the repeat.
constexpr int64_t repeat_wait_ms = 5 * 60'000LL;

uint64_t hash_of_id(const source_event& x) {
  return stable_hash(x.source + '\0' + x.id);
}

uint64_t hash_of_event(const source_event& x) {
  return x.digest != 0 ? x.digest : hash_of_id(x);
}

/// Returns what the position remembers of an event with a ticket.
uint64_t hash_of_receipt(uint64_t event, bool has_arrived) {
  return has_arrived ? event : ~event;
}

} // namespace

void source_state::emit(size_t i, emit_events step) {
  payload made;
  made.lane = i;
  made.events = std::move(step.events);
  made.marks = std::move(step.marks);
  if (!made.events.empty() && made.events.front().ticket) {
    made.settler = lanes_[i].lane;
    drop_repeats(made);
  }
  if (step.parallelism == 0)
    return send(std::move(made));
  lanes_[i].parallelism = step.parallelism;
  deliver_independently(std::move(made));
  resume(lanes_[i]);
}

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
    deliver(x);
  else
    append();
}

void source_state::pack(payload& x) {
  if (x.lane && !x.settler)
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
  auto appended = [this](const append_result& x) {
    if (x.stored > 0)
      position_.reach(x.first + x.stored);
    stored(x.duplicates);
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
      .then(appended, failed);
  else
    self_->request(channel_, caf::infinite, atom::append_v, batch)
      .then(appended, failed);
}

// -- to a log in an engine ----------------------------------------------------

/// Looks the log up each time, because it may have been replaced.
void source_state::append_to_engine(
  const event_batch& events,
  const std::function<void(const result<append_result>&)>& then) {
  auto failed = [then](const caf::error& why) { then(from_caf(why)); };
  self_
    ->request(wiring_.directory, caf::infinite, atom::lookup_v,
              order_.namespace_name + "/" + order_.engine_log)
    .then(
      [this, events, then, failed](const channel_actor& found) {
        self_->request(found, caf::infinite, atom::append_v, events)
          .then([then](const append_result& x) { then(x); }, failed);
      },
      failed);
}

void source_state::append_whole() {
  append_to_engine(payloads_.front().batch, [this](const auto& answer) {
    auto& x = payloads_.front();
    if (answer) {
      stored(answer->duplicates);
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

// -- what the origin is told --------------------------------------------------

/// Called when a log has taken the first payload.
void source_state::stored(uint32_t duplicates) {
  auto& x = payloads_.front();
  events_ += x.events.size();
  duplicates_ += duplicates;
  if (!x.settler)
    return;
  for (const auto& event : x.events)
    settle(x, event, true);
  // The origin now removes them, and only their producer knows if that is
  // right.
  warn({duplicates, "the sink has dropped a message as a duplicate of an "
                    "earlier one with the same id"});
}

void source_state::settle(payload& x, const source_event& event,
                          bool has_arrived) {
  if (!event.ticket)
    x.done.push_back(hash_of_event(event));
  else if (x.settler->settle(*event.ticket, has_arrived))
    x.done.push_back(hash_of_receipt(hash_of_event(event), has_arrived));
}

void source_state::remember_unconfirmed(source_lane& lane, bool is_ending) {
  std::vector<uint64_t> hashes;
  for (const auto& x : lane.take_unconfirmed(is_ending))
    hashes.push_back(hash_of_receipt(x.message.digest, x.has_arrived));
  if (hashes.empty())
    return;
  position_.remember(hashes);
  forget_due_ms_.reset();
}

/// Settles the events that come again although the source was done with them.
/// Different messages can be alike in everything, so each hash counts once.
void source_state::drop_repeats(payload& x) {
  remember_unconfirmed(*x.settler, false);
  if (!position_.remembers_any())
    return;
  forget_due_ms_ = forget_due_ms_.value_or(now() + repeat_wait_ms);
  if (forget_due_ms_ < now())
    position_.forget_all();
  duplicates_ += std::erase_if(x.events, [&](const source_event& event) {
    if (event.is_new)
      return false;
    auto hash = hash_of_event(event);
    // Versions up to 0.3.0 remembered only ids.
    auto has_arrived
      = position_.forget_one(hash) || position_.forget_one(hash_of_id(event));
    if (!has_arrived && !position_.forget_one(hash_of_receipt(hash, false)))
      return false;
    settle(x, event, has_arrived);
    return true;
  });
  if (position_.needs_whole() && !must_find_)
    keep_soon();
  report_soon();
}

// -- all sinks ----------------------------------------------------------------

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
    resume(run);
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
