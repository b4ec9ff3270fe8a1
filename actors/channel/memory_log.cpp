// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/memory_log.hpp"

#include <algorithm>

namespace eventd::actors {

void memory_log::append(event_batch batch, log_time logged_at) {
  batch.first_offset = end_;
  end_ = batch.end_offset();
  bytes_ += batch.records().size();
  items_.push_back({std::move(batch), logged_at});
}

void memory_log::trim(const limits& keep, log_time now) {
  auto goes = [&](const item& x) {
    if (x.batch.end_offset() > keep.keep_from)
      return false;
    if (keep.age_ms != 0 && x.logged_at.value + keep.age_ms <= now.value)
      return true;
    return items_.size() > 1
           && (bytes() > keep.bytes_max
               || (keep.events_max != 0
                   && end_ - x.batch.end_offset() >= keep.events_max));
  };
  while (!items_.empty() && goes(items_.front())) {
    bytes_ -= items_.front().batch.records().size();
    blank_bytes_ -= items_.front().blank_bytes;
    start_ = items_.front().batch.end_offset();
    removed_until_ = items_.front().batch.stored_at;
    items_.pop_front();
  }
}

std::pair<log_offset, uint64_t>
memory_log::expired(uint64_t age_ms, log_offset keep_from, log_time now) const {
  std::pair<log_offset, uint64_t> found{start_, 0};
  for (const auto& [batch, logged_at, blank_bytes] : items_) {
    if (batch.end_offset() > keep_from || logged_at.value + age_ms > now.value)
      break;
    found.first = batch.end_offset();
    found.second += batch.records().size() - blank_bytes;
  }
  return found;
}

void memory_log::erase(std::span<const storage::offset_range> ranges) {
  for (auto own = items_.begin(); !ranges.empty(); ++own) {
    own = std::partition_point(own, items_.end(), [&](const item& x) {
      return x.batch.end_offset() <= ranges.front().first;
    });
    if (own == items_.end())
      return;
    blank(*own, ranges);
    while (!ranges.empty() && ranges.front().end <= own->batch.end_offset())
      ranges = ranges.subspan(1);
  }
}

void memory_log::blank(item& own,
                       std::span<const storage::offset_range> ranges) {
  // The shortest record that a batch accepts: its length, and eight zeros.
  constexpr std::string_view blank_record{"\x08\0\0\0\0\0\0\0\0\0\0\0", 12};
  const auto& old = own.batch;
  auto records = std::make_shared<std::string>();
  uint64_t blanks = 0;
  for (size_t i = 0; i < old.size(); ++i) {
    auto at = old.first_offset + i;
    while (!ranges.empty() && ranges.front().end <= at)
      ranges = ranges.subspan(1);
    auto is_blank
      = old.is_blank(i) || (!ranges.empty() && ranges.front().first <= at);
    blanks += is_blank ? blank_record.size() : 0;
    records->append(is_blank ? blank_record : old.slice(i, i + 1).records());
  }
  records->shrink_to_fit();
  bytes_ -= old.records().size() - records->size();
  blank_bytes_ += blanks - own.blank_bytes;
  auto batch = event_batch::reopen(std::move(records), /*position=*/0,
                                   static_cast<uint32_t>(old.size()))
                 .value();
  batch.first_offset = old.first_offset;
  batch.stored_at = old.stored_at;
  batch.logged_at = old.logged_at;
  own = {std::move(batch), own.logged_at, blanks};
}

void memory_log::read(log_offset from, uint32_t events_max, uint64_t bytes_max,
                      std::vector<event_batch>& out) const {
  auto at = std::upper_bound(
    items_.begin(), items_.end(), from,
    [](log_offset x, const item& y) { return x < y.batch.first_offset; });
  if (at == items_.begin())
    return;
  uint64_t bytes = 0;
  for (--at; at != items_.end() && events_max > 0; ++at) {
    const auto& batch = at->batch;
    if (from >= batch.end_offset())
      continue;
    auto first = from > batch.first_offset ? from - batch.first_offset : 0;
    auto end = std::min<size_t>(batch.size(), first + events_max);
    auto part = batch.slice(first, end);
    if (bytes > 0 && bytes + part.records().size() > bytes_max)
      return;
    bytes += part.records().size();
    events_max -= static_cast<uint32_t>(part.size());
    out.push_back(std::move(part));
  }
}

log_offset memory_log::locate(log_time when, log_offset first,
                              log_offset end) const {
  auto at
    = std::partition_point(items_.begin(), items_.end(), [&](const item& x) {
        return x.batch.first_offset < first
               || (x.batch.first_offset < end && x.batch.stored_at < when);
      });
  return at == items_.end() ? end_ : at->batch.first_offset;
}

} // namespace eventd::actors
