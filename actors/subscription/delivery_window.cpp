// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/delivery_window.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "actors/base/protocol/group_hints.hpp"
#include "actors/base/protocol/group_target.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// FNV-1a. Cursors store this hash, so it must be the same in every build.
uint64_t hash_of(std::string_view text) {
  uint64_t hash = 0xcbf29ce484222325;
  for (auto c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

/// The group queues this many events for each member, so that no member waits
/// for its next one. Parked events may fill twice as many places. Otherwise new
/// events would always take the free ones first.
constexpr uint64_t member_backlog = 32;

/// Without a limit, an event that always takes too long would never end.
constexpr uint8_t spared_attempts_max = 3;

tracked_event to_tracked(const waiting_event& stored, int64_t now_ms) {
  tracked_event event;
  event.leg = stored.leg;
  event.attempts = stored.attempts;
  event.due_ms = now_ms + stored.due_in_ms;
  event.last_status = stored.last_status;
  event.failed_turn = 1;
  event.failed_ms = now_ms;
  event.is_postponed = stored.is_postponed;
  event.key = stored.key;
  event.reply = stored.reply;
  event.reply_headers = stored.reply_headers;
  event.error = stored.error;
  return event;
}

waiting_event to_waiting(log_offset offset, const tracked_event& event,
                         int64_t now_ms) {
  waiting_event stored;
  stored.offset = offset;
  stored.leg = event.leg;
  stored.attempts = event.attempts;
  stored.due_in_ms
    = event.in_flight ? 0 : std::max<int64_t>(event.due_ms - now_ms, 0);
  stored.last_status = event.last_status;
  stored.is_postponed = event.is_postponed;
  stored.key = event.key;
  stored.reply = event.reply;
  stored.reply_headers = event.reply_headers;
  stored.error = event.error;
  return stored;
}

} // namespace

delivery_window::delivery_window(subscription_spec spec, const cursor& from,
                                 int64_t now_ms)
  : spec_(std::move(spec)), epoch_(from.epoch), given_up_(from.given_up),
    skipped_(from.skipped), last_given_up_(from.last_given_up),
    gone_(from.gone) {
  health_.fill(leg_health{in_flight_max()});
  bucket_.configure(spec_.rate);
  for (const auto& stored : from.waiting) {
    auto event = to_tracked(stored, now_ms);
    event.key = is_ordered() ? 0 : event.key;
    events_.add(stored.offset, std::move(event));
  }
  ahead_.restore(from, tracked());
  for (size_t leg = 0; leg < from.paused_ms.size(); ++leg)
    if (from.paused_ms[leg] > 0)
      paused_until_ms_[leg] = now_ms + from.paused_ms[leg];
  restored_pauses_ms_ = paused_until_ms_;
}

void delivery_window::end_pauses(int64_t now_ms) {
  if (std::ranges::max(paused_until_ms_) <= now_ms)
    return;
  paused_until_ms_.fill(0);
  touch();
}

void delivery_window::configure(subscription_spec spec, int64_t now_ms) {
  // The change may have fixed the cause, so try again now. The first complete
  // spec after a start does not count as a change.
  if (spec_.is_complete)
    end_pauses(now_ms);
  if (std::exchange(gone_, false))
    touch();
  if (spec.ordering != spec_.ordering) {
    // Restart from the cursor. Events in flight may be delivered twice.
    auto here = to_cursor(now_ms);
    auto before = std::move(*this);
    *this = delivery_window{std::move(spec), here, now_ms};
    orphans_ = before.in_flight();
    generation_ = before.generation_ + 1;
    urgent_version_ = version_ = before.version_;
    totals_ = before.totals_;
  } else {
    spec_ = std::move(spec);
    bucket_.configure(spec_.rate);
    for (auto& target : health_)
      target.limit(in_flight_max());
  }
}

void delivery_window::reset(incarnation epoch, log_offset low) {
  orphans_ = in_flight();
  ++generation_;
  events_ = event_table{spec_.ordering};
  probes_ = probe_picker{spec_.ordering};
  group_.clear();
  ahead_ = read_ahead{};
  ahead_.seek(low, tracked());
  hurried_.reset();
  health_.fill(leg_health{in_flight_max()});
  epoch_ = epoch;
  touch();
}

// -- reading ------------------------------------------------------------------

std::optional<delivery_window::read_plan> delivery_window::wants_more() const {
  auto fresh = ahead_.fresh().size();
  auto may_probe = probes_.may_probe(health(delivery_leg::subscriber));
  // Read on when less than two windows are left, so that reading overlaps with
  // delivery. Probes need many events to choose from.
  auto enough = may_probe ? limits::waiting_events_max
                          : std::min<size_t>(size_t{2} * in_flight_max(),
                                             limits::read_ahead_events_max / 2);
  if (spec_.paused || gone_ || fresh >= enough || !may_read_on())
    return {};
  if (throttle_ && fresh > throttle_->fresh && !may_probe)
    return {};
  // Another read would push unsent events out of the caller's buffer.
  if (fresh * event_bytes_ >= limits::read_ahead_bytes_max && !may_probe)
    return {};
  uint64_t events_max = limits::read_ahead_events_max;
  if (!probing())
    events_max -= fresh;
  else if (!may_probe && (fresh > 0 || !may_take_fresh()))
    return {};
  else if (!may_probe)
    events_max = 1;
  events_max = std::min(events_max, ahead_.readable(tracked()));
  return read_plan{ahead_.position(), static_cast<uint32_t>(events_max)};
}

bool delivery_window::offer(log_offset first, std::span<const uint64_t> keys) {
  if (first != ahead_.position())
    return false;
  ahead_.append(keys, tracked());
  return true;
}

void delivery_window::pass(log_offset first, log_offset end) {
  if (ahead_.position() < first || ahead_.position() >= end)
    return;
  ahead_.seek(end, tracked());
  if (ahead_.fresh().empty())
    ++version_;
}

bool delivery_window::offer_after(log_offset first, log_offset wanted,
                                  uint64_t key) {
  auto before = version_;
  pass(first, wanted);
  if (!offer(wanted, {&key, 1}))
    return false;
  version_ = before;
  return true;
}

uint64_t delivery_window::key_of(const event_view& event) const {
  if (!has_keys())
    return 0;
  if (auto key = event.find("partitionkey"); key && !key->value.empty())
    return hash_of(key->value);
  if (group_target_of(spec_.subscriber_uri))
    if (auto subject = event.find("subject"))
      return hash_of(subject->value);
  return hash_of(event.id());
}

uint64_t delivery_window::on_trimmed(log_offset earliest, log_offset held,
                                     const spilled_events* copies) {
  auto before = skipped_;
  for (auto next = tracked().begin();
       next != tracked().end() && next->first < earliest;) {
    const auto& [offset, event] = *next++;
    if (!event.in_flight && event.reply.empty()
        && (event.attempts > 0 || offset < held)
        && !(copies && copies->has(offset))) {
      ++skipped_;
      finish(events_.at(offset));
    }
  }
  skipped_ += ahead_.trim(earliest, held, tracked());
  if (skipped_ != before)
    ++version_;
  return skipped_ - before;
}

uint64_t delivery_window::on_erased(const storage::erased_set& erased) {
  std::vector<log_offset> gone;
  for (const auto& [offset, event] : tracked())
    if (!event.is_abandoned && erased.contains(offset))
      gone.push_back(offset);
  // The newest go first, so that none becomes the next of its key.
  for (auto offset = gone.rbegin(); offset != gone.rend(); ++offset)
    abandon(*offset);
  ahead_.rewind();
  auto is_erased = [&](const auto& x) { return erased.contains(x.offset); };
  if (std::erase_if(last_given_up_, is_erased) > 0 || !gone.empty())
    touch();
  return gone.size();
}

void delivery_window::drop_untried() {
  ahead_.rewind();
  if (events_.queued() == 0)
    return;
  auto here = to_cursor(0);
  std::vector<log_offset> queued;
  for (const auto& [offset, event] : tracked())
    if (event.is_queued)
      queued.push_back(offset);
  // Remove the newest first, so that none becomes the next of its key.
  for (; !queued.empty(); queued.pop_back())
    finish(events_.at(queued.back()));
  ahead_.restore(here, tracked());
}

log_offset delivery_window::low() const {
  return tracked().empty() ? frontier()
                           : std::min(frontier(), tracked().begin()->first);
}

uint64_t delivery_window::pending(log_offset end) const {
  return tracked().size() + ahead_.pending(end, tracked());
}

// -- the cursor ---------------------------------------------------------------

cursor delivery_window::to_cursor(int64_t now_ms) const {
  cursor here;
  here.epoch = epoch_;
  here.low = low();
  here.given_up = given_up_;
  here.skipped = skipped_;
  here.last_given_up = last_given_up_;
  here.gone = gone_;
  for (size_t leg = 0; leg < here.paused_ms.size(); ++leg)
    here.paused_ms[leg] = std::max<int64_t>(paused_until_ms_[leg] - now_ms, 0);
  auto add_done = [&here](log_offset first, log_offset end) {
    if (first < end)
      here.done.push_back({first, end});
  };
  auto end = frontier();
  auto done_from = here.low;
  for (const auto& [offset, event] : tracked()) {
    if (event.is_abandoned)
      continue;
    if (offset < end) {
      add_done(done_from, offset);
      done_from = offset + 1;
    }
    if (event.attempts == 0 && event.leg == delivery_leg::subscriber)
      continue; // Not tried yet: it is read and tried again.
    if (here.waiting.size()
        == limits::waiting_events_max + limits::in_flight_max)
      continue; // A larger cursor is unreadable. The attempts restart.
    here.waiting.push_back(to_waiting(offset, event, now_ms));
  }
  add_done(done_from, end);
  for (const auto& range : ahead_.done())
    add_done(std::max(range.first, end), range.end);
  return here;
}

delivery_window::failure_marks delivery_window::marks(int64_t now_ms) const {
  failure_marks found;
  auto are_overtaken = true;
  for (auto offset : retrying()) {
    const auto& event = *find(offset);
    are_overtaken = are_overtaken && is_overtaken(event);
    if (are_overtaken)
      found.overtaken_end = offset + 1;
    if (is_denial(event.last_status) && !found.denied_for_ms)
      found.denied_for_ms = now_ms - event.failed_ms;
  }
  return found;
}

void delivery_window::restore(const failure_marks& marks, int64_t now_ms) {
  for (auto offset : retrying()) {
    auto& event = events_.at(offset)->second;
    if (offset < marks.overtaken_end)
      event.failed_turn = 0;
    event.failed_ms
      = now_ms - std::max<int64_t>(marks.denied_for_ms.value_or(0), 0);
  }
}

void delivery_window::shorten_waits(const cursor& from, int64_t now_ms) {
  for (size_t leg = 0; leg < from.paused_ms.size(); ++leg)
    if (auto& until_ms = paused_until_ms_[leg];
        until_ms == restored_pauses_ms_[leg])
      until_ms = std::min(until_ms, now_ms + from.paused_ms[leg]);
  for (const auto& stored : from.waiting)
    if (const auto* event = find(stored.offset);
        event && !event->in_flight && event->leg == stored.leg
        && event->attempts == stored.attempts
        && event->due_ms > now_ms + stored.due_in_ms)
      events_.make_due(events_.at(stored.offset), now_ms + stored.due_in_ms);
}

void delivery_window::check_invariants() const {
  events_.check_invariants();
  EVENTD_ASSERT(events_.in_flight() <= in_flight_max() + group_.excused());
  EVENTD_ASSERT(waiting() <= limits::waiting_events_max + limits::in_flight_max
                               + (has_keys() ? limits::queued_events_max : 0));
  EVENTD_ASSERT(version_ >= urgent_version_ && low() <= frontier());
}

// -- which event goes next ----------------------------------------------------

delivery_step delivery_window::next(int64_t now_ms) {
  delivery_step step;
  if (spec_.paused || in_flight() >= in_flight_limit())
    return step;
  wake_timer timer{now_ms};
  auto line = frontier();
  if (!bucket_.ready(now_ms)) {
    timer.wake_at(bucket_.ready_at_ms(now_ms));
  } else if (auto offset = pick(timer)) {
    bucket_.take();
    const auto& event = events_.begin_attempt(*offset);
    step = {delivery_step::kind::send, *offset, event.wire_leg(),
            event.attempts + 1, generation_};
    step.is_next_in_line = *offset == line && !probing();
    step.is_overtaken = is_overtaken(event);
    step.turn = ++turn_;
    if (step.leg == delivery_leg::subscriber)
      is_turn_of_new_ = event.attempts > 0;
    return step;
  }
  if (timer.wake_ms != INT64_MAX) {
    step.what = delivery_step::kind::wait;
    step.until_ms = timer.wake_ms;
  }
  return step;
}

std::optional<log_offset> delivery_window::pick(wake_timer& timer) {
  group_.tick(events_, timer);
  if (hurried_ && !gone_ && events_.is_ready(*hurried_))
    return std::exchange(hurried_, {});
  // Legs that end an event go before those that begin one.
  for (auto leg : {delivery_leg::reply, delivery_leg::dead_letter})
    if (timer.is_due(paused_until_ms(leg)) && leg_is_open(leg))
      if (auto offset = pick_due(leg, index_of(leg), timer))
        return offset;
  if (!timer.is_due(paused_until_ms(delivery_leg::subscriber)) || gone_
      || (throttle_ && open_to_subscriber() >= throttle_->attempts)
      || events_.reply_bytes() >= limits::replies_held_bytes_max)
    return {};
  // New events and retries take turns, so that neither can stop the other.
  if (is_turn_of_new_)
    if (auto offset = pick_new(timer))
      return offset;
  if (auto offset = pick_retry(timer))
    return offset;
  return is_turn_of_new_ ? std::nullopt : pick_new(timer);
}

std::optional<log_offset>
delivery_window::pick_due(delivery_leg leg, size_t queue, wake_timer& timer) {
  if (!is_slowed(leg))
    return events_.first_due(queue, timer);
  auto& target = health_[index_of(leg)];
  if (!events_.first_due(queue, timer, target.retry_ms()))
    return {};
  return events_.find_retry(queue, target.on_slow_retry(timer.now_ms),
                            timer.now_ms);
}

std::optional<log_offset> delivery_window::pick_retry(wake_timer& timer) {
  // Retries may hang until their timeout, so they get only half of the window.
  // A group's window grows instead, and they get half of each member.
  if (!leg_is_open(delivery_leg::subscriber)
      || (2 * events_.in_flight(event_table::retries) >= in_flight_limit()
          && !group_target_of(spec_.subscriber_uri)))
    return {};
  return pick_due(delivery_leg::subscriber, event_table::retries, timer);
}

std::optional<log_offset> delivery_window::pick_new(wake_timer& timer) {
  if (leg_is_open(delivery_leg::subscriber)) {
    // Redelivered failed events may be thousands, so they wait for probes, too.
    if (!is_slowed(delivery_leg::subscriber) || is_ordered())
      if (auto offset = events_.first_due(event_table::first_attempts, timer))
        return offset;
    // An event behind another of its key waits for it; look at the next.
    while (!ahead_.fresh().empty() && may_take_fresh())
      if (auto event = ahead_.take(0); events_.add_fresh(event, timer.now_ms))
        return event.offset;
  }
  if (!probing())
    return {};
  auto& target = health_[index_of(delivery_leg::subscriber)];
  return probes_.next(target, ahead_, events_, timer,
                      spec_.delivery.is_for_webhook);
}

/// Whether the next new event in line may go.
bool delivery_window::may_take_fresh() const {
  if (!may_read_on())
    return false;
  if (tracked().empty() || is_ordered())
    return tracked().empty();
  return !probing()
         || (tracked().size() < in_flight_max()
             && !is_endless(delivery_leg::subscriber));
}

/// Whether the attempts of an event on this leg have no limit.
bool delivery_window::is_endless(delivery_leg leg) const {
  return leg == delivery_leg::dead_letter
         || (!spec_.delivery.retry && spec_.dead_letter_uri.empty());
}

/// Whether retries are slowed down. A user's finite schedule never is.
bool delivery_window::is_slowed(delivery_leg leg) const {
  return health(leg).probing() && is_endless(leg);
}

bool delivery_window::may_read_on() const {
  return events_.may_wait() && events_.queued() < group_.queued_max();
}

bool delivery_window::leg_is_open(delivery_leg leg) const {
  auto open = events_.in_flight(index_of(leg));
  if (leg == delivery_leg::subscriber)
    open += events_.in_flight(event_table::retries)
            - (probes_.in_flight() ? 1 : 0);
  // A sink that hangs must not take the whole window.
  if (leg == delivery_leg::dead_letter && 2 * open >= in_flight_limit())
    return false;
  return open < health(leg).window()
                  + (health(leg).probing() ? 0 : group_.excused());
}

int64_t delivery_window::next_attempt_ms(const tracked_event& event) const {
  auto leg = event.wire_leg();
  return std::max({event.due_ms, paused_until_ms(leg),
                   is_slowed(leg) ? health(leg).retry_ms() : 0});
}

wait_block delivery_window::block(log_offset end) const {
  if (tracked().empty())
    return wait_block::none;
  if (!events_.may_wait() && pending(end) > tracked().size())
    return wait_block::limit;
  const auto& oldest = tracked().begin()->second;
  if (spec_.ordering == delivery_ordering::unordered || !oldest.has_failed())
    return wait_block::none;
  auto has_followers
    = has_keys()
        ? events_.events_of(oldest.key) > 1
            || std::ranges::count(ahead_.fresh(), oldest.key, &fresh_event::key)
                 > 0
        : pending(end) > 1;
  return has_followers ? wait_block::order : wait_block::none;
}

const tracked_event& delivery_window::at(const delivery_step& sent) const {
  EVENTD_ASSERT(is_current(sent));
  return tracked().at(sent.offset);
}

bool delivery_window::is_current(const delivery_step& sent) const {
  return sent.generation == generation_;
}

// -- what becomes of an event -------------------------------------------------

event_fate delivery_window::on_outcome(const delivery_step& sent,
                                       const delivery_outcome& outcome,
                                       int64_t now_ms, uint32_t chance_permille,
                                       bool is_old) {
  auto was_probe = probes_.in_flight() == sent.offset;
  auto event = end_attempt(sent);
  if (!event)
    return event_fate::forgotten;
  group_.on_taken(events_, *event);
  if (!is_failure(sent.leg, outcome)) {
    auto& accepted = accepted_turn_[index_of(sent.leg)];
    accepted = std::max(accepted, sent.turn);
    if (!outcome.hints.is_of_one_member)
      judge_target(sent, was_probe, verdict::delivered, outcome, now_ms);
    return on_delivered(*event, sent.leg, outcome, now_ms);
  }
  auto attempt = note_failure((*event)->second, sent, outcome, now_ms);
  attempt.chance_permille = chance_permille;
  if (!outcome.hints.is_of_one_member)
    judge_target(sent, was_probe, classify(spec_.delivery, attempt), outcome,
                 now_ms);
  auto is_hopeless = is_old && sent.is_overtaken && !postpones(outcome)
                     && sent.attempt >= old_event_attempts_min;
  return on_failed(*event, attempt, outcome, now_ms, is_hopeless);
}

/// A denial is final only if the target has accepted another event since the
/// first one, and before this attempt began. Otherwise the first event that
/// gets through after an outage would doom all that were refused in it.
failed_attempt delivery_window::note_failure(tracked_event& event,
                                             const delivery_step& sent,
                                             const delivery_outcome& outcome,
                                             int64_t now_ms) {
  auto is_denied = is_denial(outcome.status);
  auto is_first
    = event.attempts == 0 || (is_denied && !is_denial(event.last_status));
  if (is_first) {
    event.failed_turn = turn_;
    event.failed_ms = now_ms;
  }
  return {.leg = sent.leg,
          .attempts = std::max(event.attempts, event.attempts + 1),
          .status = outcome.status,
          .retry_after_ms = outcome.retry_after_ms,
          .reason = outcome.hints.reason,
          .may_be_outage = is_denied && is_endless(sent.leg)
                           && sent.leg != delivery_leg::dead_letter
                           && outcome.hints.reason == attempt_reason::other
                           && (is_first || !sent.is_overtaken)
                           && now_ms - event.failed_ms < denial_retry_ms};
}

void delivery_window::put_back(const delivery_step& sent, int64_t due_ms) {
  if (auto event = end_attempt(sent))
    events_.schedule(*event, due_ms);
}

void delivery_window::skip(const delivery_step& sent) {
  if (auto event = end_attempt(sent)) {
    ++skipped_;
    finish(*event);
  }
}

/// Returns the event, unless `reset` or `abandon` came after the step.
std::optional<event_table::entry>
delivery_window::end_attempt(const delivery_step& sent) {
  if (!is_current(sent)) {
    EVENTD_ASSERT(orphans_ > 0);
    --orphans_;
    return {};
  }
  auto event = events_.end_attempt(sent.offset);
  group_.on_attempt_ended();
  probes_.on_attempt_ended(sent.offset);
  if (!event->second.is_abandoned)
    return event;
  finish(event);
  return {};
}

void delivery_window::judge_target(const delivery_step& sent, bool was_probe,
                                   verdict judged,
                                   const delivery_outcome& outcome,
                                   int64_t now_ms) {
  // `Retry-After` applies to all events, not only to this one.
  pause(sent.leg, now_ms
                    + asked_pause_ms(spec_.delivery, outcome.status,
                                     outcome.retry_after_ms));
  auto& target = health_[index_of(sent.leg)];
  if (judged != verdict::retriable || postpones(outcome)
      || (spec_.delivery.is_for_webhook && sent.leg == delivery_leg::subscriber
          && blames_event(outcome.status)))
    return target.on_answer(in_flight_max(),
                            judged == verdict::delivered && sent.attempt == 1);
  target.on_failure(now_ms, outcome.hints.is_unreachable);
  if (was_probe && target.probing())
    target.on_failed_probe(now_ms);
  // Buffer nothing for an unreachable subscriber. Read it again when needed.
  if (sent.leg == delivery_leg::subscriber && target.probing()
      && target.is_unreachable())
    ahead_.rewind();
}

void delivery_window::pause(delivery_leg leg, int64_t until_ms) {
  paused_until_ms_[index_of(leg)] = std::max(paused_until_ms(leg), until_ms);
}

event_fate delivery_window::on_delivered(event_table::entry event,
                                         delivery_leg leg,
                                         const delivery_outcome& outcome,
                                         int64_t now_ms) {
  // As in Knative, 202 says "accepted", whatever its body holds.
  if (leg == delivery_leg::subscriber && !spec_.reply_uri.empty()
      && outcome.status != 202 && !outcome.reply.empty()) {
    events_.begin_reply(event, outcome);
    events_.schedule(event, now_ms);
    return event_fate::goes_on;
  }
  auto fate = leg == delivery_leg::dead_letter ? event_fate::dead_lettered
                                               : event_fate::delivered;
  ++(fate == event_fate::delivered ? totals_.delivered : totals_.dead_lettered);
  finish(event);
  return fate;
}

event_fate delivery_window::on_failed(event_table::entry event,
                                      const failed_attempt& attempt,
                                      const delivery_outcome& outcome,
                                      int64_t now_ms, bool is_hopeless) {
  auto leg = attempt.leg;
  ++totals_.attempts_failed;
  if (attempt.reason == attempt_reason::forbidden_target) {
    events_.schedule(event, now_ms + forbidden_target_retry_ms);
    return event_fate::goes_on;
  }
  events_.count_failure(event, outcome.status);
  if (leg == delivery_leg::subscriber && asks_to_stop(outcome.status))
    gone_ = true;
  if (leg == delivery_leg::reply && spec_.reply_uri.empty()) {
    ++totals_.delivered; // The spec lost `reply`, so drop the reply.
    finish(event);
    return event_fate::delivered;
  }
  auto has_sink = !spec_.dead_letter_uri.empty();
  // A retry would make the subscriber repeat its work for the same reply.
  auto move = is_hopeless || has_bad_reply(leg, outcome)
                ? last_resort(has_sink)
                : after_failure(spec_.delivery, has_sink, attempt);
  auto sink_is_closed
    = leg == delivery_leg::dead_letter && (!has_sink || ends_loop(outcome));
  if (move.what != next_move::kind::retry || sink_is_closed)
    return end_leg(event, leg, outcome, now_ms);
  event->second.is_postponed
    = leg == delivery_leg::subscriber && postpones(outcome);
  totals_.attempts_failed -= event->second.is_postponed ? 1 : 0;
  if (!is_endless(leg)) {
    events_.schedule(event, now_ms + move.delay_ms, touch());
    return event_fate::goes_on;
  }
  // Attempts are unlimited, so it does no harm if a crash forgets this one.
  if (retried_.second != version_)
    retried_.first = version_;
  retried_.second = ++version_;
  events_.schedule(event, now_ms + move.delay_ms);
  return event_fate::goes_on;
}

/// The event gets no more attempts on this leg.
event_fate delivery_window::end_leg(event_table::entry event, delivery_leg leg,
                                    const delivery_outcome& outcome,
                                    int64_t now_ms) {
  if (leg == delivery_leg::dead_letter || spec_.dead_letter_uri.empty()) {
    record_given_up(event->first, outcome, url_of(leg));
    finish(event);
    urgent_version_ = version_;
    return event_fate::given_up;
  }
  events_.begin_dead_letter(event, make_error_extensions(url_of(leg), outcome));
  events_.schedule(event, now_ms, touch());
  return event_fate::goes_on;
}

void delivery_window::record_given_up(log_offset offset,
                                      const delivery_outcome& outcome,
                                      const std::string& url) {
  ++given_up_;
  if (last_given_up_.size() == limits::given_up_kept_max)
    last_given_up_.erase(last_given_up_.begin());
  auto code = outcome.reply_error.empty() ? outcome.status : bad_reply_code;
  last_given_up_.push_back({offset, code, describe(url, outcome)});
}

void delivery_window::finish(event_table::entry event) {
  ahead_.mark_done(event->first);
  group_.forget(event);
  events_.erase(event);
  ++version_;
}

const std::string& delivery_window::url_of(delivery_leg leg) const {
  if (leg == delivery_leg::reply)
    return spec_.reply_uri;
  return leg == delivery_leg::dead_letter ? spec_.dead_letter_uri
                                          : spec_.subscriber_uri;
}

// -- failed events and traces -------------------------------------------------

const tracked_event* delivery_window::find(log_offset offset) const {
  auto event = tracked().find(offset);
  return event == tracked().end() ? nullptr : &event->second;
}

/// Whether the subscriber did its work, but its reply cannot be forwarded.
bool delivery_window::has_bad_reply(delivery_leg leg,
                                    const delivery_outcome& outcome) const {
  return leg == delivery_leg::subscriber && !spec_.reply_uri.empty()
         && !outcome.reply_error.empty();
}

bool delivery_window::is_failure(delivery_leg leg,
                                 const delivery_outcome& outcome) const {
  return classify(outcome.status) != verdict::delivered
         || has_bad_reply(leg, outcome);
}

bool delivery_window::postpones(const delivery_outcome& outcome) const {
  return postponement_ms(spec_.delivery, outcome.status, outcome.retry_after_ms)
         > 0;
}

bool delivery_window::is_done(log_offset offset) const {
  return !tracked().contains(offset) && ahead_.is_done(offset);
}

log_offset delivery_window::touched() const {
  auto end = frontier();
  if (!ahead_.done().empty())
    end = std::max(end, ahead_.done().back().end);
  if (!tracked().empty())
    end = std::max(end, tracked().rbegin()->first + 1);
  return end;
}

void delivery_window::reopen(log_offset offset, uint64_t key, int64_t now_ms) {
  if (spec_.paused || !events_.may_wait() || !is_done(offset))
    return;
  if (events_.reopen({offset, has_keys() ? key : 0}, now_ms))
    ahead_.reopen(offset);
}

void delivery_window::abandon(log_offset offset) {
  if (const auto* event = find(offset); event && event->in_flight) {
    events_.at(offset)->second.is_abandoned = true;
  } else if (event) {
    finish(events_.at(offset));
  } else if (!is_done(offset)) { // After a restart it is a hole in the cursor.
    ahead_.rewind();
    ahead_.mark_done(offset);
    ahead_.seek(ahead_.position(), tracked());
  }
  ++version_;
}

void delivery_window::try_now(log_offset offset) {
  if (auto event = events_.at(offset); !event->second.in_flight) {
    events_.make_due(event);
    hurried_ = offset;
  }
}

void delivery_window::try_all_now(std::span<const log_offset> offsets,
                                  int64_t now_ms) {
  for (auto offset : offsets)
    if (auto event = events_.at(offset); !event->second.in_flight)
      events_.make_due(event);
  health_.fill(leg_health{in_flight_max()});
  end_pauses(now_ms);
}

std::vector<log_offset> delivery_window::crowded_out(log_offset end) const {
  // Each change of the cursor writes all waiting events, so take many at once.
  constexpr size_t at_once = limits::waiting_events_max / 100;
  std::vector<log_offset> refused;
  if (!spec_.delivery.is_for_webhook || spec_.paused || gone_
      || block(end) != wait_block::limit)
    return refused;
  for (const auto& [offset, event] : tracked()) {
    // Those on their way to the sink will free their slots.
    if (event.leg == delivery_leg::dead_letter)
      return {};
    if (refused.size() < at_once && event.leg == delivery_leg::subscriber
        && event.attempts > 0 && !event.in_flight && !event.is_postponed
        && refuses_event(event.last_status))
      refused.push_back(offset);
  }
  return refused;
}

event_fate delivery_window::give_up(log_offset offset,
                                    const delivery_outcome& last,
                                    int64_t now_ms) {
  auto event = events_.at(offset);
  events_.unschedule(event);
  return end_leg(event, event->second.leg, last, now_ms);
}

// -- the size of the window ---------------------------------------------------

uint32_t delivery_window::in_flight_max() const {
  return spec_.max_in_flight == window_of_members
           ? limits::in_flight_default
           : std::min(spec_.max_in_flight, limits::in_flight_max);
}

uint32_t delivery_window::in_flight_limit() const {
  return is_ordered() ? 1
                      : std::min(in_flight_max() + group_.excused(),
                                 limits::in_flight_max);
}

bool delivery_window::has_unsent() const {
  return !events_.ready(event_table::first_attempts).empty()
         || !events_.ready(event_table::retries).empty()
         || (!ahead_.fresh().empty() && may_read_on());
}

uint32_t delivery_window::open_to_subscriber() const {
  return events_.in_flight(event_table::first_attempts)
         + events_.in_flight(event_table::retries);
}

bool delivery_window::is_throttled() const {
  return throttle_ && open_to_subscriber() >= throttle_->attempts
         && has_unsent() && in_flight() < in_flight_limit() && !spec_.paused
         && !gone_;
}

bool delivery_window::is_full() const {
  return has_unsent() && !is_ordered() && !spec_.paused && !gone_ && !probing()
         && in_flight() >= in_flight_limit()
         && in_flight_limit() < limits::in_flight_max;
}

// -- groups -------------------------------------------------------------------

void delivery_window::excuse(uint64_t attempts) {
  group_.excuse(
    static_cast<uint32_t>(std::min<uint64_t>(attempts, events_.in_flight())));
}

void delivery_window::hold(const delivery_step& sent, int64_t until_ms) {
  put_back(sent, 0);
  pause(sent.leg, until_ms);
}

bool delivery_window::suspect(const delivery_step& sent, bool is_sure) {
  auto is_guarded = spec_.delivery.retry && !spec_.dead_letter_uri.empty();
  if (!is_current(sent) || sent.leg == delivery_leg::dead_letter
      || (!is_sure && !is_guarded))
    return false;
  auto& event = events_.at(sent.offset)->second;
  return (std::exchange(event.was_lost, true) || is_guarded)
         && std::exchange(event.is_suspect, true);
}

bool delivery_window::spare(const delivery_step& sent, int64_t now_ms) {
  auto move = after_failure(spec_.delivery, !spec_.dead_letter_uri.empty(),
                            {sent.leg, sent.attempt, 0, {}, 0});
  if (!is_current(sent) || move.what == next_move::kind::retry
      || at(sent).spared == spared_attempts_max)
    return false;
  ++events_.at(sent.offset)->second.spared;
  put_back(sent, now_ms);
  return true;
}

std::optional<uint64_t>
delivery_window::backlog_for(const delivery_step& sent) const {
  const auto& event = at(sent);
  if (!has_keys() || event.leg != delivery_leg::subscriber
      || event.attempts > 0)
    return {};
  return event.parked_for ? 2 * member_backlog : member_backlog;
}

void delivery_window::park(const delivery_step& sent, uint64_t member) {
  bucket_.give_back();
  if (auto event = end_attempt(sent))
    group_.park(events_, *event, member);
}

} // namespace eventd::actors
