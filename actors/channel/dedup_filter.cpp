// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/dedup_filter.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/assert.hpp"

namespace eventd::actors {

namespace {

constexpr unsigned filter_table_bits = 12;
constexpr unsigned filter_tag_bits = 28;
constexpr unsigned filter_page_bits = 20;
constexpr uint64_t filter_page_mask = (uint64_t{1} << filter_page_bits) - 1;
static_assert(dedup_filter::offsets_max / storage::run_page_rows
              < filter_page_mask);

/// Extra slots after the last home slot, for values that collisions push out.
constexpr size_t spare_slots = 4;

size_t table_of(uint64_t hash) {
  return hash & ((1U << filter_table_bits) - 1);
}

/// A tag is never 0, so that a used slot never looks empty.
uint64_t tag_of(uint64_t hash) {
  return std::max<uint64_t>(1, hash >> filter_table_bits
                                 & ((1U << filter_tag_bits) - 1));
}

size_t home_slot(uint64_t tag, uint32_t homes) {
  return tag * homes >> filter_tag_bits;
}

/// Returns a size at which this many events fill the table to 70 %.
uint32_t homes_for(size_t events) {
  return static_cast<uint32_t>(events * 10 / 7 + 4);
}

uint64_t unpack_slot(const std::array<uint16_t, 3>& slot) {
  return slot[0] | uint64_t{slot[1]} << 16U | uint64_t{slot[2]} << 32U;
}

std::array<uint16_t, 3> pack_slot(uint64_t value) {
  return {static_cast<uint16_t>(value), static_cast<uint16_t>(value >> 16U),
          static_cast<uint16_t>(value >> 32U)};
}

/// Makes sure that an empty slot follows `used`, without doubling the vector.
void keep_last_empty(std::vector<std::array<uint16_t, 3>>& slots, size_t used) {
  if (used + 1 < slots.size())
    return;
  slots.reserve(slots.size() + 2 * spare_slots);
  slots.resize(slots.capacity());
}

} // namespace

dedup_filter::dedup_filter(size_t events)
  : tables_(size_t{1} << filter_table_bits),
    bytes_(tables_.size() * sizeof(table)) {
  // A table has space for a quarter more events. Few tables will need it.
  for (auto& each : tables_) {
    each.homes = homes_for(events / tables_.size() / 10 * 9);
    each.slots.resize(each.homes + spare_slots);
    bytes_ += each.slots.size() * sizeof(slot);
  }
}

std::optional<uint64_t> dedup_filter::page_in(uint64_t value) const {
  auto distance = (value - first_page_) & filter_page_mask;
  return distance < pages_ ? std::optional{first_page_ + distance}
                           : std::nullopt;
}

void dedup_filter::sort(table& own) {
  if (std::exchange(own.is_sorted, true))
    return;
  std::vector<slot> appended(own.slots.begin(), own.slots.begin() + own.used);
  std::fill_n(own.slots.begin(), own.used, slot{});
  for (const auto& each : appended)
    insert_sorted(own, unpack_slot(each));
}

[[gnu::noinline]] void dedup_filter::rebuild(table& old) {
  sort(old);
  size_t live = 0;
  for (size_t i = 0; i < old.slots.size(); ++i) {
    auto value = unpack_slot(old.slots[i]);
    old.slots[live] = old.slots[i];
    live += value != 0 && page_in(value) ? 1 : 0;
  }
  table rebuilt{{}, homes_for(live), static_cast<uint32_t>(live), true};
  rebuilt.slots.resize(rebuilt.homes + spare_slots);
  for (size_t i = 0, next = 0; i < live; ++i, ++next) {
    auto tag = unpack_slot(old.slots[i]) >> filter_page_bits;
    next = std::max(next, home_slot(tag, rebuilt.homes));
    rebuilt.slots[next] = old.slots[i];
    keep_last_empty(rebuilt.slots, next);
  }
  bytes_ += (rebuilt.slots.size() - old.slots.size()) * sizeof(slot);
  old = std::move(rebuilt);
}

void dedup_filter::insert(uint64_t hash, log_offset at) {
  auto& own = tables_[table_of(hash)];
  if (own.used >= own.homes - own.homes / 8)
    rebuild(own);
  auto value = tag_of(hash) << filter_page_bits
               | (at.value / storage::run_page_rows & filter_page_mask);
  if (own.is_sorted)
    insert_sorted(own, value);
  else
    own.slots[own.used] = pack_slot(value);
  ++own.used;
}

void dedup_filter::insert_sorted(table& own, uint64_t value) {
  // The larger of two values moves on, until one finds an empty slot.
  auto i = home_slot(value >> filter_page_bits, own.homes);
  for (uint64_t there = 0; (there = unpack_slot(own.slots[i])) != 0; ++i) {
    own.slots[i] = pack_slot(std::min(there, value));
    value = std::max(there, value);
  }
  own.slots[i] = pack_slot(value);
  bytes_ -= own.slots.size() * sizeof(slot);
  keep_last_empty(own.slots, i);
  bytes_ += own.slots.size() * sizeof(slot);
}

[[gnu::flatten]] void dedup_filter::add(std::span<const entry> events,
                                        log_time newest) {
  constexpr size_t prefetched = 16;
  EVENTD_ASSERT(!events.empty());
  // The second fingerprints of timers follow those of their whole batch, so
  // offsets may step back a little.
  auto [low, high] = std::ranges::minmax(events, {}, &entry::at);
  groups_.push_back(
    {{low.at, std::max(high.at + 1, empty() ? log_offset{} : end())},
     newest,
     events.size()});
  size_ += events.size();
  first_page_ = oldest().offsets.first.value / storage::run_page_rows;
  pages_ = (end().value - 1) / storage::run_page_rows + 1 - first_page_;
  for (size_t i = 0; i < events.size(); ++i) {
    if (i + prefetched < events.size())
      prefetch(events[i + prefetched].hash);
    insert(events[i].hash, events[i].at);
  }
}

void dedup_filter::prefetch(uint64_t hash) const {
  const auto& own = tables_[table_of(hash)];
  if (!own.is_sorted)
    return __builtin_prefetch(&own.slots[own.used]);
  auto home = home_slot(tag_of(hash), own.homes);
  __builtin_prefetch(&own.slots[home]);
  __builtin_prefetch(&own.slots[std::min(home + 10, own.slots.size() - 1)]);
}

void dedup_filter::find(uint64_t hash,
                        std::vector<storage::offset_range>& pages) {
  auto& own = tables_[table_of(hash)];
  sort(own);
  auto tag = tag_of(hash);
  for (auto i = home_slot(tag, own.homes);; ++i) {
    auto value = unpack_slot(own.slots[i]);
    if (value == 0 || value >> filter_page_bits > tag)
      return;
    if (auto page = page_in(value); value >> filter_page_bits == tag && page) {
      log_offset first{*page * storage::run_page_rows};
      pages.push_back({std::max(first, oldest().offsets.first),
                       std::min(first + storage::run_page_rows, end())});
    }
  }
}

void dedup_filter::drop_oldest() {
  size_ -= oldest().size;
  groups_.pop_front();
  auto end_page = first_page_ + pages_;
  first_page_ = empty() ? end_page
                        : oldest().offsets.first.value / storage::run_page_rows;
  pages_ = end_page - first_page_;
}

std::optional<log_time> dedup_filter::time_at(log_offset at) const {
  auto found = std::ranges::partition_point(
    groups_, [at](const group& each) { return each.offsets.end <= at; });
  return found == groups_.end() ? std::nullopt : std::optional{found->newest};
}

void dedup_filter::compact() {
  constexpr size_t slots_max = size_t{1} << 20;
  auto empty_bytes
    = tables_.size() * (sizeof(table) + 4 * spare_slots * sizeof(slot));
  for (size_t slots = 0, tables = 0;
       slots < slots_max && tables < tables_.size()
       && bytes_ > size_ * event_bytes_max + empty_bytes;
       ++tables) {
    auto& next = tables_[next_compacted_++ % tables_.size()];
    slots += next.slots.size();
    rebuild(next);
  }
}

} // namespace eventd::actors
