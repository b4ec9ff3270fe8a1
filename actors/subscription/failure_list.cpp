// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/failure_list.hpp"

#include <algorithm>
#include <iterator>

#include "storage/state/failure_rows.hpp"

namespace eventd::actors {

namespace {

constexpr size_t page_events_max = 64;

static_assert(page_events_max * storage::failure_rows_max >= failed_events_max);

} // namespace

bool failure_list::page::has(uint64_t first, uint64_t end) const {
  return std::ranges::any_of(offsets,
                             [=](uint64_t x) { return x >= first && x < end; });
}

result<void> failure_list::load(std::string_view bytes) {
  auto events = decode_failed_events(bytes);
  auto number = rows_.pages.size();
  rows_.pages.emplace_back();
  write(number, events ? std::move(*events) : std::vector<failed_event>{});
  if (events)
    return {};
  rows_.touch(number);
  return events.error();
}

std::vector<failed_event> failure_list::events_of(size_t number) const {
  auto events = decode_failed_events(rows_.pages[number].bytes);
  return events ? std::move(*events) : std::vector<failed_event>{};
}

void failure_list::write(size_t number, std::vector<failed_event> events) {
  auto& to = rows_.pages[number];
  for (auto offset : to.offsets)
    retrying_.erase(offset);
  size_ = size_ - to.offsets.size() + events.size();
  to.offsets.clear();
  first_.reset();
  for (const auto& event : events) {
    to.offsets.push_back(event.offset);
    end_ = std::max(end_, event.offset + 1);
    if (event.is_retrying)
      retrying_[event.offset] = event.key;
  }
  to.bytes = encode_failed_events(std::move(events));
}

std::vector<failed_event> failure_list::list(uint64_t first, uint64_t end,
                                             size_t limit) const {
  std::vector<uint64_t> offsets;
  for (const auto& x : rows_.pages)
    std::ranges::copy_if(x.offsets, std::back_inserter(offsets),
                         [=](uint64_t y) { return y >= first && y < end; });
  std::ranges::sort(offsets);
  if (offsets.size() > limit)
    end = offsets[limit];
  std::vector<failed_event> found;
  for (size_t i = 0; i < rows_.pages.size(); ++i)
    if (rows_.pages[i].has(first, end))
      for (auto& x : events_of(i))
        if (x.offset >= first && x.offset < end)
          found.push_back(std::move(x));
  std::ranges::sort(found, {}, &failed_event::offset);
  return found;
}

bool failure_list::put(const failed_event& event) {
  if (update(event.offset, event.offset + 1,
             [&event](failed_event& y) { y = event; })
      > 0)
    return true;
  if (size_ >= failed_events_max)
    return false;
  auto number = rows_.first_with(
    [](const page& x) { return x.offsets.size() < page_events_max; });
  auto events = events_of(number);
  events.push_back(event);
  write(number, std::move(events));
  rows_.touch(number);
  return true;
}

size_t failure_list::update(uint64_t first, uint64_t end,
                            const std::function<void(failed_event&)>& edit) {
  size_t count = 0;
  for (size_t i = 0; first < end_ && i < rows_.pages.size(); ++i) {
    if (!rows_.pages[i].has(first, end))
      continue;
    auto events = events_of(i);
    for (auto& event : events) {
      if (event.offset >= first && event.offset < end) {
        edit(event);
        ++count;
      }
    }
    write(i, std::move(events));
    rows_.touch(i);
  }
  return count;
}

std::vector<uint64_t> failure_list::remove(uint64_t first, uint64_t end) {
  if (first >= end_)
    return {};
  return remove_if([=](uint64_t at) { return first <= at && at < end; });
}

std::vector<uint64_t>
failure_list::remove_if(const std::function<bool(uint64_t)>& goes) {
  std::vector<uint64_t> removed;
  for (size_t i = 0; i < rows_.pages.size(); ++i) {
    if (std::ranges::none_of(rows_.pages[i].offsets, std::ref(goes)))
      continue;
    auto events = events_of(i);
    std::erase_if(events, [&](const failed_event& event) {
      if (!goes(event.offset))
        return false;
      removed.push_back(event.offset);
      return true;
    });
    write(i, std::move(events));
    rows_.touch(i);
  }
  std::ranges::sort(removed);
  return removed;
}

uint64_t failure_list::first() const {
  if (first_)
    return *first_;
  auto lowest = UINT64_MAX;
  for (const auto& each : rows_.pages)
    if (!each.offsets.empty())
      lowest = std::min<uint64_t>(lowest, std::ranges::min(each.offsets));
  first_ = lowest;
  return lowest;
}

} // namespace eventd::actors
