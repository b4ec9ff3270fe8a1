// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/index/index_reader.hpp"

#include <algorithm>

#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

/// One read searches at most this many rows, so that others wait only briefly
/// for the READER. They make 8 MiB of one column.
constexpr uint64_t searched_rows_max = uint64_t{1} << 21;

/// Reading through this many bytes of unwanted events costs no more than
/// seeking past them.
constexpr uint64_t skipped_bytes_min = uint64_t{8} << 10;

/// Returns the positions of the values that are among the hashes.
std::vector<uint32_t> positions_of(const std::vector<uint32_t>& values,
                                   const std::vector<uint32_t>& hashes) {
  std::vector<uint32_t> found;
  // Most searches have one hash and no hit. A vectorised loop sees that fast.
  if (hashes.size() <= 4 && std::ranges::none_of(hashes, [&](uint32_t hash) {
        uint32_t hits = 0;
        for (auto value : values)
          hits += value == hash ? 1 : 0;
        return hits > 0;
      }))
    return found;
  for (uint32_t i = 0; i < values.size(); ++i)
    if (std::ranges::binary_search(hashes, values[i]))
      found.push_back(i);
  return found;
}

} // namespace

result<log_offset> index_reader::read(const read_request& request,
                                      log_offset end,
                                      std::vector<event_batch>& out,
                                      std::optional<raft_index> applied) {
  if (request.lookup) {
    auto next
      = read_selected(request, std::min(end, request.lookup_end), out, applied);
    // Removed events have blank rows, but the reader must learn of the trim.
    if (auto start = log_.start();
        next > request.from && start && *start <= request.from)
      return next;
    out.clear();
  }
  EVENTD_TRY(log_.read(request.from, end, request.events_max, request.bytes_max,
                       out, applied));
  return out.empty() ? request.from : out.back().end_offset();
}

std::vector<index_reader::hashed_term>
index_reader::hash_terms(const event_lookup& lookup) const {
  std::vector<hashed_term> terms;
  for (const auto& [attribute, values] : lookup.terms) {
    auto& hashes = terms.emplace_back(hashed_term{attribute, {}}).hashes;
    for (const auto& value : values)
      hashes.push_back(hasher_.short_hash(value));
    std::ranges::sort(hashes);
  }
  return terms;
}

/// Returns the ranges to read. Hits that are close together share one.
result<std::vector<storage::offset_range>>
index_reader::select(const storage::run_file& file, storage::offset_range part,
                     const std::vector<hashed_term>& terms) {
  std::vector<uint32_t> hits;
  for (const auto& term : terms) {
    auto values = EVENTD_TRY(file.read(term.attribute, part));
    if (&term == &terms.front())
      hits = positions_of(values, term.hashes);
    std::erase_if(hits, [&](uint32_t i) {
      return !std::ranges::binary_search(term.hashes, values[i]);
    });
    if (hits.empty())
      break;
  }
  auto gap_max = skipped_bytes_min * file.range().size()
                 / std::max<uint64_t>(file.event_bytes(), 1);
  std::vector<storage::offset_range> ranges;
  for (auto i : hits) {
    auto at = part.first + i;
    if (!ranges.empty() && at - ranges.back().end <= gap_max)
      ranges.back().end = at + 1;
    else
      ranges.push_back({at, at + 1});
  }
  return ranges;
}

log_offset index_reader::read_selected(read_request request, log_offset end,
                                       std::vector<event_batch>& out,
                                       std::optional<raft_index> applied) {
  auto terms = hash_terms(*request.lookup);
  auto from = request.from;
  end = std::min(end, from + searched_rows_max);
  // The steps begin small, because the first rows may fill the answer.
  for (auto step = storage::run_page_rows; from < end;
       step = std::min(8 * step, searched_rows_max)) {
    storage::offset_range part;
    std::vector<storage::offset_range> ranges;
    auto search = [&](const storage::run_file& file) -> result<void> {
      part = {from, std::min({end, file.range().end, from + step})};
      auto found = EVENTD_TRY(select(file, part, terms));
      ranges = std::move(found);
      return {};
    };
    if (!index_.read(from, search))
      break;
    for (auto range : ranges) {
      // After a failure, the next read begins here, and reports it.
      std::vector<event_batch> batches;
      if (request.events_max == 0 || request.bytes_max == 0
          || !log_.read(range.first, range.end, request.events_max,
                        request.bytes_max, batches, applied)
          || batches.empty())
        return range.first;
      for (auto& batch : batches) {
        // A batch keeps its whole entry in memory.
        auto is_shared = !out.empty() && out.back().buffer() == batch.buffer();
        request.bytes_max -= std::min<uint64_t>(
          request.bytes_max, is_shared ? 0 : batch.buffer()->size());
        request.events_max -= static_cast<uint32_t>(batch.size());
        out.push_back(std::move(batch));
      }
      if (out.back().end_offset() < range.end)
        return out.back().end_offset();
    }
    from = part.end;
  }
  return from;
}

} // namespace eventd::actors
