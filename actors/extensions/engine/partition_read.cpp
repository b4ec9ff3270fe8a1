// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How PARTITION reads. It fetches only what somebody asks for, and follows the
// end of the log only while somebody waits there.

#include <algorithm>
#include <utility>

#include "actors/extensions/engine/partition_log.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

void partition_log::read(reader x) {
  auto from = x.what.from;
  if (!has_bounds_ || (from > end_ && !x.has_looked)) {
    x.has_looked = true;
    return look_for(x.answer, [this, x](const promise&) { read(x); });
  }
  if (from < start_)
    return refuse(
      x.answer,
      {ec::offset_trimmed, "retention has removed this offset", start_.value});
  if (from > end_)
    return refuse(x.answer,
                  {ec::offset_out_of_range,
                   "the offset is beyond the end of the channel", end_.value});
  if (from == end_)
    return answer_read(x, {{}, from, {}});
  x.what.events_max = std::min(x.what.events_max, limits::read_events_max);
  x.what.bytes_max = std::min(x.what.bytes_max, limits::read_bytes_max);
  if (auto found = pages_.read(x.what, steady_ms()))
    return answer_read(x, std::move(*found));
  if (readers_ + blocked_.size() + stalled_.size()
      >= limits::channel_waiters_max)
    return refuse(x.answer, {ec::overloaded, "too many readers are waiting"});
  load(from, is_lone_read(x.what));
  if (auto page = loading_.find(from); page != loading_.end()) {
    page->second.push_back(std::move(x));
    ++readers_;
  } else {
    blocked_.push_back(std::move(x));
  }
}

void partition_log::answer_read(reader& x, page_cache::hit found) {
  x.answer.deliver(read_result{std::move(found.batches), found.next, start_,
                               end_, info_.epoch});
  if (found.ahead && *found.ahead < end_ && !pages_.has(*found.ahead))
    load(*found.ahead);
}

/// A retry reads one event. After an outage its neighbours are retried too, and
/// then a page is cheaper.
bool partition_log::is_lone_read(const read_request& what) {
  constexpr uint64_t neighbour_offsets = 16;
  if (what.events_max > 1)
    return false;
  auto last = std::exchange(last_single_, what.from).value_or(what.from);
  auto distance = std::max(last, what.from) - std::min(last, what.from);
  return distance == 0 || distance > neighbour_offsets;
}

/// Begins to get the page at this offset, unless too many are on their way.
void partition_log::load(log_offset from, bool wants_one) {
  auto is_tail = !is_following_ && tail_ == from;
  if (has_ended || loading_.contains(from)
      || (!is_tail && loading_.size() >= limits::partition_fetches_max))
    return;
  loading_[from];
  auto then = later<engine_page>([this, from, is_tail](result<engine_page> x) {
    loaded(from, is_tail, std::move(x));
  });
  is_following_ = is_following_ || is_tail;
  if (is_tail)
    log_->follow(from, std::move(then));
  else if (wants_one)
    log_->fetch_one(from, std::move(then));
  else
    log_->fetch(from, std::move(then));
}

void partition_log::loaded(log_offset from, bool is_tail,
                           result<engine_page> page) {
  auto all = std::move(loading_.extract(from).mapped());
  readers_ -= all.size();
  if (page && (was_missing_ || short_ms_ || !has_bounds_)) {
    // It may come from another topic, which the next look finds out.
    if (page->next > from && !is_looking_)
      look([](const result<void>&) {});
    page = engine_page{{}, from};
  }
  if (is_tail) {
    is_following_ = false;
    tail_ = page ? std::optional{page->next} : std::nullopt;
  }
  auto has_moved = page && page->next > from;
  auto is_outside = !page && page.error() == ec::offset_out_of_range;
  if (has_moved) {
    count_flawed(*page);
    advance(page->next);
    note_page(*page);
    pages_.add(from, std::move(*page), steady_ms());
  } else if (is_outside && all.empty()) {
    look([](const result<void>&) {});
  }
  for (auto& x : all) {
    if (has_moved)
      read(std::move(x));
    else if (is_outside && !std::exchange(x.has_looked, true))
      look_for(x.answer, [this, x](const promise&) { read(x); });
    else if (page || is_outside) // Otherwise it would ask again at once.
      stalled_.push_back(std::move(x));
    else
      refuse(x.answer, page.error());
  }
  if (has_ended)
    return;
  for (auto& x : std::exchange(blocked_, {}))
    read(std::move(x));
  if (has_moved)
    watch_end(); // After a failure, the next tick does it.
  tick_soon();
}

/// Counts a message only once, however often its page is fetched.
void partition_log::count_flawed(const engine_page& page) {
  // A message below so many counted ones is taken for counted, too.
  constexpr size_t remembered_max = 256;
  uint64_t count = 0;
  for (auto x : page.flawed)
    if (flawed_.insert(x).second
        && (flawed_.size() <= remembered_max
            || flawed_.extract(flawed_.begin()).value() != x))
      ++count;
  if (count > 0 && wiring_.flawed)
    wiring_.flawed(count, page.warning);
}

void partition_log::await(waiter x) {
  if (!has_bounds_)
    return look_for(x.answer, [this, x](const promise&) { await(x); });
  if (end_ > x.seen || x.end_ms <= steady_ms()) {
    x.answer.deliver(end_);
    return;
  }
  if (waiters_.size() >= limits::channel_waiters_max)
    return refuse(x.answer, {ec::overloaded, "too many readers are waiting"});
  waiters_.push_back(std::move(x));
  watch_end();
  tick_soon();
}

/// Other clients of the engine may append, too.
void partition_log::watch_end() {
  if (waiters_.empty() || is_following_ || !has_bounds_)
    return;
  tail_ = end_;
  load(end_);
}

} // namespace eventd::actors
