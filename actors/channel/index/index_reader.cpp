// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/index/index_reader.hpp"

#include <algorithm>

#include "actors/channel/conflict_search.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// One read searches at most this many rows, so that others wait only briefly
/// for the READER. They make 8 MiB of one column.
constexpr uint64_t searched_rows_max = uint64_t{1} << 21;

/// Reading through this many bytes of unwanted events costs no more than
/// seeking past them.
constexpr uint64_t skipped_bytes_min = uint64_t{8} << 10;

/// One read loads at most this many bytes of entries, however few of their
/// events it wants.
constexpr uint64_t loaded_bytes_max = uint64_t{8} << 20;

/// The search for one subject in a table costs as much as this many rows.
constexpr uint64_t table_cost_rows = 4'096;

/// One search of a table finds at most this many events of a subject.
constexpr size_t table_hits_max = 1'024;

/// One read hashes at most this much of the events that have no run yet.
constexpr uint64_t recent_bytes_max = uint64_t{8} << 20;
constexpr uint64_t recent_piece_bytes = uint64_t{1} << 20;

/// Returns the ranges to read. Hits that are close together share one.
/// @param bytes the size of all events in `among`
std::vector<storage::offset_range> ranges_of(std::span<const log_offset> hits,
                                             storage::offset_range among,
                                             uint64_t bytes) {
  auto gap_max
    = skipped_bytes_min * among.size() / std::max<uint64_t>(bytes, 1);
  std::vector<storage::offset_range> ranges;
  for (auto at : hits)
    if (!ranges.empty() && at - ranges.back().end <= gap_max)
      ranges.back().end = at + 1;
    else
      ranges.push_back({at, at + 1});
  return ranges;
}

} // namespace

result<log_offset> index_reader::read(const read_request& request,
                                      log_offset end,
                                      std::vector<event_batch>& out,
                                      std::optional<raft_index> applied,
                                      bool needs_index) {
  applied_ = applied;
  if (request.lookup) {
    auto next = read_selected(request, std::min(end, request.lookup_end), out);
    // Removed events have blank rows, but the reader must learn of the trim.
    if (auto start = log_.start();
        next > request.from && start && *start <= request.from)
      return next;
    out.clear();
  }
  if (!needs_index)
    EVENTD_TRY(log_.read(request.from, end, request.events_max,
                         request.bytes_max, out, applied));
  return out.empty() ? request.from : out.back().end_offset();
}

void index_reader::hash_terms(const event_lookup& lookup) {
  terms_.clear();
  subjects_.clear();
  for (const auto& [attribute, values] : lookup.terms) {
    auto& hashes = terms_.emplace_back(hashed_term{attribute, {}}).hashes;
    for (const auto& value : values)
      hashes.push_back(hasher_.short_hash(value));
    std::ranges::sort(hashes);
    hashes.erase(std::unique(hashes.begin(), hashes.end()), hashes.end());
    // Tables leave out the hash 0, which stands for no subject.
    if (index_ && &values == lookup.subjects() && !hashes.empty()
        && hashes.front() != 0)
      subjects_ = hashes;
  }
}

/// Returns nothing after a failure. The next read begins there, and reports it.
std::vector<event_batch> index_reader::read_events(storage::offset_range range,
                                                   uint32_t events_max,
                                                   uint64_t bytes_max) {
  std::vector<event_batch> batches;
  events_max
    = static_cast<uint32_t>(std::min<uint64_t>(events_max, range.size()));
  if (tail_)
    tail_->read(channel_, range.first, events_max, bytes_max, batches);
  if (batches.empty()
      && !log_.read(range.first, range.end, events_max, bytes_max, batches,
                    applied_))
    batches.clear();
  return batches;
}

std::optional<index_reader::selection>
index_reader::search_table(storage::offset_range part) {
  std::optional<selection> found;
  auto search = [&](const storage::subject_table& table) -> result<void> {
    part.end = std::min(part.end, table.range().end);
    auto hits = EVENTD_TRY(table.find(subjects_, part, table_hits_max));
    // For a frequent subject, a scan of the other columns is cheaper.
    if (hits.end < part.end && terms_.size() > 1) {
      subjects_.clear();
      return {};
    }
    apply_other_terms(hits.offsets);
    found
      = {ranges_of(hits.offsets, table.range(), table.summary().event_bytes),
         hits.end};
    return {};
  };
  if (!subjects_.empty())
    checked_.read_table(part.first, search);
  return found;
}

/// A hit stays if its run cannot be read.
void index_reader::apply_other_terms(std::vector<log_offset>& hits) {
  if (terms_.size() == 1)
    return;
  std::erase_if(hits, [this](log_offset at) {
    auto fits = true;
    checked_.read(at, [&](const storage::run_file& file) -> result<void> {
      for (const auto& [attribute, hashes] : terms_) {
        auto value = EVENTD_TRY(file.read(attribute, {at, at + 1}));
        fits = fits && std::ranges::binary_search(hashes, value.front());
      }
      return {};
    });
    return !fits;
  });
}

std::optional<index_reader::selection>
index_reader::search_run(storage::offset_range part) {
  std::optional<selection> found;
  auto search = [&](const storage::run_file& file) -> result<void> {
    part.end = std::min(part.end, file.range().end);
    std::vector<log_offset> hits;
    for (const auto& term : terms_) {
      auto values = EVENTD_TRY(file.read(term.attribute, part));
      if (&term == &terms_.front())
        for (auto i : storage::positions_of(values, term.hashes))
          hits.push_back(part.first + i);
      std::erase_if(hits, [&](log_offset at) {
        return !std::ranges::binary_search(term.hashes,
                                           values[at - part.first]);
      });
      if (hits.empty())
        break;
    }
    found = {ranges_of(hits, file.range(), file.event_bytes()), part.end};
    return {};
  };
  checked_.read(part.first, search);
  return found;
}

std::optional<index_reader::selection>
index_reader::search_recent(storage::offset_range part) {
  if (subjects_.empty())
    return {};
  auto& recent = index_->recent;
  auto start = log_.start();
  auto first = std::max(start ? *start : storage::no_offset,
                        index_->files.end_of(channel_));
  if (part.first < first || part.end - first > recent.events_max())
    return {};
  auto next = recent.begin_at(channel_, first, history_);
  for (uint64_t bytes = 0; next < part.end && bytes < recent_bytes_max;) {
    std::vector<uint32_t> hashes;
    for (const auto& batch :
         read_events({next, part.end}, UINT32_MAX, recent_piece_bytes)) {
      for (size_t i = 0; i < batch.size(); ++i)
        hashes.push_back(hasher_.short_hash(subject_of(batch[i])));
      bytes += batch.records().size();
    }
    if (hashes.empty())
      break;
    recent.add(channel_, next, hashes, history_);
    next = next + hashes.size();
  }
  auto hits = recent.find(channel_, subjects_, part);
  if (hits.end == part.first)
    return {};
  return selection{ranges_of(hits.offsets, /*among=*/{}, /*bytes=*/0),
                   hits.end};
}

log_offset index_reader::read_selected(read_request request, log_offset end,
                                       std::vector<event_batch>& out) {
  hash_terms(*request.lookup);
  if (!subjects_.empty())
    log_.expect_scattered_reads();
  auto from = request.from;
  // The steps begin small, because the first rows may fill the answer.
  auto step = storage::run_page_rows;
  uint64_t loaded = 0;
  std::shared_ptr<const std::string> last_entry;
  for (uint64_t cost = 0; from < end && cost < searched_rows_max;) {
    auto found = search_table({from, end});
    auto is_scan = !found;
    if (!found)
      found = search_run({from, std::min(end, from + step)});
    if (!found)
      found = search_recent({from, end});
    if (!found)
      break;
    for (auto range : found->ranges) {
      if (request.events_max == 0 || request.bytes_max == 0
          || loaded >= loaded_bytes_max)
        return range.first;
      auto batches = read_events(range, request.events_max, request.bytes_max);
      if (batches.empty())
        return range.first;
      for (auto& batch : batches) {
        if (std::exchange(last_entry, batch.buffer()) != batch.buffer())
          loaded += last_entry->size();
        // A batch keeps its whole entry in memory.
        if (2 * batch.records().size() < last_entry->size())
          batch = batch.copy();
        request.bytes_max
          -= std::min<uint64_t>(request.bytes_max, batch.buffer()->size());
        request.events_max -= static_cast<uint32_t>(batch.size());
        out.push_back(std::move(batch));
      }
      if (out.back().end_offset() < range.end)
        return out.back().end_offset();
    }
    cost += is_scan ? found->end - from : table_cost_rows * subjects_.size();
    step = is_scan ? std::min(8 * step, searched_rows_max) : step;
    from = found->end;
  }
  return from;
}

} // namespace eventd::actors
