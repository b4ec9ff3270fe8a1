// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/index/index_reader.hpp"

#include <algorithm>

namespace eventd::actors {

using storage::index_run;

namespace {

/// One read searches so many rows, so that others wait only briefly for the
/// READER. These are 8 MiB of one column.
constexpr uint64_t searched_rows_max = uint64_t{1} << 21;

/// Reading through this many bytes of unwanted events costs no more than
/// seeking past them.
constexpr uint64_t skipped_bytes_min = uint64_t{8} << 10;

/// The most rows in one answer, and the most bytes of events that are read for
/// them. A piece ends with an entry, so none is read twice.
constexpr uint32_t answered_rows_max = 8'192;
constexpr uint64_t hashed_bytes_max = uint64_t{256} << 10;

/// Returns the positions of the values that are among the hashes.
std::vector<uint32_t> positions_of(const std::vector<uint32_t>& values,
                                   const std::vector<uint32_t>& hashes) {
  std::vector<uint32_t> found;
  // Most searches have one hash and no hit, which vector instructions see fast.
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

result<index_run> read_dedup_rows(const storage::run_file& file,
                                  storage::offset_range part, bool is_brief) {
  using enum storage::column;
  static constexpr auto whole = storage::columns_through<lag>();
  static constexpr std::array brief{key_low, key_middle, alias_low,
                                    alias_middle};
  if (!is_brief)
    return file.read(whole, part);
  auto last = file.read(whole, {log_offset{part.end.value - 1}, part.end});
  if (!last)
    return last;
  auto run = file.read(brief, part);
  if (run)
    run->rows.back() = last->rows.back();
  return run;
}

} // namespace

// -- lookups ------------------------------------------------------------------

result<log_offset> index_reader::read(const read_request& what, log_offset end,
                                      std::vector<event_batch>& out,
                                      std::optional<raft_index> applied) {
  if (index_ && what.lookup) {
    auto next
      = read_selected(what, std::min(end, what.lookup_end), out, applied);
    // The rows of removed events are blank, but the reader must hear of them.
    if (auto start = log_.start();
        next > what.from && start && *start <= what.from)
      return next;
    out.clear();
  }
  auto done
    = log_.read(what.from, end, what.events_max, what.bytes_max, out, applied);
  if (!done)
    return done.error();
  return out.empty() ? what.from : out.back().end_offset();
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
    auto values = file.read(term.attribute, part);
    if (!values)
      return values.error();
    if (&term == &terms.front())
      hits = positions_of(*values, term.hashes);
    std::erase_if(hits, [&](uint32_t i) {
      return !std::ranges::binary_search(term.hashes, (*values)[i]);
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

log_offset index_reader::read_selected(read_request what, log_offset end,
                                       std::vector<event_batch>& out,
                                       std::optional<raft_index> applied) {
  auto terms = hash_terms(*what.lookup);
  auto from = what.from;
  end = std::min(end, from + searched_rows_max);
  // The steps begin small, because the first rows may fill the answer.
  for (auto step = storage::run_page_rows; from < end;
       step = std::min(8 * step, searched_rows_max)) {
    storage::offset_range part;
    std::vector<storage::offset_range> ranges;
    auto search = [&](const storage::run_file& file) -> result<void> {
      part = {from, std::min({end, file.range().end, from + step})};
      auto found = select(file, part, terms);
      if (!found)
        return found.error();
      ranges = std::move(*found);
      return {};
    };
    if (!index_->files.read(channel_, from, search))
      break;
    for (auto range : ranges) {
      // After a failure, the next read begins here, and reports it.
      std::vector<event_batch> batches;
      if (what.events_max == 0 || what.bytes_max == 0
          || !log_.read(range.first, range.end, what.events_max, what.bytes_max,
                        batches, applied)
          || batches.empty())
        return range.first;
      for (auto& batch : batches) {
        // A batch keeps its whole entry in memory.
        auto is_shared = !out.empty() && out.back().buffer() == batch.buffer();
        what.bytes_max -= std::min<uint64_t>(
          what.bytes_max, is_shared ? 0 : batch.buffer()->size());
        what.events_max -= static_cast<uint32_t>(batch.size());
        out.push_back(std::move(batch));
      }
      if (out.back().end_offset() < range.end)
        return out.back().end_offset();
    }
    from = part.end;
  }
  return from;
}

// -- dedup windows ------------------------------------------------------------

result<index_run> index_reader::read_rows(const rows_query& what) {
  auto from = what.range.first;
  auto end = std::min(what.range.end, from + answered_rows_max);
  index_run run{from};
  auto take = [&](const storage::run_file& file) -> result<void> {
    auto found = read_dedup_rows(file, {from, std::min(end, file.range().end)},
                                 what.is_brief);
    if (!found)
      return found.error();
    run = std::move(*found);
    return {};
  };
  if (index_ && index_->files.read(channel_, from, take))
    return run;
  auto next = index_ ? index_->files.run_from(channel_, from) : std::nullopt;
  auto gap_end = next && next->first > from
                   ? std::min(what.range.end, next->first)
                   : what.range.end;
  std::vector<event_batch> batches;
  auto done = log_.read(from, gap_end, static_cast<uint32_t>(end - from),
                        hashed_bytes_max, batches);
  if (!done && done.error() == ec::offset_trimmed && next
      && next->first <= from)
    return failure{ec::io_error, "cannot open a file of the lookup index"};
  if (!done && done.error() == ec::offset_trimmed)
    return index_run{std::clamp(log_offset{done.error().offset.value_or(0)},
                                from + 1, gap_end)};
  if (!done)
    return done.error();
  for (const auto& batch : batches)
    hasher_.add_rows(batch, run);
  return run;
}

std::optional<channel_time> index_reader::time_at(log_offset at) {
  if (auto place = log_.place_of(at); place && *place)
    return channel_time{(*place)->row.logged_at, (*place)->row.stored_at};
  std::optional<channel_time> time;
  auto take = [&](const storage::run_file& file) -> result<void> {
    auto run = file.read(storage::time_columns, {at, at + 1});
    if (!run)
      return run.error();
    time = {run->rows[0].logged_at(), run->rows[0].stored_at()};
    return {};
  };
  if (index_)
    index_->files.read(channel_, at, take);
  return time;
}

/// Returns the start of the log if its rows are damaged.
log_offset index_reader::first_in_window(const window_query& what) {
  auto point
    = log_.retain({.age_ms = static_cast<uint64_t>(what.window_ms)}, what.now);
  return std::clamp(point ? point->start : log_offset{}, what.log.first,
                    what.log.end);
}

window_plan index_reader::plan_window(const window_query& what) {
  window_plan plan{first_in_window(what)};
  if (plan.first == what.log.first)
    plan_removed(what, plan);
  if (what.log.end - plan.first > what.events_max) {
    plan.first = log_offset{what.log.end.value - what.events_max};
    auto time = time_at(plan.first);
    plan.cut_until = time ? time->wall : what.last_stored_at;
  }
  return plan;
}

/// Follows the runs back from the start of the log, as far as the window goes.
void index_reader::plan_removed(const window_query& what, window_plan& plan) {
  auto time = time_at(plan.first);
  auto known_since = time ? time->wall : what.last_stored_at;
  auto note_gap
    = [&] { plan.removed_until = std::max(plan.removed_until, known_since); };
  auto runs = index_ ? index_->files.runs(channel_)
                     : std::vector<storage::offset_range>{};
  for (auto run = runs.rbegin(); run != runs.rend(); ++run) {
    time = run->first < plan.first ? time_at(run->first) : std::nullopt;
    if (!time)
      continue;
    if (run->end < plan.first)
      note_gap();
    plan.first = run->first;
    known_since = time->wall;
    if (std::cmp_greater_equal(age_ms(*time, what.now), what.window_ms))
      return;
  }
  if (plan.first.value > 0)
    note_gap();
}

} // namespace eventd::actors
