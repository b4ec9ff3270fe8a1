// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/dedup_window.hpp"

#include <functional>
#include <utility>

#include "actors/channel/lineage.hpp"

namespace eventd::actors {

namespace {

constexpr size_t places_min = 64;

/// When the oldest entry leaves, the place of the one this far behind it is
/// loaded ahead.
constexpr size_t drops_ahead = 8;

constexpr size_t wasted_key_bytes_max = 16;

/// `rest` is what the key has after source and id. Most keys have none, so
/// `prefetch` need not build them. Never 0.
uint32_t tag_of(const event_view& event, std::string_view rest = {}) {
  std::hash<std::string_view> hash_of;
  auto hash = uint64_t{hash_of(event.source())} * 31 + hash_of(event.id());
  if (!rest.empty())
    hash = hash * 31 + hash_of(rest);
  auto tag = static_cast<uint32_t>(hash ^ hash >> 32);
  return tag != 0 ? tag : 1;
}

/// Adds the path of an event that did not come from a publisher. A node of an
/// older version writes only the round, and only in a Broker.
void add_lineage(std::string& key, const event_view& event) {
  auto round = event.find_header(rounds_header);
  auto way = event.find_header(lineage_header);
  if (!round && !way)
    return;
  key.append(1, '\1').append(event.type()).append(1, '\1');
  if (round)
    key.append(round->value);
  if (way)
    key.append(1, '\1').append(way->value.substr(0, way->value.find(' ')));
}

} // namespace

// -- the table ----------------------------------------------------------------

/// No part may hold a control character, so the join is unambiguous. Dead
/// letters and many replies keep the id of their event, so the key also says
/// where an event failed, and which subscriptions it came through.
void write_dedup_key(std::string& key, const event_view& event) {
  key.assign(event.source()).push_back('\0');
  key.append(event.id());
  if (auto failed_at = event.find("knativeerrordest"))
    key.append(1, '\0').append(failed_at->value);
  if (event.find_header(hops_header))
    add_lineage(key, event);
}

void dedup_window::make_key(const event_view& event) {
  write_dedup_key(key_, event);
  auto known = event.source().size() + 1 + event.id().size();
  tag_ = tag_of(event, std::string_view{key_}.substr(known));
}

void dedup_window::prefetch(const event_batch& events) const {
  if (places_.empty() || events.size() < 2)
    return;
  for (size_t i = 0; i < events.size(); ++i)
    __builtin_prefetch(&places_[home_of(tag_of(events[i]))]);
}

const dedup_window::entry& dedup_window::entry_of(const place& x) const {
  return order_[static_cast<uint32_t>(x.number - first_number_)];
}

/// The key's place, or the free one where it would stand.
size_t dedup_window::search(uint32_t tag, std::string_view key) const {
  auto i = home_of(tag);
  while (places_[i].tag != 0
         && (places_[i].tag != tag || entry_of(places_[i]).key != key))
    i = after(i);
  return i;
}

void dedup_window::make_room() {
  if (2 * (order_.size() + 1) <= places_.size())
    return;
  auto old = std::exchange(places_, {});
  places_.resize(old.empty() ? places_min : 2 * old.size());
  for (const auto& x : old) {
    if (x.tag == 0)
      continue;
    auto i = home_of(x.tag);
    while (places_[i].tag != 0)
      i = after(i);
    places_[i] = x;
  }
}

/// Frees the place of an entry, where no newer one of its key has it, and moves
/// up what stands behind it and would not be found any more.
void dedup_window::drop(uint32_t number, uint32_t tag) {
  auto free = home_of(tag);
  while (places_[free].tag != 0 && places_[free].number != number)
    free = after(free);
  if (places_[free].tag == 0)
    return;
  auto mask = places_.size() - 1;
  for (auto i = after(free); places_[i].tag != 0; i = after(i)) {
    auto from_home = (i - home_of(places_[i].tag)) & mask;
    if (from_home < ((i - free) & mask))
      continue;
    places_[free] = places_[i];
    free = i;
  }
  places_[free] = {};
}

void dedup_window::drop_oldest() {
  if (order_.size() > drops_ahead)
    __builtin_prefetch(&places_[home_of(order_[drops_ahead].tag)]);
  drop(first_number_++, order_.front().tag);
  dropped_key_.swap(order_.front().key);
  order_.pop_front();
}

/// A full window drops one key for each that it adds, and most keys of a
/// channel have about the same length. Then this allocates nothing.
std::string dedup_window::copy_key() {
  auto room = dropped_key_.capacity();
  if (room < key_.size() || room > key_.size() + wasted_key_bytes_max)
    return key_;
  return std::move(dropped_key_.assign(key_));
}

// -- the window ---------------------------------------------------------------

std::optional<log_offset> dedup_window::find_key(log_time now) const {
  if (order_.empty())
    return {};
  const auto& found = places_[search(tag_, key_)];
  if (found.tag == 0)
    return {};
  const auto& x = entry_of(found);
  if (x.seen.value + static_cast<uint64_t>(window_ms_) <= now.value)
    return {};
  return x.at;
}

void dedup_window::add_key(log_offset at, log_time now) {
  expire(now);
  while (order_.size() >= events_max_)
    drop_oldest();
  make_room();
  auto& free = places_[search(tag_, key_)];
  auto number = static_cast<uint32_t>(first_number_ + order_.size());
  order_.push_back({copy_key(), tag_, at, now});
  free = {tag_, number};
}

std::optional<log_offset> dedup_window::find(const event_view& event,
                                             log_time now) {
  if (!enabled())
    return {};
  make_key(event);
  return find_key(now);
}

void dedup_window::add(const event_view& event, log_offset at, log_time now) {
  if (!enabled())
    return;
  make_key(event);
  add_key(at, now);
}

std::optional<log_offset> dedup_window::find_or_add(const event_view& event,
                                                    log_offset at,
                                                    log_time now) {
  if (!enabled())
    return {};
  make_key(event);
  auto found = find_key(now);
  if (!found)
    add_key(at, now);
  return found;
}

void dedup_window::correct(uint32_t number, log_offset was,
                           std::optional<log_offset> at) {
  uint32_t i = number - first_number_;
  if (i >= order_.size() || order_[i].at != was)
    return;
  if (at)
    order_[i].at = *at;
  else
    drop(number, order_[i].tag);
}

void dedup_window::expire(log_time now) {
  while (!order_.empty()
         && order_.front().seen.value + static_cast<uint64_t>(window_ms_)
              <= now.value)
    drop_oldest();
}

void dedup_window::forget_from(log_offset first) {
  while (!order_.empty() && order_.back().at >= first) {
    auto number = static_cast<uint32_t>(first_number_ + order_.size() - 1);
    drop(number, order_.back().tag);
    order_.pop_back();
  }
}

} // namespace eventd::actors
