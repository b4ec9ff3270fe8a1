// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/engine/page_cache.hpp"

#include <algorithm>
#include <utility>

namespace eventd::actors {

void page_cache::add(log_offset from, engine_page page, int64_t now_ms) {
  size_t bytes = 0;
  for (const auto& batch : page.batches)
    bytes += batch.records().size() + sizeof(batch);
  auto goes_on = std::ranges::any_of(
    pages_, [from](const entry& x) { return x.page.next == from; });
  pages_.push_front({from, std::move(page), bytes, now_ms, goes_on});
  bytes_ += bytes;
  pool_.force(bytes);
  while (pages_.size() > 1
         && (pages_.size() > limits::partition_pages_max
             || bytes_ > limits::partition_pages_bytes_max
             || pool_.left() == 0))
    drop_oldest();
}

bool page_cache::has(log_offset offset) const {
  return std::ranges::any_of(
    pages_, [offset](const entry& x) { return x.has(offset); });
}

std::optional<page_cache::hit> page_cache::read(const read_request& what,
                                                int64_t now_ms) {
  auto x = std::ranges::find_if(
    pages_, [&what](const entry& y) { return y.has(what.from); });
  if (x == pages_.end())
    return {};
  pages_.splice(pages_.begin(), pages_, x);
  x->used_ms = now_ms;
  const auto& all = x->page.batches;
  auto batch
    = std::ranges::upper_bound(all, what.from, {}, &event_batch::end_offset);
  hit made{{}, x->page.next, {}};
  uint64_t events = 0;
  uint64_t bytes = 0;
  for (; batch != all.end(); ++batch) {
    size_t first
      = std::max(what.from, batch->first_offset) - batch->first_offset;
    auto count = std::min<uint64_t>(batch->size() - first,
                                    std::max(what.events_max, 1U) - events);
    auto size_of = [&](size_t n) {
      return batch->slice(first, first + n).records().size();
    };
    // Halving is cheaper than a look at each event.
    while (count > (events == 0 ? 1 : 0)
           && bytes + size_of(count) > what.bytes_max)
      count /= 2;
    events += count;
    bytes += size_of(count);
    auto end = first + count;
    if (end > first)
      made.batches.push_back(batch->slice(first, end));
    if (end < batch->size()) {
      made.next = made.batches.back().end_offset();
      break;
    }
  }
  if (what.events_max > 1
      && (std::exchange(x->is_read_on, true) || made.next == x->page.next))
    made.ahead = x->page.next;
  return made;
}

void page_cache::expire(int64_t now_ms) {
  while (!pages_.empty()
         && pages_.back().used_ms <= now_ms - limits::page_life_ms)
    drop_oldest();
}

void page_cache::drop_oldest() {
  bytes_ -= pages_.back().bytes;
  pool_.give_back(pages_.back().bytes);
  pages_.pop_back();
}

} // namespace eventd::actors
