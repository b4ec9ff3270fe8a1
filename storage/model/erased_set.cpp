// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/erased_set.hpp"

#include <algorithm>
#include <utility>

#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::storage {

/// Calls `visit` with each run's part of a range, until it returns false.
template <class Visit>
void erased_set::each_run(offset_range within, Visit visit) const {
  if (!pages_ || within.first >= within.end)
    return;
  const auto& all = pages_->by_number;
  for (auto entry = all.lower_bound(within.first.value / page_offsets);
       entry != all.end(); ++entry) {
    log_offset base{entry->first * page_offsets};
    const auto& runs = entry->second->runs;
    auto next = std::ranges::partition_point(
      runs, [&](run x) { return base + x.last < within.first; });
    for (; next != runs.end(); ++next)
      if (base + next->first >= within.end
          || !visit(offset_range{std::max(base + next->first, within.first),
                                 std::min(base + next->last + 1, within.end)}))
        return;
  }
}

log_offset erased_set::skip_runs(log_offset at) const {
  each_run({at, log_offset{UINT64_MAX}}, [&at](offset_range erased) {
    auto is_next = erased.first == at;
    at = is_next ? erased.end : at;
    return is_next;
  });
  return at;
}

std::optional<log_offset> erased_set::next(log_offset at) const {
  std::optional<log_offset> found;
  each_run({at, log_offset{UINT64_MAX}}, [&found](offset_range erased) {
    found = erased.first;
    return false;
  });
  return found;
}

uint64_t erased_set::count_runs(offset_range within) const {
  uint64_t count = 0;
  const auto& all = pages_->by_number;
  for (auto entry = all.lower_bound(within.first.value / page_offsets);
       entry != all.end() && entry->first * page_offsets < within.end.value;
       ++entry) {
    log_offset base{entry->first * page_offsets};
    offset_range part{std::max(base, within.first),
                      std::min(base + page_offsets, within.end)};
    if (part.first == base && part.end == base + page_offsets)
      count += entry->second->count;
    else
      each_run(part, [&count](offset_range erased) {
        count += erased.size();
        return true;
      });
  }
  return count;
}

std::vector<offset_range> erased_set::ranges(offset_range within) const {
  std::vector<offset_range> found;
  each_run(within, [&found](offset_range erased) {
    if (!found.empty() && found.back().end == erased.first)
      found.back().end = erased.end;
    else
      found.push_back(erased);
    return true;
  });
  return found;
}

log_offset erased_set::last_kept(offset_range within, uint64_t kept) const {
  auto [low, high] = within;
  while (low < high) {
    offset_range rest{low + (high - low + 1) / 2, within.end};
    if (rest.size() - count(rest) >= kept)
      low = rest.first;
    else
      high = log_offset{rest.first.value - 1};
  }
  return low;
}

/// The batches of a lookup lie far apart, so it looks at each on its own.
void erased_set::remove_from(std::vector<event_batch>& batches) const {
  auto is_whole = [this](const event_batch& batch) {
    return !batch.has_blank()
           && count({batch.first_offset, batch.end_offset()}) == 0;
  };
  if (std::ranges::all_of(batches, is_whole))
    return;
  for (auto& batch : std::exchange(batches, {})) {
    auto holes = ranges({batch.first_offset, batch.end_offset()});
    auto hole = holes.begin();
    size_t first = 0;
    for (size_t i = 0; i < batch.size(); ++i) {
      auto at = batch.first_offset + i;
      if (hole != holes.end() && hole->end <= at)
        ++hole;
      if ((hole == holes.end() || at < hole->first) && !batch.is_blank(i))
        continue;
      if (first < i)
        batches.push_back(batch.slice(first, i));
      first = i + 1;
    }
    if (first == 0)
      batches.push_back(std::move(batch));
    else if (first < batch.size())
      batches.push_back(batch.slice(first, batch.size()));
  }
}

// -- changes ------------------------------------------------------------------

auto erased_set::join(std::vector<run> runs, raft_index version)
  -> std::shared_ptr<const page> {
  std::ranges::sort(runs, {}, &run::first);
  page joined{{}, 0, version};
  for (auto next : runs)
    if (!joined.runs.empty() && next.first <= joined.runs.back().last + 1)
      joined.runs.back().last = std::max(joined.runs.back().last, next.last);
    else
      joined.runs.push_back(next);
  joined.runs.shrink_to_fit();
  for (auto [first, last] : joined.runs)
    joined.count += last - first + 1;
  return std::make_shared<const page>(std::move(joined));
}

void erased_set::assign(page_map pages) {
  all_pages all{std::move(pages)};
  for (const auto& [number, own] : all.by_number) {
    all.runs += own->runs.size();
    all.version = std::max(all.version, own->version);
  }
  pages_ = all.by_number.empty()
             ? nullptr
             : std::make_shared<const all_pages>(std::move(all));
}

std::vector<uint64_t> erased_set::add(std::span<const offset_range> ranges,
                                      raft_index version) {
  std::map<uint64_t, std::vector<run>> added;
  for (auto [first, end] : ranges)
    while (first < end) {
      auto number = first.value / page_offsets;
      auto last = std::min(end.value, (number + 1) * page_offsets) - 1;
      added[number].push_back(
        {static_cast<uint16_t>(first.value), static_cast<uint16_t>(last)});
      first = log_offset{last + 1};
    }
  auto pages = copy_pages();
  std::vector<uint64_t> changed;
  for (auto& [number, runs] : added) {
    auto& own = pages[number];
    if (own)
      runs.insert(runs.end(), own->runs.begin(), own->runs.end());
    own = join(std::move(runs), version);
    changed.push_back(number);
  }
  assign(std::move(pages));
  return changed;
}

std::vector<uint64_t> erased_set::drop_below(log_offset start) {
  auto first_kept = start.value / page_offsets;
  std::vector<uint64_t> dropped;
  if (!pages_ || pages_->by_number.begin()->first >= first_kept)
    return dropped;
  auto pages = copy_pages();
  while (!pages.empty() && pages.begin()->first < first_kept)
    dropped.push_back(pages.extract(pages.begin()).key());
  assign(std::move(pages));
  return dropped;
}

// -- on disk ------------------------------------------------------------------

std::string erased_set::encode_page(uint64_t number) const {
  EVENTD_ASSERT(pages_ && pages_->by_number.contains(number));
  const auto& own = *pages_->by_number.at(number);
  std::string out;
  put_varint(out, own.version.value);
  uint64_t end = 0;
  for (auto [first, last] : own.runs) {
    put_varint(out, first - std::exchange(end, last + 1));
    put_varint(out, last - first);
  }
  return out;
}

bool erased_set::load(const std::map<uint64_t, std::string>& encoded) {
  auto pages = copy_pages();
  auto is_whole = true;
  for (const auto& [number, bytes] : encoded) {
    byte_reader in{bytes};
    raft_index version{in.varint()};
    std::vector<run> runs;
    uint64_t end = 0;
    while (in.ok() && !in.at_end() && end <= page_offsets) {
      auto first = end + std::min(in.varint(), page_offsets);
      end = first + std::min(in.varint(), page_offsets) + 1;
      runs.push_back(
        {static_cast<uint16_t>(first), static_cast<uint16_t>(end - 1)});
    }
    if (in.ok() && !runs.empty() && end <= page_offsets)
      pages[number] = join(std::move(runs), version);
    else
      is_whole = false;
  }
  assign(std::move(pages));
  return is_whole;
}

std::vector<offset_range> ranges_of_offsets(std::span<const uint64_t> offsets) {
  std::vector<offset_range> ranges;
  for (auto offset : offsets)
    if (log_offset at{offset}; !ranges.empty() && ranges.back().end == at)
      ++ranges.back().end;
    else
      ranges.push_back({at, at + 1});
  return ranges;
}

} // namespace eventd::storage
