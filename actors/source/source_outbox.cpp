// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/source_outbox.hpp"

#include <algorithm>
#include <utility>

#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "actors/base/text/named_fields.hpp"
#include "actors/source/source_position.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "actors/subscription/schedules.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// How much of an event's id the status shows.
constexpr size_t shown_id_bytes_max = 200;

/// The grace period of a batch while the position remembers many events. It
/// must end, because the source forgets them only when it reads them again.
constexpr int64_t long_grace_ms = 30'000;

/// Stands where a parked event has its length. So version 0.14 cannot read a
/// failed event: it warns and keeps the mark, instead of sending and losing it.
constexpr std::string_view failed_tag = "\xff\xff\xff\xff";

size_t bytes_parked(const outgoing_event& event) {
  auto is_parked = event.held_by == outgoing_event::holder::position
                   || event.held_by == outgoing_event::holder::origin;
  return is_parked ? event.record.records().size() : 0;
}

bool is_sent_again(const outgoing_event& event) {
  return event.settler && event.settler->can_leave();
}

class stored_events_reader final : public source_reader {
public:
  explicit stored_events_reader(std::vector<outgoing_event> events)
    : events_(std::move(events)) {
    std::ranges::reverse(events_);
  }

  source_step next(int64_t) override {
    if (events_.empty())
      return sleep_until{INT64_MAX};
    emit_events step;
    size_t bytes = 0;
    while (!events_.empty() && step.events.size() < emitted_events_max) {
      const auto& oldest = events_.back();
      bytes += oldest.record.records().size();
      if (bytes > emitted_bytes_max && !step.events.empty())
        break;
      auto& event = step.events.emplace_back();
      event.id = oldest.record[0].id();
      event.source = oldest.record[0].source();
      event.original = oldest.record;
      step.marks[oldest.mark] = "";
      events_.pop_back();
    }
    return step;
  }

  void take(host_answer) override {}

private:
  std::vector<outgoing_event> events_; ///< The oldest is the last.
};

} // namespace

source_outbox::source_outbox(std::string sink_uri, std::string dead_letter_uri,
                             const delivery_policy& policy) {
  spec_.subscriber_uri = std::move(sink_uri);
  spec_.dead_letter_uri = std::move(dead_letter_uri);
  spec_.delivery = policy;
  spec_.ordering = delivery_ordering::by_key;
  spec_.max_in_flight = limits::source_deliveries_max;
  window_ = delivery_window{spec_, cursor{}, /*now_ms=*/0};
}

void source_outbox::add(outgoing_event event, int64_t now_ms) {
  if (event.held_by == outgoing_event::holder::batch) {
    batch_.insert(batch_.end(), end_);
    grace_end_ms_ = now_ms + grace_ms;
  }
  parked_bytes_ += bytes_parked(event);
  events_.emplace_hint(events_.end(), end_,
                       entry{std::move(event), window_.totals().delivered});
  ++end_;
}

outgoing_event source_outbox::remove(log_offset offset) {
  EVENTD_ASSERT(window_.is_done(offset));
  if (offset == events_.begin()->first)
    oldest_error_.clear();
  auto event = std::move(events_.at(offset).event);
  events_.erase(offset);
  batch_.erase(offset);
  without_room_.erase(offset);
  parked_bytes_ -= bytes_parked(event);
  if (events_.empty()) {
    EVENTD_ASSERT(parked_bytes_ == 0);
    sink_failures_ = 0;
  }
  return event;
}

outgoing_event* source_outbox::find_begun(uint64_t hash,
                                          const source_reader* reader) {
  for (auto& each : events_)
    if (auto& event = each.second.event; event.hash == hash
                                         && event.mark.empty()
                                         && event.settler.get() != reader)
      return &event;
  return nullptr;
}

// -- attempts -----------------------------------------------------------------

/// An event without a stream gets a key of its own, so it waits for no other.
void source_outbox::feed_window() {
  for (auto plan = window_.wants_more(); plan && plan->from < end_;
       plan = window_.wants_more()) {
    auto key = events_.at(plan->from).event.stream.value_or(~plan->from.value);
    window_.offer(plan->from, {&key, 1});
  }
}

delivery_step source_outbox::next(int64_t now_ms) {
  for (;;) {
    feed_window();
    auto step = window_.next(now_ms);
    if (step.what != delivery_step::kind::send) {
      // Every event in the window may be waiting behind others of its stream.
      if (auto plan = window_.wants_more(); plan && plan->from < end_)
        continue;
      return step;
    }
    auto& sent = events_.at(step.offset);
    sent.attempt = step;
    const auto& event = sent.event;
    // A retrying event stays, or its retries would begin again each time.
    auto is_taken_back = event.ticket && !window_.at(step).has_failed()
                         && event.settler->is_taken_back(*event.ticket);
    if (!is_taken_back && !event.is_forgotten)
      return step;
    window_.skip(step);
    remove(step.offset);
  }
}

bool source_outbox::is_open(const delivery_step& step) const {
  const auto* tracked = window_.find(step.offset);
  return tracked && tracked->in_flight
         && events_.at(step.offset).attempt.leg == step.leg;
}

source_outbox::attempt_result
source_outbox::on_outcome(const delivery_step& step,
                          const delivery_outcome& outcome, int64_t now_ms) {
  without_room_.erase(step.offset);
  if (outcome.hints.is_unconfirmed && window_.spare(step, now_ms))
    return {};
  if (outcome.hints.is_broken)
    window_.suspect(step, /*is_sure=*/false);
  if (window_.is_failure(step.leg, outcome) && !window_.postpones(outcome)) {
    ++failures_in_row_;
    last_status_ = outcome.status;
    if (step.offset == events_.begin()->first)
      oldest_error_ = outcome.error;
    auto was_passed = step.attempt > 1 && !batch_.contains(step.offset)
                      && window_.totals().delivered
                           > events_.at(step.offset).delivered_before;
    if (!was_passed || outcome.hints.is_unreachable)
      count_sink_failure(now_ms);
  } else {
    failures_in_row_ = sink_failures_ = 0;
  }
  watch_.on_outcome(step.leg);
  constexpr uint32_t no_jitter = 500;
  auto fate = window_.on_outcome(step, outcome, now_ms, no_jitter);
  // A stopped source could not be resumed, so 410 refuses only this event.
  if (window_.gone())
    window_.configure(spec_, now_ms);
  // A source does not store its counts of attempts.
  window_.on_committed(window_.version());
  if (fate == event_fate::goes_on)
    return {};
  return {fate, remove(step.offset)};
}

std::optional<delivery_outcome>
source_outbox::on_obstacle(const delivery_step& step, const failure& why,
                           int64_t now_ms) {
  if (is_loss_of_member(why) && window_.suspect(step)) {
    delivery_outcome none;
    none.error = why.detail;
    none.hints.is_of_one_member = true;
    return none;
  }
  const auto& uri = step.leg == delivery_leg::dead_letter
                      ? spec_.dead_letter_uri
                      : spec_.subscriber_uri;
  auto is_to_group = group_target_of(uri).has_value();
  // A group without members, or a Service that is starting, has not failed.
  if (!is_to_group && why != ec::no_responders)
    count_sink_failure(now_ms);
  watch_.on_obstacle(step.leg, why, is_to_group, now_ms);
  if (is_to_group)
    window_.hold(step, now_ms + put_back_ms);
  else
    window_.put_back(step, now_ms + put_back_ms);
  return {};
}

void source_outbox::count_sink_failure(int64_t now_ms) {
  if (sink_failures_ > 0 && now_ms < sink_failed_ms_ + leg_health::pause_ms)
    return;
  ++sink_failures_;
  sink_failed_ms_ = now_ms;
}

// -- failed events ------------------------------------------------------------

bool source_outbox::may_be_last(const delivery_step& step,
                                const delivery_outcome& outcome) const {
  if (!window_.is_failure(step.leg, outcome))
    return false;
  if (!spec_.dead_letter_uri.empty())
    return step.leg == delivery_leg::dead_letter && ends_loop(outcome);
  return classify(outcome.status) == verdict::final
         || step.attempt > spec_.delivery.retry.value_or(UINT32_MAX);
}

void source_outbox::wait_for_room(const delivery_step& step, int64_t now_ms) {
  // Together, such events make at most 20 attempts a second.
  constexpr int64_t delay_ms_min = 5'000;
  auto delay_ms = std::max(delay_ms_min, 50 * static_cast<int64_t>(size()));
  without_room_.insert(step.offset);
  window_.put_back(step, now_ms + delay_ms);
}

void source_outbox::offer_room() {
  for (auto left = limits::source_deliveries_max; left > 0 && waits_for_room();
       --left)
    window_.try_now(without_room_.extract(without_room_.begin()).value());
}

std::map<uint64_t, log_offset> source_outbox::retrying() const {
  std::map<uint64_t, log_offset> found;
  for (const auto& [at, tracked] : window_.tracked())
    if (const auto& event = events_.at(at).event;
        event.trouble && !event.is_forgotten
        && (tracked.has_failed() || without_room_.contains(at)))
      found.emplace(event.trouble->offset, at);
  return found;
}

source_outbox::attempt_result source_outbox::give_up(log_offset at,
                                                     int64_t now_ms) {
  const auto& tracked = *window_.find(at);
  if (tracked.leg == delivery_leg::dead_letter && tracked.attempts == 0)
    return {}; // It was given up a moment ago.
  const auto& found = events_.at(at);
  delivery_outcome last;
  last.status = tracked.last_status;
  last.body = found.event.trouble->cause.answer;
  last.error = "given up on request";
  if (tracked.in_flight)
    window_.put_back(found.attempt, now_ms);
  auto fate = window_.give_up(at, last, now_ms);
  window_.on_committed(window_.version());
  if (fate == event_fate::goes_on)
    return {};
  return {fate, remove(at)};
}

size_t source_outbox::count(const event_test& counts) const {
  return static_cast<size_t>(std::ranges::count_if(
    events_, [&](const auto& each) { return counts(each.second.event); }));
}

void source_outbox::forget(const event_test& goes, int64_t now_ms) {
  std::vector<log_offset> tracked;
  for (auto& [at, each] : events_) {
    auto& event = each.event;
    if (event.mark.empty() || !goes(event))
      continue;
    event.is_forgotten = true;
    if (window_.find(at))
      tracked.push_back(at);
  }
  // `next` drops them when they are due.
  if (!tracked.empty())
    window_.try_all_now(tracked, now_ms);
}

// -- parking events -----------------------------------------------------------

bool source_outbox::is_stuck(int64_t now_ms) const {
  const auto& sink = window_.health(delivery_leg::subscriber);
  auto is_late = now_ms >= grace_end_ms_;
  // Only the first bad event gets a grace period, to keep the source fast.
  if (batch_.empty() || sink.is_unreachable()
      || (!is_late && parked_bytes_ == 0))
    return false;
  return std::all_of(batch_.rbegin(), batch_.rend(), [&](log_offset offset) {
    const auto& event = events_.at(offset).event;
    const auto* tried = window_.find(offset);
    // An origin that waits for a receipt should get it from a slow sink, too.
    auto hangs = tried && tried->in_flight && is_late && !event.ticket;
    // After a long run of bad events, the window needs newer ones as probes.
    return !event.stream
           && (hangs || (tried && tried->has_failed())
               || without_room_.contains(offset) || sink.seems_down());
  });
}

bool source_outbox::has_room(size_t remembered, int64_t now_ms) const {
  if (parked_bytes_ >= limits::parked_bytes_max)
    return false;
  if (!is_sent_again(events_.at(*batch_.begin()).event))
    return events_.size() <= limits::waiting_events_max;
  auto counted = now_ms < grace_end_ms_ + long_grace_ms ? remembered : 0;
  return events_.size() + counted <= limits::unstored_parked_events_max;
}

std::vector<uint64_t> source_outbox::park(source_marks& marks, uint64_t step) {
  std::vector<uint64_t> tickets;
  uint16_t index = 0;
  for (auto offset : std::exchange(batch_, {})) {
    auto& event = events_.at(offset).event;
    // A slice would keep its whole batch in memory.
    auto bytes = std::make_shared<const std::string>(event.record.records());
    event.record
      = event_batch::reopen(bytes, /*position=*/0, /*count=*/1).value();
    if (is_sent_again(event)) {
      event.held_by = outgoing_event::holder::origin;
      event.settler->leave(*event.ticket, marks);
    } else {
      event.held_by = outgoing_event::holder::position;
      event.mark = parked_mark(step, index++);
      auto& value = marks[event.mark];
      storage::put_varint(value, static_cast<uint64_t>(event.since_ms));
      value += *bytes;
      if (event.ticket)
        tickets.push_back(*event.ticket);
    }
    event.ticket.reset();
    event.settler.reset();
    parked_bytes_ += bytes_parked(event);
  }
  return tickets;
}

std::string failed_value(const outgoing_event& event) {
  std::string value;
  storage::put_varint(value, static_cast<uint64_t>(event.since_ms));
  value += failed_tag;
  storage::put_string(value, to_fields(*event.trouble));
  value += event.record.records();
  return value;
}

std::optional<outgoing_event> stored_event(const std::string& mark,
                                           std::string_view value) {
  storage::byte_reader in{value};
  outgoing_event event{.record = {},
                       .since_ms = static_cast<int64_t>(in.varint()),
                       .held_by = outgoing_event::holder::position,
                       .mark = mark};
  if (is_failed_mark(mark)) {
    event.trouble = std::make_shared<failed_event>();
    if (in.take(failed_tag.size()) != failed_tag
        || !from_fields(in.string(), *event.trouble))
      return {};
  }
  auto bytes = std::make_shared<const std::string>(in.rest());
  auto record = event_batch::open(bytes, /*position=*/0, /*count=*/1);
  if (!record)
    return {};
  event.record = std::move(*record);
  return event;
}

std::vector<outgoing_event> stored_events(const source_marks& parked) {
  std::vector<outgoing_event> events;
  for (const auto& [mark, value] : parked)
    if (auto event = stored_event(mark, value))
      events.push_back(std::move(*event));
  return events;
}

std::unique_ptr<source_reader> reader_of(std::vector<outgoing_event> stored) {
  return std::make_unique<stored_events_reader>(std::move(stored));
}

// -- the status ---------------------------------------------------------------

subscription_status source_outbox::status(int64_t now_ms,
                                          int64_t wall_ms) const {
  const auto& oldest = events_.begin()->second.event;
  auto id = oldest.record[0].id().substr(0, shown_id_bytes_max);
  auto watch = watch_;
  watch.oldest = {window_.low(), oldest.since_ms};
  subscription_status status;
  status.failures_in_row = failures_in_row_;
  status.last_status = last_status_;
  status.oldest = watch.describe({.window = window_,
                                  .spec = spec_,
                                  .end = end_,
                                  .now_ms = now_ms,
                                  .wall_ms = wall_ms,
                                  .last_error = oldest_error_,
                                  .event_id = id,
                                  .target = "the sink"});
  // The window has not counted the attempts of these events.
  for (auto offset : without_room_)
    status.oldest.retrying += window_.find(offset)->has_failed() ? 0U : 1U;
  if (without_room_.contains(events_.begin()->first)) {
    status.oldest.reason = wait_reason::retrying;
    status.oldest.message = "the sink has refused an event, which is retried "
                            "because the list of failed events is full";
  }
  return status;
}

} // namespace eventd::actors
