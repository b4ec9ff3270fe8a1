// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/dedup_window.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "actors/channel/timer_mark.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

dedup_window::dedup_window(int64_t window_ms, size_t events_max,
                           const sip_words& secret)
  : window_ms_(window_ms), events_max_(events_max), secret_(secret) {
  EVENTD_ASSERT(events_max <= events_limit);
}

// -- the queue ----------------------------------------------------------------

dedup_window::stamp dedup_window::stamp_of(uint32_t number) const {
  const auto& x = blocks_[block_of(number)];
  auto i = number % block_entries;
  return x.exact ? (*x.exact)[i]
                 : stamp{x.base.at + i, x.base.seen + (*x.entries)[i].later_ms};
}

void dedup_window::set_exact(uint32_t number, stamp x) {
  auto& exact = blocks_[block_of(number)].exact;
  if (!exact) {
    auto all = std::make_unique<stamps>();
    for (uint32_t i = 0; i < block_entries; ++i)
      (*all)[i] = stamp_of(number - number % block_entries + i);
    exact = std::move(all);
    bytes_ += sizeof(stamps);
  }
  (*exact)[number % block_entries] = x;
}

inline void dedup_window::link(uint32_t number) {
  auto& x = entry_of(number);
  auto next = std::exchange(heads_[bucket_of(x.print)], number);
  x.back = has(next) ? number - next : 0;
}

void dedup_window::add(const fingerprint& print, stamp x) {
  if (size_ == events_max_) {
    evicted_until_ = std::max(evicted_until_, oldest().seen);
    drop_oldest();
  }
  if (size_ == heads_.size())
    resize(std::max(block_entries, 2 * size_));
  auto number = next_number();
  auto i = number % block_entries;
  auto& last = blocks_[block_of(number)];
  if (!last.entries) {
    last.entries = std::make_unique<entry_array>();
    last.base = {log_offset{x.at.value - i}, x.seen};
    bytes_ += sizeof(entry_array);
  }
  auto later_ms = x.seen.value - last.base.seen.value;
  (*last.entries)[i] = {print, 0, static_cast<uint32_t>(later_ms)};
  if (last.exact || later_ms > UINT32_MAX || x.at != last.base.at + i)
    set_exact(number, x);
  link(number);
  ++size_;
}

void dedup_window::resize(size_t buckets) {
  // The entries may begin in the middle of a block, and so need one more.
  auto old
    = std::exchange(blocks_, decltype(blocks_)(2 * buckets / block_entries));
  bytes_ -= old.size() * sizeof(block) + heads_.size() * sizeof(uint32_t);
  bytes_ += blocks_.size() * sizeof(block) + buckets * sizeof(uint32_t);
  for (size_t i = 0, at = first_ / block_entries; i < old.size(); ++i, ++at)
    if (auto& x = old[at % old.size()]; x.entries)
      blocks_[at & (blocks_.size() - 1)] = std::move(x);
  heads_ = std::vector<uint32_t>(buckets, first_ - 1);
  for (auto number = first_; has(number); ++number)
    link(number);
}

void dedup_window::free_block(uint32_t number) {
  auto x = std::exchange(blocks_[block_of(number)], {});
  bytes_ -= sizeof(entry_array) + (x.exact ? sizeof(stamps) : 0);
}

void dedup_window::drop_oldest() {
  if (--size_ == 0 || (first_ + 1) % block_entries == 0)
    free_block(first_);
  ++first_;
}

fingerprint dedup_window::take_oldest() {
  auto print = entry_of(first_).print;
  drop_oldest();
  return print;
}

/// After 2^32 events, an old head may point into another chain. That only costs
/// some comparisons.
std::optional<log_offset> dedup_window::find(const fingerprint& print,
                                             log_time now) const {
  if (size_ == 0)
    return {};
  for (auto number = heads_[bucket_of(print)]; has(number);) {
    const auto& x = entry_of(number);
    if (x.print == print) {
      auto [at, seen] = stamp_of(number);
      if (at == storage::no_offset || is_over(seen, now))
        break;
      return at;
    }
    if (x.back == 0)
      break;
    number -= x.back;
  }
  return {};
}

[[gnu::flatten]] bool
dedup_window::has_any(std::span<const fingerprint> prints) const {
  return std::ranges::any_of(prints, [this](const fingerprint& print) {
    return find(print, log_time{}).has_value();
  });
}

// -- the window ---------------------------------------------------------------

void dedup_window::prepare(const event_batch& events,
                           std::span<fingerprint> prints) const {
  if (!enabled())
    return;
  for (size_t i = 0; i < prints.size(); ++i)
    prints[i] = fingerprint_of(events[i], secret_);
  if (size_ == 0 || prints.size() < 2)
    return;
  for (const auto& print : prints)
    if (auto number = heads_[bucket_of(print)]; has(number))
      __builtin_prefetch(&entry_of(number));
}

std::optional<log_offset> dedup_window::find(const event_view& event,
                                             log_time now) const {
  return enabled() ? find(fingerprint_of(event, secret_), now) : std::nullopt;
}

void dedup_window::add(const event_view& event, log_offset at, log_time now) {
  if (enabled())
    add(fingerprint_of(event, secret_), {at, now});
}

void dedup_window::add_unmarked(const event_view& event, log_offset at,
                                log_time now) {
  if (enabled() && has_timer_mark(event))
    add(plain_fingerprint_of(event, secret_), {at, now});
}

std::optional<log_offset> dedup_window::find_or_add(const event_view& event,
                                                    log_offset at,
                                                    log_time now) {
  return enabled() ? find_or_add(fingerprint_of(event, secret_), at, now)
                   : std::nullopt;
}

std::optional<log_offset> dedup_window::find_or_add(const fingerprint& print,
                                                    log_offset at,
                                                    log_time now) {
  if (!enabled())
    return {};
  auto found = find(print, now);
  if (!found)
    add(print, {at, now});
  return found;
}

void dedup_window::correct(uint32_t number, log_offset was,
                           std::optional<log_offset> at) {
  if (!has(number))
    return;
  if (auto x = stamp_of(number); x.at == was)
    set_exact(number, {at.value_or(storage::no_offset), x.seen});
}

void dedup_window::expire(log_time now) {
  for (; size_ > 0 && is_over(oldest().seen, now); drop_oldest())
    expired_until_ = std::max(expired_until_, oldest().seen);
  auto enough
    = size_ == 0 ? 0 : std::max(block_entries, std::bit_ceil(2 * size_));
  if (enough < heads_.size())
    resize(enough);
}

void dedup_window::forget_from(log_offset first) {
  while (size_ > 0 && stamp_of(next_number() - 1).at >= first) {
    auto number = first_ + --size_;
    const auto& x = entry_of(number);
    heads_[bucket_of(x.print)] = x.back != 0 ? number - x.back : first_ - 1;
    if (size_ == 0 || number % block_entries == 0)
      free_block(number);
  }
}

} // namespace eventd::actors
