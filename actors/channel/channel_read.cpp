// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/channel.hpp"

#include <algorithm>
#include <chrono>

#include "storage/model/limits.hpp"

namespace eventd::actors {

template <class T, class F>
caf::result<T> channel_state::when_begun(F answer) {
  auto promise = self_->make_response_promise<T>();
  if (begun_)
    answer(promise);
  else if (early_.size() >= limits::channel_waiters_max)
    promise.deliver(to_caf(
      failure{ec::overloaded, "too many readers are waiting for the channel"}));
  else
    early_.push_back(
      {[answer, promise]() mutable { answer(promise); },
       [promise](const caf::error& why) mutable { promise.deliver(why); }});
  return promise;
}

caf::result<channel_status> channel_state::status() {
  return when_begun<channel_status>([this](auto promise) {
    when_sure(promise,
              [this, promise]() mutable { promise.deliver(standing()); });
  });
}

// -- events -------------------------------------------------------------------

caf::result<read_result> channel_state::read(const read_request& x) {
  return when_begun<read_result>([this, x](auto promise) {
    when_sure(promise, [this, x, promise] { answer_read(x, promise); });
  });
}

/// Where this node lost the lead and has it again, others may have stored more
/// than is known here.
bool channel_state::is_of_this_term() const {
  return !wiring_.map
         || (term_.value != 0 && wiring_.map->lead_term(info_.shard) == term_);
}

/// A leader that was cut off does not know it yet, and what it would answer
/// could lack what another one has acknowledged. What is only in memory was
/// never acknowledged elsewhere.
bool channel_state::surely_leads() const {
  if (memory_ || !wiring_.map)
    return is_of_this_term();
  auto now = self_->clock().now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::microseconds>(now).count()
         < wiring_.map->lease_end_us(info_.shard, term_);
}

/// Answers now where this node surely leads, else once it is known.
template <class T, class F>
void channel_state::when_sure(caf::typed_response_promise<T> promise,
                              F answer) {
  if (surely_leads())
    return answer();
  if (unsure_reads_ >= limits::channel_waiters_max) {
    promise.deliver(to_caf(
      failure{ec::overloaded, "too many readers are waiting for the channel"}));
    return;
  }
  ++unsure_reads_;
  self_->request(wiring_.shard, caf::infinite, atom::confirm_v)
    .then(
      [this, answer, promise](raft_index) mutable {
        --unsure_reads_;
        if (is_of_this_term())
          return answer();
        auto why = to_caf(failure{
          ec::not_leader, "another node has led the shard in the meantime"});
        promise.deliver(why);
        // Where this node does not lead any more, the channel is let go anyway.
        if (wiring_.map->lead_term(info_.shard).value != 0)
          end(why);
      },
      [this, promise](const caf::error& why) mutable {
        --unsure_reads_;
        promise.deliver(why);
      });
}

void channel_state::answer_read(
  read_request x, caf::typed_response_promise<read_result> promise) {
  // First of all, so that unwanted events may have left retention.
  auto is_indexed = x.wanted && index_.keep(*x.wanted, clock_ms(self_));
  if (is_indexed) {
    x.from = index_.first(*x.wanted, x.from);
    x.events_max = index_.span(*x.wanted, x.from, x.events_max);
  }
  if (x.from < start_) {
    promise.deliver(to_caf(failure{
      ec::offset_trimmed, "retention has removed this offset", start_.value}));
    return;
  }
  if (x.from > end_) {
    promise.deliver(to_caf(
      failure{ec::offset_out_of_range,
              "the offset is beyond the end of the channel", end_.value}));
    return;
  }
  // The tail may be ahead of what we were told is committed.
  read_request what;
  what.from = x.from;
  what.events_max = static_cast<uint32_t>(std::min<uint64_t>(
    std::clamp<uint32_t>(x.events_max, 1, limits::read_events_max),
    end_ - x.from));
  what.bytes_max = std::clamp<uint64_t>(x.bytes_max, 1, limits::read_bytes_max);
  read_result y;
  y.next = x.from;
  y.earliest = start_;
  y.end = end_;
  y.epoch = info_.epoch;
  if (x.from == end_) {
    promise.deliver(std::move(y));
    return;
  }
  y.batches = read_memory(what);
  if (y.batches.empty())
    return read_disk(what, promise);
  y.next = y.batches.back().end_offset();
  if (is_indexed)
    y.next = index_.first(*x.wanted, y.next);
  promise.deliver(std::move(y));
}

/// Empty: the first event is not in memory.
std::vector<event_batch>
channel_state::read_memory(const read_request& what) const {
  std::vector<event_batch> found;
  if (memory_)
    memory_->read(what.from, what.events_max, what.bytes_max, found);
  else
    wiring_.tail->read(info_.id, what.from, what.events_max, what.bytes_max,
                       found);
  return found;
}

void channel_state::read_disk(
  const read_request& what, caf::typed_response_promise<read_result> promise) {
  self_
    ->request(wiring_.reader, caf::infinite, atom::read_v,
              stored_read_request{info_, what, end_})
    .then(
      [this, promise](read_result& y) mutable {
        y.earliest = start_;
        y.end = end_;
        if (corrupt_offset_ && !y.batches.empty()
            && *corrupt_offset_ >= y.batches.front().first_offset.value
            && *corrupt_offset_ < y.next.value) {
          // Another node had it whole.
          corrupt_offset_.reset();
          report(true);
        }
        promise.deliver(std::move(y));
      },
      [this, promise](const caf::error& why) mutable {
        if (auto x = from_caf(why); x == ec::corrupt_record) {
          corrupt_offset_ = x.offset;
          report(true);
        }
        promise.deliver(why);
      });
}

caf::result<log_offset> channel_state::locate(log_time when) {
  return when_begun<log_offset>([this, when](auto promise) {
    when_sure(promise, [this, when, promise] { answer_locate(when, promise); });
  });
}

// -- waiting ------------------------------------------------------------------

caf::result<log_offset> channel_state::await(const await_request& x) {
  return when_begun<log_offset>(
    [this, x](auto promise) { answer_await(x, promise); });
}

void channel_state::answer_await(
  const await_request& x, caf::typed_response_promise<log_offset> promise) {
  auto is_indexed = x.wanted && index_.keep(*x.wanted, clock_ms(self_));
  auto next = is_indexed ? index_.first(*x.wanted, x.seen) : x.seen;
  if (end_ > next || x.wait_ms <= 0 || x.needed.value_or(start_) < start_) {
    promise.deliver(end_);
    return;
  }
  if (waiters_.size() + sleepers_.size() >= limits::channel_waiters_max) {
    promise.deliver(
      to_caf(failure{ec::overloaded, "too many readers are waiting"}));
    return;
  }
  auto wait = std::min(x.wait_ms, limits::wait_ms_max);
  waiter made{x.seen, clock_ms(self_) + wait, promise, x.wanted, x.needed};
  if (is_indexed) {
    for (auto key : x.wanted->keys)
      sleepers_by_key_.emplace(key, next_sleeper_);
    sleepers_.emplace(next_sleeper_++, std::move(made));
    return;
  }
  waiters_.push_back(std::move(made));
  tick_in(wait);
}

/// Must follow each change of `end_`. Wakes those who want one of the events.
void channel_state::index_new_events() {
  std::vector<uint64_t> hits;
  while (!index_.empty() && index_.end() < end_) {
    auto batches
      = read_memory({index_.end(), static_cast<uint32_t>(end_ - index_.end()),
                     limits::read_bytes_max});
    if (batches.empty())
      break;
    for (const auto& batch : batches)
      index_.add(batch, hits);
  }
  if (index_.end() != end_) {
    // The events have left memory already, so everybody has to look at them.
    index_.reset(end_);
    while (!sleepers_.empty())
      wake_sleeper(sleepers_.begin()->first);
  }
  for (auto key : hits)
    for (auto i = sleepers_by_key_.lower_bound({key, 0});
         i != sleepers_by_key_.end() && i->first == key;
         i = sleepers_by_key_.lower_bound({key, 0}))
      wake_sleeper(i->second);
}

void channel_state::wake_sleeper(uint64_t id) {
  auto x = sleepers_.extract(id);
  for (auto key : x.mapped().wanted->keys)
    sleepers_by_key_.erase({key, id});
  x.mapped().promise.deliver(end_);
}

/// Lets cursors follow the end although nothing matches: after a restart there
/// is no index, and each subscription reads all events beyond its cursor.
void channel_state::wake_late_sleepers(int64_t now_ms) {
  constexpr uint64_t far_behind_events = 1'024;
  // Of the others, so that one event a second does not move thousands of
  // cursors.
  constexpr size_t wakes_max = 64;
  std::vector<uint64_t> late;
  for (const auto& [id, x] : sleepers_)
    if (x.deadline_ms <= now_ms || x.seen < start_
        || x.seen + far_behind_events < end_
        || (x.seen < end_ && late.size() < wakes_max))
      late.push_back(id);
  for (auto id : late)
    wake_sleeper(id);
  // Whoever still sleeps has asked since then.
  index_.expire(now_ms - 2 * limits::wait_ms_max);
}

/// Lets subscriptions count what they have lost, as soon as it is gone.
void channel_state::wake_for_retention() {
  auto has_lost
    = [this](const waiter& x) { return x.needed.value_or(start_) < start_; };
  remove_where(waiters_, [&](waiter& x) {
    if (has_lost(x))
      x.promise.deliver(end_);
    return has_lost(x);
  });
  for (auto next = sleepers_.begin(); next != sleepers_.end();)
    if (auto x = next++; has_lost(x->second))
      wake_sleeper(x->first);
}

void channel_state::wake_waiters() {
  index_new_events();
  remove_where(waiters_, [this](waiter& x) {
    if (x.seen >= end_)
      return false;
    x.promise.deliver(end_);
    return true;
  });
}

} // namespace eventd::actors
