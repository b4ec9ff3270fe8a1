// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/priority_levels.hpp"

#include "actors/extensions/queue/carried_message.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

/// As in RabbitMQ 4.0 to 4.2: this priority is high in a quorum queue, and each
/// third delivery goes to a normal message if that is the older one.
constexpr uint8_t quorum_high_priority = 5;
constexpr uint64_t quorum_round = 3;

} // namespace

uint8_t priority_of(const event_view& event) {
  auto priority = stored_property(event, property::priority);
  return priority.empty() ? 0 : static_cast<uint8_t>(priority[0]);
}

uint8_t priority_levels::level_of(uint8_t priority) const {
  if (is_quorum_)
    return priority >= quorum_high_priority ? 1 : 0;
  return std::min(priority, top_);
}

// -- on disk ------------------------------------------------------------------

std::string priority_levels::encode() const {
  std::string out;
  storage::put_varint(out, sorted_end_);
  put_offsets(out, holes_);
  for (const auto& [number, x] : levels_) {
    if (x.listed.empty() && x.tail.empty())
      continue;
    storage::put_varint(out, number);
    put_offsets(out, x.listed);
    for (auto value : {x.tail.first, x.tail.end, x.tail.count, x.tail.bytes})
      storage::put_varint(out, value);
  }
  return out;
}

bool priority_levels::decode(std::string_view stored,
                             const offset_set& unfinished, uint64_t start,
                             uint64_t end) {
  storage::byte_reader in{stored};
  sorted_end_ = std::max(start, std::min(in.varint(), end));
  holes_ = take_offsets(in, unfinished);
  while (in.ok() && !in.at_end()) {
    auto& own = levels_[static_cast<uint8_t>(in.varint())];
    own.listed = own.ready = take_offsets(in, unfinished);
    span tail{std::max(in.varint(), start), std::min(in.varint(), sorted_end_),
              in.varint(), in.varint()};
    own.tail = tail.empty() ? span{} : tail;
  }
  return in.ok();
}

offset_set priority_levels::restore(std::string_view stored,
                                    const offset_set& unfinished,
                                    uint64_t start, uint64_t end) {
  if (!decode(stored, unfinished, start, end)) {
    // It sorts the messages behind the last gap, and takes the rest as level 0.
    levels_.clear();
    holes_ = {};
    auto last = unfinished.ranges().find(end);
    sorted_end_
      = last == unfinished.ranges().end() ? end : std::max(start, last->first);
    auto rest = unfinished;
    if (sorted_end_ < end)
      rest.remove(sorted_end_, end);
    if (!rest.empty())
      levels_[0] = {rest, rest, {}};
  }
  offset_set all;
  for (const auto& [number, x] : levels_)
    for (auto [range_end, first] : x.listed.ranges())
      all.add(first, range_end);
  return all;
}

// -- unlisted messages --------------------------------------------------------

uint64_t priority_levels::unlisted(uint64_t end) const {
  EVENTD_ASSERT(sorted_end_ <= end);
  auto count = end - sorted_end_;
  for (const auto& [number, x] : levels_)
    count += x.tail.count;
  return count;
}

uint64_t priority_levels::first_unlisted() const {
  auto first = sorted_end_;
  for (const auto& [number, x] : levels_)
    if (!x.tail.empty())
      first = std::min(first, x.tail.first);
  return first;
}

uint64_t priority_levels::tail_bytes() const {
  uint64_t bytes = 0;
  for (const auto& [number, x] : levels_)
    bytes += x.tail.bytes;
  return bytes;
}

bool priority_levels::is_unlisted(uint64_t offset,
                                  std::optional<uint8_t> priority) const {
  auto has_it = [&](const auto& x) {
    return x.second.tail.contains(offset)
           && (!priority || x.first == level_of(*priority));
  };
  return !claims_.contains(offset) && !holes_.contains(offset)
         && (offset >= sorted_end_ || std::ranges::any_of(levels_, has_it));
}

// -- the order ----------------------------------------------------------------

/// @param from by level: the messages below these offsets count as delivered
std::optional<priority_levels::place>
priority_levels::choose(uint64_t turn,
                        const std::map<uint8_t, uint64_t>& from) const {
  std::optional<place> best;
  for (const auto& [number, x] : levels_) {
    auto skip = from.find(number);
    place own{number, x.ready.first(skip == from.end() ? 0 : skip->second)
                        .value_or(UINT64_MAX)};
    if (!x.tail.empty() && x.tail.first < own.offset)
      own = {number, x.tail.first, false};
    if (own.offset < (best ? best->offset : UINT64_MAX))
      best = own;
    if (best && (!is_quorum_ || (turn + 1) % quorum_round != 0))
      break;
  }
  return best;
}

std::vector<priority_levels::place>
priority_levels::upcoming(size_t most) const {
  std::vector<place> all;
  std::map<uint8_t, uint64_t> from;
  while (all.size() < most && (all.empty() || all.back().is_listed)) {
    auto next = choose(turn_ + all.size(), from);
    if (!next)
      break;
    from[next->level] = next->offset + 1;
    all.push_back(*next);
  }
  return all;
}

// -- reading ------------------------------------------------------------------

uint8_t priority_levels::reader_at(uint64_t offset) const {
  auto next = head().value_or(place{});
  if (!next.is_listed && next.offset == offset)
    return next.level;
  for (const auto& [number, x] : levels_)
    if (!x.tail.empty() && x.tail.first == offset)
      return number;
  return next.level;
}

bool priority_levels::is_ready_in(uint8_t number, uint64_t offset) const {
  auto own = levels_.find(number);
  return own != levels_.end() && own->second.ready.contains(offset);
}

bool priority_levels::add_to_tail(level& own, uint64_t offset, uint64_t bytes) {
  if (own.tail.empty()) {
    if (own.listed.ranges().size() * levels_.size() < ranges_max_)
      return false;
    own.tail.first = offset;
  }
  own.tail.end = offset + 1;
  ++own.tail.count;
  own.tail.bytes += bytes;
  return true;
}

bool priority_levels::sort(const event_batch& events, size_t index,
                           std::optional<uint8_t> reader) {
  auto offset = events.first_offset.value + index;
  if (offset > sorted_end_)
    return false;
  auto reading = reader ? levels_.find(*reader) : levels_.end();
  auto* scanned = reading == levels_.end() ? nullptr : &reading->second.tail;
  if (scanned && (scanned->empty() || scanned->first != offset))
    scanned = nullptr;
  auto claimed = claims_.extract(offset);
  if (offset < sorted_end_ && !scanned && !claimed)
    return false;
  auto event = events[index];
  auto& own = levels_[level_of(priority_of(event))];
  auto is_found = offset == sorted_end_;
  if (is_found) {
    ++sorted_end_;
    is_found = claimed || !add_to_tail(own, offset, event.data().size());
  } else if ((claimed || scanned == &own.tail) && own.tail.contains(offset)
             && !holes_.contains(offset)) {
    is_found = true;
    own.tail.count -= std::min<uint64_t>(own.tail.count, 1);
    own.tail.bytes -= std::min<uint64_t>(own.tail.bytes, event.data().size());
  }
  if (scanned && ++scanned->first == scanned->end)
    *scanned = {};
  if (is_found && (!claimed || claimed.mapped()))
    own.listed.add(offset, offset + 1);
  if (is_found)
    (claimed ? holes_ : own.ready).add(offset, offset + 1);
  drop_old_holes();
  return is_found && !claimed;
}

void priority_levels::skip(uint64_t first, uint64_t end) {
  claims_.erase(claims_.lower_bound(first), claims_.lower_bound(end));
  if (first <= sorted_end_ && sorted_end_ < end)
    sorted_end_ = end;
  for (auto& [number, x] : levels_)
    if (!x.tail.empty() && first <= x.tail.first && x.tail.first < end) {
      x.tail.first = end;
      x.tail = x.tail.empty() ? span{} : x.tail;
    }
  drop_old_holes();
}

void priority_levels::drop_old_holes() {
  while (!holes_.empty()) {
    auto [end, first] = *holes_.ranges().begin();
    if (end > first_unlisted())
      return;
    holes_.remove(first, end);
  }
}

// -- single messages ----------------------------------------------------------

std::optional<uint64_t> priority_levels::first_claim() const {
  if (claims_.empty())
    return {};
  return std::min(claims_.begin()->first, sorted_end_);
}

void priority_levels::take(uint64_t offset) {
  for (auto& [number, x] : levels_)
    if (x.ready.contains(offset))
      return x.ready.remove(offset, offset + 1);
}

bool priority_levels::put_back(uint64_t offset) {
  for (auto& [number, x] : levels_)
    if (x.listed.contains(offset)) {
      x.ready.add(offset, offset + 1);
      return true;
    }
  claims_.erase(offset);
  return false;
}

void priority_levels::finish(uint64_t offset) {
  for (auto& [number, x] : levels_)
    if (x.listed.contains(offset))
      return x.listed.remove(offset, offset + 1);
  if (auto claimed = claims_.find(offset); claimed != claims_.end())
    claimed->second = false;
}

void priority_levels::purge(uint64_t end) {
  for (auto& [number, x] : levels_) {
    for (auto [range_end, first] : x.ready.ranges())
      x.listed.remove(first, range_end);
    x.ready = {};
    x.tail = {};
  }
  for (auto [offset, is_open] : std::exchange(claims_, {}))
    if (is_open)
      levels_[0].listed.add(offset, offset + 1);
  holes_ = {};
  sorted_end_ = end;
}

} // namespace eventd::actors
