// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Which event goes next.

#include <algorithm>
#include <limits>

#include "actors/protocol/group_target.hpp"
#include "actors/subscription/delivery_window.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t never_ms = std::numeric_limits<int64_t>::max();

constexpr auto first_queue = index_of(delivery_leg::subscriber);

/// The next probe waits this long for the answer to the one before.
constexpr int64_t probe_patience_ms = 1'000;

/// A retry that is due later says too late that a subscriber is back. All of
/// our own schedule lies within it.
constexpr int64_t near_retry_ms = 35'000;

/// Returns which of so many new events the n-th probe takes. Bad events often
/// come in runs, so the next in line would tell little. Every other probe takes
/// the newest, and the others are spread evenly by the golden ratio.
size_t place_of_probe(int64_t n, size_t events) {
  auto share = static_cast<uint32_t>(n / 2) * 0x9e3779b9U;
  return n % 2 == 0 ? events - 1 : uint64_t{share} * events >> 32U;
}

} // namespace

delivery_step delivery_window::next(int64_t now_ms) {
  delivery_step step;
  if (spec_.paused || in_flight() >= in_flight_limit())
    return step;
  if (!bucket_.ready(now_ms)) {
    step.what = delivery_step::kind::wait;
    step.until_ms = bucket_.ready_at_ms(now_ms);
    return step;
  }
  auto wake_ms = never_ms;
  auto line = frontier();
  if (auto offset = pick(now_ms, wake_ms)) {
    bucket_.take();
    step = begin_attempt(*offset);
    step.is_next_in_line = *offset == line && !probing();
    return step;
  }
  if (wake_ms != never_ms) {
    step.what = delivery_step::kind::wait;
    step.until_ms = wake_ms;
  }
  return step;
}

std::optional<log_offset> delivery_window::pick(int64_t now_ms,
                                                int64_t& wake_ms) {
  look_ahead(now_ms, wake_ms);
  sample_parked(now_ms, wake_ms);
  auto rests = [&](delivery_leg leg) {
    auto until_ms = rest_until_ms(leg);
    if (now_ms < until_ms)
      wake_ms = std::min(wake_ms, until_ms);
    return now_ms < until_ms;
  };
  if (const auto* x = hurried_ && !gone_ ? find(*hurried_) : nullptr;
      x && ready_[queue_of(*x)].contains({x->due_ms, *hurried_}))
    return std::exchange(hurried_, {});
  // Legs that end an event go before those that begin one.
  for (auto leg : {delivery_leg::reply, delivery_leg::dead_letter})
    if (!rests(leg) && leg_is_open(leg))
      if (auto offset = pick_due(index_of(leg), now_ms, wake_ms))
        return offset;
  if (rests(delivery_leg::subscriber) || gone_
      || replies_held_bytes_ >= limits::replies_held_bytes_max)
    return {};
  // New events and retries take turns, so that neither can stop the other.
  if (is_turn_of_new_)
    if (auto offset = pick_new(now_ms, wake_ms))
      return offset;
  if (auto offset = pick_retry(now_ms, wake_ms))
    return offset;
  return is_turn_of_new_ ? std::nullopt : pick_new(now_ms, wake_ms);
}

std::optional<log_offset>
delivery_window::pick_due(size_t queue, int64_t now_ms, int64_t& wake_ms) {
  const auto& ready = ready_[queue];
  if (ready.empty())
    return {};
  auto leg = static_cast<delivery_leg>(queue % retry_queue);
  auto& target = health_[index_of(leg)];
  // A schedule that a user has chosen is kept. It ends by itself.
  auto is_slow = queue != first_queue && target.probing() && is_endless(leg);
  auto [due_ms, offset] = *ready.begin();
  due_ms = std::max(due_ms, is_slow ? target.retry_ms() : 0);
  if (due_ms > now_ms) {
    wake_ms = std::min(wake_ms, due_ms);
    return {};
  }
  return is_slow ? find_retry(queue, target.on_slow_retry(now_ms), now_ms)
                 : offset;
}

/// @pre an event of the queue is due
log_offset delivery_window::find_retry(size_t queue, retry_turn turn,
                                       int64_t now_ms) const {
  if (turn == retry_turn::longest_due)
    return ready_[queue].begin()->second;
  log_offset best;
  auto fewest = std::numeric_limits<uint32_t>::max();
  for (auto [due_ms, offset] : ready_[queue]) {
    if (due_ms > now_ms)
      break;
    auto attempts
      = turn == retry_turn::newest ? 0U : tracked_.at(offset).attempts;
    if (attempts < fewest || (attempts == fewest && offset > best)) {
      fewest = attempts;
      best = offset;
    }
  }
  return best;
}

std::optional<log_offset> delivery_window::pick_retry(int64_t now_ms,
                                                      int64_t& wake_ms) {
  // Events that hang until their timeout get half of the window. That of a
  // group grows instead, and they get half of each member.
  if (!leg_is_open(delivery_leg::subscriber)
      || (2 * queue_in_flight_[retry_queue] >= in_flight_limit()
          && !group_target_of(spec_.subscriber_uri)))
    return {};
  return pick_due(retry_queue, now_ms, wake_ms);
}

std::optional<log_offset> delivery_window::pick_new(int64_t now_ms,
                                                    int64_t& wake_ms) {
  if (leg_is_open(delivery_leg::subscriber)) {
    // Thousands of failed events that are sent again must wait for probes, too.
    if (!probing() || !is_endless(delivery_leg::subscriber)
        || spec_.ordering == delivery_ordering::ordered)
      if (auto offset = pick_due(first_queue, now_ms, wake_ms))
        return offset;
    // An event behind another of its key waits for it; look at the next.
    while (!fresh_.empty() && may_take_fresh())
      if (auto offset = fresh_.front().offset; take_fresh(0, now_ms))
        return offset;
  }
  if (!probing())
    return {};
  auto& target = health_[first_queue];
  const auto& retries = ready_[retry_queue];
  if (!target.takes_probes() && queue_in_flight_[retry_queue] == 0
      && (retries.empty() || retries.begin()->first > now_ms + near_retry_ms))
    if (auto at_ms = target.look_again(now_ms))
      wake_ms = std::min(wake_ms, at_ms);
  if (probe_ && now_ms < probe_began_ms_ + probe_patience_ms) {
    wake_ms = std::min(wake_ms, probe_began_ms_ + probe_patience_ms);
    return {};
  }
  if (std::exchange(probe_, {}))
    target.on_failed_probe(now_ms);
  probe_began_ms_ = now_ms;
  return probe_ = may_probe() ? pick_probe(now_ms, wake_ms) : std::nullopt;
}

std::optional<log_offset> delivery_window::pick_probe(int64_t now_ms,
                                                      int64_t& wake_ms) {
  auto& target = health_[first_queue];
  auto has_fresh = !fresh_.empty() && may_wait();
  if (!has_fresh && ready_[first_queue].empty())
    return {};
  if (now_ms >= target.probe_ms()) {
    auto index = has_fresh ? find_probe() : std::nullopt;
    // Untried events that are tracked already get every third turn.
    if (!index || target.failed_probes() % 3 == 2)
      if (auto offset = pick_due(first_queue, now_ms, wake_ms))
        return offset;
    if (index) {
      auto offset = fresh_[*index].offset;
      take_fresh(*index, now_ms);
      return offset;
    }
    target.put_off_probe(now_ms);
  }
  wake_ms = std::min(wake_ms, target.probe_ms());
  return {};
}

/// Returns the index of a new event that overtakes none of its key.
std::optional<size_t> delivery_window::find_probe() const {
  auto size = fresh_.size();
  auto place = place_of_probe(health_[first_queue].failed_probes(), size);
  if (!has_keys())
    return place;
  for (size_t back = 0; back < size; ++back)
    if (auto key = fresh_[(place + size - back) % size].key;
        !queues_.contains(key))
      return std::ranges::find(fresh_, key, &fresh_event::key) - fresh_.begin();
  return {};
}

/// Tracks a new event. @returns whether it may be sent now
bool delivery_window::take_fresh(size_t index, int64_t now_ms) {
  auto [offset, key] = fresh_[index];
  if (index == 0)
    fresh_.pop_front();
  else
    fresh_.erase(fresh_.begin() + static_cast<ptrdiff_t>(index));
  forget_passed_ranges();
  tracked_event event;
  event.key = key;
  event.due_ms = now_ms;
  auto is_behind = queues_.contains(key);
  set_queued(event, is_behind);
  track(offset, std::move(event));
  return !is_behind;
}

/// Whether the next new event in line may go.
bool delivery_window::may_take_fresh() const {
  if (!may_read_on())
    return false;
  if (tracked_.empty() || spec_.ordering == delivery_ordering::ordered)
    return tracked_.empty();
  return !probing()
         || (tracked_.size() < in_flight_max()
             && !is_endless(delivery_leg::subscriber));
}

/// Whether a new event could show that the subscriber is not to blame.
bool delivery_window::may_probe() const {
  return health_[first_queue].takes_probes()
         && spec_.ordering != delivery_ordering::ordered;
}

/// Whether an event is retried on this leg until retention removes it.
bool delivery_window::is_endless(delivery_leg leg) const {
  return leg == delivery_leg::dead_letter
         || (!spec_.delivery.retry && spec_.dead_letter_uri.empty());
}

/// Whether one more event could fail. A cursor has room for only so many.
bool delivery_window::may_wait() const {
  return waiting() - queued_ < limits::waiting_events_max;
}

bool delivery_window::may_read_on() const {
  return may_wait()
         && queued_ < (looks_far_ ? limits::queued_events_max
                                  : limits::queued_events_usual_max);
}

bool delivery_window::leg_is_open(delivery_leg leg) const {
  auto open = queue_in_flight_[index_of(leg)];
  if (leg == delivery_leg::subscriber)
    open += queue_in_flight_[retry_queue] - (probe_ ? 1 : 0);
  // A sink that hangs must not take the whole window.
  if (leg == delivery_leg::dead_letter && 2 * open >= in_flight_limit())
    return false;
  return open < health(leg).window() + (health(leg).probing() ? 0 : excused_);
}

delivery_step delivery_window::begin_attempt(log_offset offset) {
  auto& event = tracked_.at(offset);
  delivery_step step;
  step.what = delivery_step::kind::send;
  step.offset = offset;
  step.leg = wire_leg(event);
  step.attempt = event.attempts + 1;
  step.generation = generation_;
  auto queue = queue_of(event);
  ready_[queue].erase({event.due_ms, offset});
  event.in_flight = true;
  ++in_flight_;
  ++queue_in_flight_[queue];
  if (step.leg == delivery_leg::subscriber)
    is_turn_of_new_ = queue == retry_queue;
  return step;
}

int64_t delivery_window::next_attempt_ms(const tracked_event& event) const {
  auto leg = wire_leg(event);
  auto is_slow = health(leg).probing() && is_endless(leg);
  return std::max(
    {event.due_ms, rest_until_ms(leg), is_slow ? health(leg).retry_ms() : 0});
}

wait_block delivery_window::block(log_offset end) const {
  if (tracked_.empty())
    return wait_block::none;
  if (!may_wait() && pending(end) > tracked_.size())
    return wait_block::limit;
  const auto& oldest = tracked_.begin()->second;
  if (spec_.ordering == delivery_ordering::unordered || !oldest.has_failed())
    return wait_block::none;
  auto has_followers
    = has_keys()
        ? queues_.at(oldest.key).size() > 1
            || std::ranges::count(fresh_, oldest.key, &fresh_event::key) > 0
        : pending(end) > 1;
  return has_followers ? wait_block::order : wait_block::none;
}

} // namespace eventd::actors
