// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/delivery_window.hpp"

#include <algorithm>
#include <limits>
#include <string_view>
#include <utility>

#include "actors/protocol/group_hints.hpp"
#include "actors/protocol/group_target.hpp"
#include "actors/subscription/dead_letter.hpp"
#include "actors/subscription/retry_policy.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// FNV-1a: it stands in cursors, so it must be the same in every build.
uint64_t hash_of(std::string_view text) {
  uint64_t x = 0xcbf29ce484222325;
  for (auto c : text)
    x = (x ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return x;
}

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

/// This many events wait in the group for each member, so that it never waits
/// for the next one. Parked events may fill twice as many places. Otherwise new
/// events would always take the free ones first.
constexpr uint64_t member_backlog = 32;

/// Without a limit, an event that always takes too long would come for ever.
constexpr uint8_t spared_attempts_max = 3;

constexpr int64_t sample_interval_ms = 250;

/// If the oldest event has waited so long, its member counts as slow.
constexpr int64_t slow_member_ms = 500;

} // namespace

delivery_window::delivery_window(subscription_spec spec, const cursor& from,
                                 int64_t now_ms)
  : spec_(std::move(spec)), epoch_(from.epoch),
    done_ahead_(from.done.begin(), from.done.end()), given_up_(from.given_up),
    skipped_(from.skipped), last_given_up_(from.last_given_up),
    gone_(from.gone) {
  health_.fill(leg_health{in_flight_max()});
  bucket_.configure(spec_.rate);
  auto ordering = spec_.ordering;
  for (const auto& x : from.waiting) {
    tracked_event event;
    event.leg = x.leg;
    event.attempts = x.attempts;
    event.due_ms = now_ms + x.due_in_ms;
    event.last_status = x.last_status;
    event.is_postponed = x.is_postponed;
    event.key = ordering == delivery_ordering::ordered ? 0 : x.key;
    event.reply = x.reply;
    event.reply_headers = x.reply_headers;
    event.error = x.error;
    track(x.offset, std::move(event));
  }
  read_end_ = skip_known(from.low);
  forget_passed_ranges();
}

void delivery_window::configure(subscription_spec spec, int64_t now_ms) {
  // A change may have fixed the cause, so try again now.
  rest_until_ms_.fill(0);
  auto reordered = spec.ordering != spec_.ordering;
  auto at_once = urgent_version_;
  if (gone_) {
    gone_ = false;
    at_once = ++version_;
  }
  if (reordered) {
    // Order begins anew from the cursor; what is on the wire may come twice.
    auto here = to_cursor(now_ms);
    auto before = std::move(*this);
    *this = delivery_window{std::move(spec), here, now_ms};
    orphans_ = before.orphans_ + before.in_flight_;
    generation_ = before.generation_ + 1;
    version_ = before.version_;
    totals_ = before.totals_;
    at_once = version_;
  } else {
    spec_ = std::move(spec);
    bucket_.configure(spec_.rate);
    for (auto& target : health_)
      target.limit(in_flight_max());
  }
  urgent_version_ = at_once;
}

void delivery_window::reset(incarnation epoch, log_offset low) {
  orphans_ += in_flight_;
  in_flight_ = excused_ = 0;
  queue_in_flight_.fill(0);
  probe_.reset();
  hurried_.reset();
  ++generation_;
  tracked_.clear();
  retrying_.clear();
  queues_.clear();
  parked_.clear();
  queued_ = 0;
  uncommitted_.clear();
  for (auto& ready : ready_)
    ready.clear();
  fresh_.clear();
  done_ahead_.clear();
  replies_held_bytes_ = 0;
  health_.fill(leg_health{in_flight_max()});
  epoch_ = epoch;
  read_end_ = low;
  urgent_version_ = ++version_;
}

// -- reading ------------------------------------------------------------------

std::optional<delivery_window::read_plan> delivery_window::wants_more() const {
  // Read on when less than two windows are left: the next are on their way
  // while these are delivered. Probes need many events to choose from.
  auto enough = may_probe()
                  ? limits::waiting_events_max
                  : std::min<size_t>(size_t{2} * in_flight_max(),
                                     limits::read_ahead_events_max / 2);
  if (spec_.paused || gone_ || fresh_.size() >= enough || !may_read_on())
    return {};
  if (throttle_ && fresh_.size() > throttle_->fresh && !may_probe())
    return {};
  uint64_t events_max = limits::read_ahead_events_max;
  if (!probing())
    events_max -= fresh_.size();
  else if (!may_probe() && (!fresh_.empty() || !may_take_fresh()))
    return {};
  else if (!may_probe())
    events_max = 1;
  events_max = std::min(events_max, next_known(read_end_) - read_end_);
  return read_plan{read_end_, static_cast<uint32_t>(events_max)};
}

bool delivery_window::offer(log_offset first, std::span<const uint64_t> keys) {
  if (first != read_end_)
    return false;
  auto room = std::min<uint64_t>(next_known(first) - first,
                                 limits::read_ahead_events_max);
  for (auto key : keys.first(std::min<size_t>(keys.size(), room))) {
    fresh_.push_back({read_end_, key});
    ++read_end_;
  }
  read_end_ = skip_known(read_end_);
  return true;
}

void delivery_window::pass(log_offset first, log_offset end) {
  if (read_end_ < first || read_end_ >= end)
    return;
  read_end_ = skip_known(end);
  forget_passed_ranges();
  if (fresh_.empty())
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

uint64_t delivery_window::on_trimmed(log_offset earliest, log_offset held) {
  auto before = skipped_;
  for (auto event = tracked_.begin();
       event != tracked_.end() && event->first < earliest;) {
    auto next = std::next(event);
    const auto& x = event->second;
    if (!x.in_flight && x.reply.empty()
        && (x.attempts > 0 || event->first < held)) {
      ++skipped_;
      finish(event);
    }
    event = next;
  }
  for (; !fresh_.empty() && frontier() < std::min(earliest, held); ++skipped_)
    fresh_.pop_front();
  auto jumped_from = read_end_;
  while (read_end_ < earliest) {
    auto hole_end = std::min(next_known(read_end_), earliest);
    skipped_ += hole_end - read_end_;
    read_end_ = skip_known(hole_end);
  }
  if (read_end_ > jumped_from && !fresh_.empty()) {
    // The frontier is still behind: remember that the gap is no hole.
    auto after = done_ahead_.erase(range_reaching(jumped_from),
                                   range_reaching(read_end_));
    done_ahead_.insert(after, {jumped_from, read_end_});
  }
  forget_passed_ranges();
  if (skipped_ != before)
    ++version_;
  return skipped_ - before;
}

void delivery_window::skip(const delivery_step& sent) {
  if (auto event = end_attempt(sent); event != tracked_.end()) {
    ++skipped_;
    finish(event);
  }
}

void delivery_window::drop_untried() {
  drop_fresh();
  if (queued_ == 0)
    return;
  auto here = to_cursor(0);
  std::vector<log_offset> queued;
  for (const auto& [offset, event] : tracked_)
    if (event.is_queued)
      queued.push_back(offset);
  // The last one first, so that none becomes the next of its key.
  for (; !queued.empty(); queued.pop_back())
    finish(tracked_.find(queued.back()));
  done_ahead_.assign(here.done.begin(), here.done.end());
  read_end_ = skip_known(here.low);
  forget_passed_ranges();
}

void delivery_window::drop_fresh() {
  read_end_ = frontier();
  fresh_.clear();
}

log_offset delivery_window::frontier() const {
  return fresh_.empty() ? read_end_ : fresh_.front().offset;
}

log_offset delivery_window::low() const {
  return tracked_.empty() ? frontier()
                          : std::min(frontier(), tracked_.begin()->first);
}

uint64_t delivery_window::pending(log_offset end) const {
  auto unread = end > read_end_ ? end - read_end_ : 0;
  uint64_t known
    = std::distance(tracked_.lower_bound(read_end_), tracked_.end());
  for (auto x = range_reaching(read_end_); x != done_ahead_.end(); ++x)
    known += x->end - std::max(x->first, read_end_);
  return tracked_.size() + fresh_.size() + unread - std::min(unread, known);
}

/// The first range that holds `from`, or lies beyond it.
delivery_window::range_list::const_iterator
delivery_window::range_reaching(log_offset from) const {
  return std::partition_point(
    done_ahead_.begin(), done_ahead_.end(),
    [from](const offset_range& x) { return x.end <= from; });
}

/// The first offset from `from` on that is neither done nor tracked.
log_offset delivery_window::skip_known(log_offset from) const {
  auto event = tracked_.lower_bound(from);
  for (auto before = from;; before = from) {
    if (auto range = range_reaching(from);
        range != done_ahead_.end() && range->first <= from)
      from = range->end;
    while (event != tracked_.end() && event->first <= from) {
      if (event->first == from)
        ++from;
      ++event;
    }
    if (from == before)
      return from;
  }
}

/// The first offset beyond `from` that is done or tracked.
/// @pre `from` itself is not done
log_offset delivery_window::next_known(log_offset from) const {
  log_offset known{std::numeric_limits<uint64_t>::max()};
  if (auto range = range_reaching(from); range != done_ahead_.end())
    known = range->first;
  if (auto event = tracked_.upper_bound(from); event != tracked_.end())
    known = std::min(known, event->first);
  return known;
}

void delivery_window::forget_passed_ranges() {
  while (!done_ahead_.empty() && done_ahead_.front().end <= frontier())
    done_ahead_.pop_front();
}

// -- the cursor ---------------------------------------------------------------

cursor delivery_window::to_cursor(int64_t now_ms) const {
  cursor x;
  x.epoch = epoch_;
  x.low = low();
  x.given_up = given_up_;
  x.skipped = skipped_;
  x.last_given_up = last_given_up_;
  x.gone = gone_;
  auto add_done = [&x](log_offset first, log_offset end) {
    if (first < end)
      x.done.push_back({first, end});
  };
  auto end = frontier();
  auto done_from = x.low;
  for (const auto& [offset, event] : tracked_) {
    if (event.is_abandoned)
      continue;
    if (offset < end) {
      add_done(done_from, offset);
      done_from = offset + 1;
    }
    if (event.attempts == 0 && event.leg == delivery_leg::subscriber)
      continue; // Not tried yet: it is read and tried again.
    if (x.waiting.size() == limits::waiting_events_max + limits::in_flight_max)
      continue; // No cursor with more can be read. Its attempts begin anew.
    waiting_event y;
    y.offset = offset;
    y.leg = event.leg;
    y.attempts = event.attempts;
    y.due_in_ms
      = event.in_flight ? 0 : std::max<int64_t>(event.due_ms - now_ms, 0);
    y.last_status = event.last_status;
    y.is_postponed = event.is_postponed;
    y.key = event.key;
    y.reply = event.reply;
    y.reply_headers = event.reply_headers;
    y.error = event.error;
    x.waiting.push_back(std::move(y));
  }
  add_done(done_from, end);
  for (const auto& range : done_ahead_)
    add_done(std::max(range.first, end), range.end);
  return x;
}

void delivery_window::check_invariants() const {
  EVENTD_ASSERT(in_flight_ <= tracked_.size());
  EVENTD_ASSERT(in_flight_ <= in_flight_max() + excused_);
  EVENTD_ASSERT(queued_ <= waiting());
  EVENTD_ASSERT(waiting() <= limits::waiting_events_max + limits::in_flight_max
                               + (has_keys() ? limits::queued_events_max : 0));
  size_t waiting_somewhere = uncommitted_.size();
  for (const auto& ready : ready_)
    waiting_somewhere += ready.size();
  EVENTD_ASSERT(spec_.ordering != delivery_ordering::unordered
                || waiting_somewhere == waiting());
  size_t replies = 0;
  size_t failed = 0;
  for (const auto& [offset, event] : tracked_) {
    replies += event.reply.records().size();
    failed += event.has_failed() ? 1 : 0;
  }
  EVENTD_ASSERT(failed == retrying_.size());
  EVENTD_ASSERT(replies == replies_held_bytes_);
  EVENTD_ASSERT(version_ >= urgent_version_ && low() <= frontier());
}

// -- which event goes next ----------------------------------------------------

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
      || (throttle_ && open_to_subscriber() >= throttle_->attempts)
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

const tracked_event& delivery_window::at(const delivery_step& sent) const {
  EVENTD_ASSERT(is_current(sent));
  return tracked_.at(sent.offset);
}

bool delivery_window::is_current(const delivery_step& sent) const {
  return sent.generation == generation_;
}

// -- what becomes of an event -------------------------------------------------

event_fate delivery_window::on_outcome(const delivery_step& sent,
                                       const delivery_outcome& outcome,
                                       int64_t now_ms,
                                       uint32_t chance_permille) {
  auto was_probe = probe_ == sent.offset;
  auto event = end_attempt(sent);
  if (event == tracked_.end())
    return event_fate::forgotten;
  unpark(std::exchange(event->second.parked_for, {}), 2);
  if (!outcome.hints.is_of_one_member)
    judge_target(sent, was_probe, outcome, now_ms);
  if (!is_failure(sent.leg, outcome))
    return on_delivered(event, sent.leg, outcome, now_ms);
  return on_failed(event, sent.leg, outcome, now_ms, chance_permille);
}

void delivery_window::put_back(const delivery_step& sent, int64_t due_ms) {
  auto event = end_attempt(sent);
  if (event == tracked_.end())
    return;
  event->second.due_ms = due_ms;
  make_ready(event->first, event->second);
}

delivery_window::tracked_map::iterator
delivery_window::end_attempt(const delivery_step& sent) {
  if (!is_current(sent)) {
    EVENTD_ASSERT(orphans_ > 0);
    --orphans_;
    return tracked_.end();
  }
  auto event = tracked_.find(sent.offset);
  EVENTD_ASSERT(event != tracked_.end() && event->second.in_flight);
  event->second.in_flight = false;
  --in_flight_;
  excused_ -= excused_ > 0 ? 1 : 0;
  --queue_in_flight_[queue_of(event->second)];
  if (probe_ == sent.offset)
    probe_.reset();
  if (!event->second.is_abandoned)
    return event;
  finish(event);
  return tracked_.end();
}

void delivery_window::judge_target(const delivery_step& sent, bool was_probe,
                                   const delivery_outcome& outcome,
                                   int64_t now_ms) {
  // It asks for a rest from all events, not only from this one.
  auto& rest_until_ms = rest_until_ms_[index_of(sent.leg)];
  rest_until_ms
    = std::max(rest_until_ms, now_ms
                                + asked_pause_ms(spec_.delivery, outcome.status,
                                                 outcome.retry_after_ms));
  auto& target = health_[index_of(sent.leg)];
  auto judged = classify(outcome.status);
  if (judged != verdict::retriable || postpones(outcome))
    return target.on_answer(in_flight_max(),
                            judged == verdict::delivered && sent.attempt == 1);
  target.on_failure(now_ms, outcome.hints.is_unreachable);
  if (was_probe && target.probing())
    target.on_failed_probe(now_ms);
  // Nothing is held for one that is away: it is read again when needed.
  if (sent.leg == delivery_leg::subscriber && target.probing()
      && target.is_unreachable())
    drop_fresh();
}

event_fate delivery_window::on_delivered(tracked_map::iterator event,
                                         delivery_leg leg,
                                         const delivery_outcome& outcome,
                                         int64_t now_ms) {
  auto& x = event->second;
  // As in Knative, 202 says "accepted", whatever its body holds.
  if (leg == delivery_leg::subscriber && !spec_.reply_uri.empty()
      && outcome.status != 202 && !outcome.reply.empty()) {
    if (x.leg != delivery_leg::reply) {
      x.attempts = 0;
      retrying_.erase(event->first);
    }
    x.leg = delivery_leg::reply;
    x.is_postponed = false;
    x.due_ms = now_ms;
    hold_reply(x, outcome);
    make_ready(event->first, x);
    return event_fate::goes_on;
  }
  auto fate = leg == delivery_leg::dead_letter ? event_fate::dead_lettered
                                               : event_fate::delivered;
  ++(fate == event_fate::delivered ? totals_.delivered : totals_.dead_lettered);
  finish(event);
  return fate;
}

event_fate delivery_window::on_failed(tracked_map::iterator event,
                                      delivery_leg leg,
                                      const delivery_outcome& outcome,
                                      int64_t now_ms,
                                      uint32_t chance_permille) {
  auto& x = event->second;
  ++totals_.attempts_failed;
  if (x.attempts < std::numeric_limits<uint32_t>::max())
    ++x.attempts;
  retrying_.insert(event->first);
  x.last_status = outcome.status;
  if (leg == delivery_leg::subscriber && asks_to_stop(outcome.status))
    gone_ = true;
  if (leg == delivery_leg::reply && spec_.reply_uri.empty()) {
    ++totals_.delivered; // `reply` was taken away: replies are dropped.
    finish(event);
    return event_fate::delivered;
  }
  auto has_sink = !spec_.dead_letter_uri.empty();
  // Asked again, the subscriber would do its work twice for the same reply.
  auto move = has_bad_reply(leg, outcome)
                ? last_resort(has_sink)
                : after_failure(spec_.delivery, has_sink,
                                {leg, x.attempts, outcome.status,
                                 outcome.retry_after_ms, chance_permille});
  auto sink_is_closed
    = leg == delivery_leg::dead_letter && (!has_sink || ends_loop(outcome));
  if (move.what != next_move::kind::retry || sink_is_closed)
    return end_leg(event, leg, outcome, now_ms);
  x.due_ms = now_ms + move.delay_ms;
  x.is_postponed = leg == delivery_leg::subscriber && postpones(outcome);
  totals_.attempts_failed -= x.is_postponed ? 1 : 0;
  if (!is_endless(leg)) {
    must_commit(event->first, x);
    return event_fate::goes_on;
  }
  // A crash may forget this attempt: its number decides nothing.
  if (retried_.second != version_)
    retried_.first = version_;
  retried_.second = ++version_;
  make_ready(event->first, x);
  return event_fate::goes_on;
}

/// The event gets no more attempts on this leg.
event_fate delivery_window::end_leg(tracked_map::iterator event,
                                    delivery_leg leg,
                                    const delivery_outcome& outcome,
                                    int64_t now_ms) {
  if (leg == delivery_leg::dead_letter || spec_.dead_letter_uri.empty()) {
    record_given_up(event->first, outcome, url_of(leg));
    finish(event);
    urgent_version_ = version_;
    return event_fate::given_up;
  }
  auto& x = event->second;
  release_reply(x);
  x.leg = delivery_leg::dead_letter;
  x.is_postponed = false;
  retrying_.insert(event->first);
  x.attempts = 0;
  x.error = make_error_extensions(url_of(leg), outcome);
  x.due_ms = now_ms;
  must_commit(event->first, x);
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

void delivery_window::hold_reply(tracked_event& event,
                                 const delivery_outcome& outcome) {
  event.reply = outcome.reply;
  event.reply_headers = outcome.headers;
  replies_held_bytes_ += event.reply.records().size();
}

void delivery_window::release_reply(tracked_event& event) {
  replies_held_bytes_ -= event.reply.records().size();
  event.reply = {};
  event.reply_headers.clear();
}

void delivery_window::track(log_offset offset, tracked_event event) {
  if (spec_.ordering != delivery_ordering::unordered)
    queues_[event.key].insert(offset);
  replies_held_bytes_ += event.reply.records().size();
  if (event.has_failed())
    retrying_.insert(offset);
  auto [added, is_new] = tracked_.emplace(offset, std::move(event));
  EVENTD_ASSERT(is_new);
  make_ready(offset, added->second);
}

void delivery_window::finish(tracked_map::iterator event) {
  auto offset = event->first;
  auto& x = event->second;
  EVENTD_ASSERT(!x.in_flight);
  ready_[queue_of(x)].erase({x.due_ms, offset});
  uncommitted_.erase(x.version);
  release_reply(x);
  forget_parked(offset, x);
  auto key = x.key;
  set_queued(x, false);
  if (x.has_failed())
    retrying_.erase(offset);
  tracked_.erase(event);
  // It came from a cursor, and reading has not got so far.
  if (offset >= frontier())
    done_ahead_.insert(range_reaching(offset), {offset, offset + 1});
  ++version_;
  auto queue = queues_.find(key);
  if (queue == queues_.end())
    return;
  queue->second.erase(offset);
  if (queue->second.empty()) {
    queues_.erase(queue);
    return;
  }
  auto head = *queue->second.begin();
  make_ready(head, tracked_.at(head));
}

void delivery_window::make_ready(log_offset offset, tracked_event& event) {
  if (event.in_flight || event.version != 0 || is_parked(offset, event))
    return;
  auto queue = queues_.find(event.key);
  if (queue != queues_.end() && *queue->second.begin() != offset)
    return;
  set_queued(event, false);
  ready_[queue_of(event)].emplace(event.due_ms, offset);
}

void delivery_window::must_commit(log_offset offset, tracked_event& event) {
  event.version = ++version_;
  urgent_version_ = version_;
  uncommitted_.emplace(event.version, offset);
}

void delivery_window::on_committed(uint64_t version) {
  while (!uncommitted_.empty() && uncommitted_.begin()->first <= version) {
    auto offset = uncommitted_.begin()->second;
    uncommitted_.erase(uncommitted_.begin());
    auto& event = tracked_.at(offset);
    event.version = 0;
    make_ready(offset, event);
  }
}

delivery_leg delivery_window::wire_leg(const tracked_event& event) {
  if (event.leg == delivery_leg::reply && event.reply.empty())
    return delivery_leg::subscriber;
  return event.leg;
}

size_t delivery_window::queue_of(const tracked_event& event) {
  auto leg = wire_leg(event);
  return leg == delivery_leg::subscriber && event.attempts > 0 ? retry_queue
                                                               : index_of(leg);
}

const std::string& delivery_window::url_of(delivery_leg leg) const {
  if (leg == delivery_leg::reply)
    return spec_.reply_uri;
  return leg == delivery_leg::dead_letter ? spec_.dead_letter_uri
                                          : spec_.subscriber_uri;
}

// -- failed events and traces -------------------------------------------------

const tracked_event* delivery_window::find(log_offset offset) const {
  auto event = tracked_.find(offset);
  return event == tracked_.end() ? nullptr : &event->second;
}

/// The subscriber did its work, and its reply cannot go anywhere.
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
  if (tracked_.contains(offset))
    return false;
  auto range = range_reaching(offset);
  return offset < frontier()
         || (range != done_ahead_.end() && range->first <= offset);
}

log_offset delivery_window::touched() const {
  auto end = frontier();
  if (!done_ahead_.empty())
    end = std::max(end, done_ahead_.back().end);
  if (!tracked_.empty())
    end = std::max(end, tracked_.rbegin()->first + 1);
  return end;
}

void delivery_window::reopen(log_offset offset, uint64_t key, int64_t now_ms) {
  if (spec_.paused || !may_wait() || !is_done(offset))
    return;
  key = has_keys() ? key : 0;
  // It goes before the newer events of its key, but never beside one.
  if (auto queue = queues_.find(key);
      queue != queues_.end() && *queue->second.begin() > offset) {
    auto first = *queue->second.begin();
    const auto& newer = tracked_.at(first);
    if (newer.in_flight)
      return;
    ready_[queue_of(newer)].erase({newer.due_ms, first});
  }
  if (offset >= frontier()) {
    auto range = range_reaching(offset);
    auto whole = *range;
    range = done_ahead_.erase(range);
    if (offset + 1 < whole.end)
      range = done_ahead_.insert(range, {offset + 1, whole.end});
    if (whole.first < offset)
      done_ahead_.insert(range, {whole.first, offset});
  }
  tracked_event event;
  event.key = key;
  event.due_ms = now_ms;
  track(offset, std::move(event));
  forget_passed_ranges();
}

void delivery_window::abandon(log_offset offset) {
  auto event = tracked_.find(offset);
  if (event != tracked_.end() && event->second.in_flight) {
    event->second.is_abandoned = true;
  } else if (event != tracked_.end()) {
    finish(event);
  } else if (!is_done(offset)) { // After a restart it is a hole in the cursor.
    drop_fresh();
    done_ahead_.insert(range_reaching(offset), {offset, offset + 1});
    read_end_ = skip_known(read_end_);
    forget_passed_ranges();
  }
  ++version_;
}

void delivery_window::try_now(log_offset offset) {
  auto& event = tracked_.at(offset);
  if (event.in_flight)
    return;
  ready_[queue_of(event)].erase({event.due_ms, offset});
  event.due_ms = 0;
  make_ready(offset, event);
  hurried_ = offset;
}

event_fate delivery_window::give_up(log_offset offset,
                                    const delivery_outcome& last,
                                    int64_t now_ms) {
  auto event = tracked_.find(offset);
  auto& x = event->second;
  ready_[queue_of(x)].erase({x.due_ms, offset});
  uncommitted_.erase(std::exchange(x.version, 0));
  return end_leg(event, x.leg, last, now_ms);
}

// -- the size of the window, and groups ---------------------------------------

uint32_t delivery_window::in_flight_max() const {
  return spec_.max_in_flight == window_of_members
           ? limits::in_flight_default
           : std::min(spec_.max_in_flight, limits::in_flight_max);
}

uint32_t delivery_window::in_flight_limit() const {
  return spec_.ordering == delivery_ordering::ordered
           ? 1
           : std::min(in_flight_max() + excused_, limits::in_flight_max);
}

bool delivery_window::has_unsent() const {
  return !ready_[first_queue].empty() || !ready_[retry_queue].empty()
         || (!fresh_.empty() && may_read_on());
}

uint32_t delivery_window::open_to_subscriber() const {
  return queue_in_flight_[first_queue] + queue_in_flight_[retry_queue];
}

bool delivery_window::is_throttled() const {
  return throttle_ && open_to_subscriber() >= throttle_->attempts
         && has_unsent() && in_flight() < in_flight_limit() && !spec_.paused
         && !gone_;
}

bool delivery_window::is_full() const {
  return has_unsent() && spec_.ordering != delivery_ordering::ordered
         && !spec_.paused && !gone_ && !probing()
         && in_flight() >= in_flight_limit()
         && in_flight_limit() < limits::in_flight_max;
}

void delivery_window::excuse(uint64_t attempts) {
  excused_ = std::max(
    excused_, static_cast<uint32_t>(std::min<uint64_t>(attempts, in_flight_)));
}

void delivery_window::hold(const delivery_step& sent, int64_t until_ms) {
  put_back(sent, 0);
  auto& rest_until_ms = rest_until_ms_[static_cast<size_t>(sent.leg)];
  rest_until_ms = std::max(rest_until_ms, until_ms);
}

bool delivery_window::suspect(const delivery_step& sent, bool is_sure) {
  auto is_guarded = spec_.delivery.retry && !spec_.dead_letter_uri.empty();
  if (!is_current(sent) || sent.leg == delivery_leg::dead_letter
      || (!is_sure && !is_guarded))
    return false;
  auto& event = tracked_.at(sent.offset);
  return (std::exchange(event.was_lost, true) || is_guarded)
         && std::exchange(event.is_suspect, true);
}

bool delivery_window::spare(const delivery_step& sent, int64_t now_ms) {
  auto move = after_failure(spec_.delivery, !spec_.dead_letter_uri.empty(),
                            {sent.leg, sent.attempt, 0, {}, 0});
  if (!is_current(sent) || move.what == next_move::kind::retry
      || at(sent).spared == spared_attempts_max)
    return false;
  ++tracked_.at(sent.offset).spared;
  put_back(sent, now_ms);
  return true;
}

// -- busy members -------------------------------------------------------------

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
  auto event = end_attempt(sent);
  if (event == tracked_.end())
    return;
  auto before = std::exchange(event->second.parked_for, member);
  parked_[member].insert(sent.offset);
  set_queued(event->second, true);
  // The members have changed, so the events parked with it may have moved, too.
  if (before != member)
    unpark(before, 2);
}

/// Events that are read far ahead drop out of the buffer, and have to be read
/// again. So the window looks that far only to get past a slow member.
void delivery_window::look_ahead(int64_t now_ms, int64_t& wake_ms) {
  if (queued_ < limits::queued_events_usual_max) {
    looks_far_ = false;
  } else if (!looks_far_) {
    const auto& oldest = tracked_.begin()->second;
    auto slow_ms = oldest.due_ms + slow_member_ms;
    looks_far_ = oldest.attempts > 0 || now_ms >= slow_ms;
    if (!looks_far_)
      wake_ms = std::min(wake_ms, slow_ms);
  }
}

void delivery_window::set_queued(tracked_event& event, bool is_queued) {
  if (std::exchange(event.is_queued, is_queued) != is_queued)
    queued_ = is_queued ? queued_ + 1 : queued_ - 1;
}

bool delivery_window::is_parked(log_offset offset,
                                const tracked_event& event) const {
  auto own = event.parked_for ? parked_.find(*event.parked_for) : parked_.end();
  return own != parked_.end() && own->second.contains(offset);
}

void delivery_window::unpark(std::optional<uint64_t> member, size_t events) {
  for (; member && events > 0 && may_wait(); --events) {
    auto own = parked_.find(*member);
    if (own == parked_.end())
      return;
    auto offset = *own->second.begin();
    auto& event = tracked_.at(offset);
    forget_parked(offset, event);
    make_ready(offset, event);
  }
}

void delivery_window::sample_parked(int64_t now_ms, int64_t& wake_ms) {
  if (parked_.empty())
    return;
  if (now_ms >= sample_ms_) {
    sample_ms_ = now_ms + sample_interval_ms;
    for (auto own = parked_.begin(); own != parked_.end();)
      unpark((own++)->first, 1);
  }
  wake_ms = std::min(wake_ms, sample_ms_);
}

void delivery_window::forget_parked(log_offset offset,
                                    const tracked_event& event) {
  if (!event.parked_for || !is_parked(offset, event))
    return;
  auto own = parked_.find(*event.parked_for);
  own->second.erase(offset);
  if (own->second.empty())
    parked_.erase(own);
}

} // namespace eventd::actors
