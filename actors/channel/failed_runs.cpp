// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/failed_runs.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "storage/model/bytes.hpp"
#include "storage/state/failure_rows.hpp"

namespace eventd::actors {

namespace {

namespace run_pages {

/// A page takes no new event beyond these. Resending may split its runs, so the
/// second limit bounds its size.
constexpr uint64_t runs_max = 1'024;
constexpr uint64_t events_max = 65'536;

constexpr uint64_t dead_letter_flag = 1;
constexpr uint64_t retrying_flag = 2;
constexpr uint64_t time_flag = 4;
constexpr uint64_t key_flag = 8;

bool continues(const failed_run& run, const failed_run& next) {
  auto facts = [](const failed_run& x) {
    return std::tie(x.at_ms, x.key, x.is_dead_letter, x.is_retrying);
  };
  return run.end == next.first && facts(run) == facts(next);
}

failed_run part_of(failed_run run, uint64_t first, uint64_t end) {
  run.first = std::max(run.first, first);
  run.end = std::max(run.first, std::min(run.end, end));
  return run;
}

} // namespace run_pages

} // namespace

std::string encode_failed_runs(const std::vector<failed_run>& runs) {
  using namespace run_pages;
  std::string out{'\1'};
  failed_run before;
  for (const auto& run : runs) {
    auto has_time = run.at_ms != before.at_ms;
    storage::put_varint(out, run.first - before.end);
    storage::put_varint(out, run.size());
    storage::put_varint(out, (run.is_dead_letter ? dead_letter_flag : 0)
                               | (run.is_retrying ? retrying_flag : 0)
                               | (has_time ? time_flag : 0)
                               | (run.key != 0 ? key_flag : 0));
    if (has_time)
      storage::put_varint(
        out, static_cast<uint64_t>(run.at_ms / failed_run::span_ms));
    if (run.key != 0)
      storage::put_varint(out, run.key);
    before = run;
  }
  return out;
}

result<std::vector<failed_run>> decode_failed_runs(std::string_view bytes) {
  using namespace run_pages;
  storage::byte_reader in{bytes};
  auto is_known = in.fixed<uint8_t>() == 1;
  std::vector<failed_run> runs;
  for (failed_run run; is_known && in.ok() && !in.at_end();) {
    run.first = run.end + in.varint();
    run.end = run.first + in.varint();
    auto flags = in.varint();
    run.is_dead_letter = (flags & dead_letter_flag) != 0;
    run.is_retrying = (flags & retrying_flag) != 0;
    if ((flags & time_flag) != 0)
      run.at_ms = static_cast<int64_t>(in.varint() * failed_run::span_ms);
    run.key = (flags & key_flag) != 0 ? in.varint() : 0;
    runs.push_back(run);
  }
  if (!is_known || !in.ok())
    return failure{ec::corrupt_record,
                   "a part of the list of failed events cannot be read"};
  return runs;
}

std::vector<failed_run> failed_runs::page::decode() const {
  auto all = decode_failed_runs(bytes);
  return all ? std::move(*all) : std::vector<failed_run>{};
}

result<void> failed_runs::load(std::string_view bytes) {
  auto runs = decode_failed_runs(bytes);
  auto& added = rows_.pages.emplace_back();
  if (!runs) {
    rows_.touch(pages() - 1);
    return runs.error();
  }
  write(added, *runs);
  return {};
}

bool failed_runs::write(page& to, const std::vector<failed_run>& runs) {
  std::vector<failed_run> joined;
  page next;
  for (const auto& run : runs) {
    if (run.size() == 0)
      continue;
    if (!joined.empty() && run_pages::continues(joined.back(), run))
      joined.back().end = run.end;
    else
      joined.push_back(run);
    next.first = joined.front().first;
    next.end = run.end;
    next.events += run.size();
    next.retrying += run.is_retrying ? run.size() : 0;
  }
  next.runs = joined.size();
  next.bytes = encode_failed_runs(joined);
  size_ += next.events - to.events;
  retrying_ += next.retrying - to.retrying;
  auto has_changed = next.bytes != to.bytes;
  to = std::move(next);
  return has_changed;
}

uint64_t failed_runs::first() const {
  auto lowest = UINT64_MAX;
  for (const auto& each : rows_.pages)
    lowest = std::min(lowest, each.first);
  return lowest;
}

std::vector<failed_run> failed_runs::list(uint64_t first, uint64_t end,
                                          size_t limit,
                                          bool only_retrying) const {
  std::vector<failed_run> found;
  for (const auto& each : rows_.pages) {
    if (each.first >= end || each.end <= first || limit == 0
        || (only_retrying && each.retrying == 0))
      continue;
    auto before = found.size();
    for (const auto& run : each.decode()) {
      auto part = run_pages::part_of(run, first, end);
      for (auto at = part.first; at < part.end && found.size() - before < limit
                                 && (run.is_retrying || !only_retrying);
           ++at)
        found.push_back(run_pages::part_of(run, at, at + 1));
    }
    // Pages may overlap, so a later one may have lower offsets.
    std::ranges::inplace_merge(found,
                               found.begin() + static_cast<ptrdiff_t>(before),
                               {}, &failed_run::first);
    if (found.size() >= limit) {
      found.resize(limit);
      end = found.back().first;
    }
  }
  return found;
}

bool failed_runs::put(failed_run event) {
  event.at_ms = std::max<int64_t>(event.at_ms, 0) / failed_run::span_ms
                * failed_run::span_ms;
  auto is_replaced = false;
  edit(event.first, event.end, [&](failed_run, std::vector<failed_run>& out) {
    out.push_back(event);
    is_replaced = true;
  });
  if (is_replaced)
    return true;
  auto has_room = [](const page& x) {
    return x.runs < run_pages::runs_max && x.events < run_pages::events_max;
  };
  if (pages() == storage::failed_runs_rows_max
      && std::ranges::none_of(rows_.pages, has_room))
    return false;
  auto number = rows_.first_with(has_room);
  auto runs = rows_.pages[number].decode();
  runs.insert(
    std::ranges::upper_bound(runs, event.first, {}, &failed_run::first), event);
  write(rows_.pages[number], runs);
  rows_.touch(number);
  return true;
}

void failed_runs::edit(uint64_t first, uint64_t end, const editor& edit) {
  for (size_t i = 0; i < pages(); ++i) {
    auto& each = rows_.pages[i];
    if (each.first >= end || each.end <= first)
      continue;
    std::vector<failed_run> runs;
    for (const auto& run : each.decode()) {
      auto part = run_pages::part_of(run, first, end);
      if (part.size() == 0) {
        runs.push_back(run);
        continue;
      }
      runs.push_back(run_pages::part_of(run, 0, part.first));
      edit(part, runs);
      runs.push_back(run_pages::part_of(run, part.end, UINT64_MAX));
    }
    if (write(each, runs))
      rows_.touch(i);
  }
}

} // namespace eventd::actors
