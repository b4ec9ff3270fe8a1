// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The half of the window that knows where it stands in the log: reading,
// trimming, and the cursor.

#include "actors/protocol/group_target.hpp"
#include "actors/subscription/delivery_window.hpp"

#include <algorithm>
#include <limits>
#include <string_view>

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
  // Who changes a subscription has a reason to try again now.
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

} // namespace eventd::actors
