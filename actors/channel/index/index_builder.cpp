// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/index/index_builder.hpp"

#include <algorithm>

#include "actors/channel/index/subject_sorter.hpp"
#include "storage/index/channel_index.hpp"
#include "storage/log/records.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/state/removal_record.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::actors {

using storage::index_run;

namespace {

constexpr uint64_t second_ticks = 1'000 / index_builder::tick_ms;
constexpr uint64_t prune_ticks = 5 * second_ticks;
constexpr uint64_t retry_ticks = 10 * second_ticks;
constexpr uint64_t idle_buffer_ticks = 60 * second_ticks;
/// After this time, another node may have repaired a damaged event.
constexpr uint64_t damage_ticks = 600 * second_ticks;

/// A buffer is written at once when it has this many rows.
constexpr size_t buffer_rows_max = 32'768;
/// If memory is short, a smaller buffer is dropped. Reading its events again
/// costs less than writing many tiny files.
constexpr size_t written_rows_min = 256;

/// A merge needs at least this many runs, and makes at most this many rows.
constexpr size_t merged_runs_min = 8;
constexpr uint64_t merged_rows_max = 65'536;

/// One step through the log reads only this much, so that the feed does not
/// overflow meanwhile. The step holds one piece in memory at a time.
constexpr uint64_t filled_bytes_max = uint64_t{4} << 20;
constexpr uint64_t filled_piece_bytes = uint64_t{1} << 20;

bool holds_fingerprints(const storage::database& database, shard_id shard,
                        channel_id channel) {
  if (channel != storage::fingerprint_log_of(channel))
    return false;
  auto row = storage::shard_state::channel_row_of(database, shard, channel);
  return !row || !*row || storage::is_fingerprint_log((*row)->name);
}

size_t run_memory(const index_run& run) {
  constexpr size_t node_bytes = 96;
  return node_bytes + run.rows.capacity() * sizeof(storage::index_row);
}

} // namespace

// -- what it knows of a channel -----------------------------------------------

void index_builder::refresh_channels() {
  auto version = database_.rules().version();
  if (std::exchange(rules_version_, version) == version)
    return;
  channels_.clear();
  for (shard_id shard; shard.value < database_.shards(); ++shard)
    for (auto [channel, start] : database_.rules().given_up(shard).starts)
      channels_[channel] = {shard, start};
}

log_offset index_builder::start_of(channel_id channel) const {
  auto found = channels_.find(channel);
  return found == channels_.end() ? log_offset{} : found->second.start;
}

/// While a cluster has nodes before 0.14.0, it has no fingerprint logs. The
/// index then keeps the fingerprints until a leader has taken them over.
log_offset index_builder::floor_of(channel_id channel) const {
  auto found = channels_.find(channel);
  if (found == channels_.end())
    return {};
  auto [shard, start] = found->second;
  if (space_ != disk_space::plenty)
    return start;
  return std::min(start,
                  storage::removal_record::load(database_, shard, channel).end);
}

bool index_builder::forget_removed(channel_id channel, index_run& run) const {
  auto start = start_of(channel);
  return run.first < start && run.forget(floor_of(channel), start);
}

storage::erased_set index_builder::erased_of(channel_id channel) const {
  auto found = channels_.find(channel);
  return found == channels_.end()
           ? storage::erased_set{}
           : database_.rules().erased(found->second.shard, channel);
}

/// The subject tables of these rows have their hashes too. They go first, so
/// that none outlives the rows that show it.
void index_builder::forget_erased(channel_id channel, index_run& run) {
  if (!run.forget(erased_of(channel)))
    return;
  index_.files.remove(storage::tables_of(channel), {run.first, run.end()});
  backlog_.try_emplace(channel, 0);
}

/// Reads one column, so that a run that is clean costs little.
bool index_builder::has_erased_hashes(channel_id channel,
                                      storage::offset_range run) {
  auto erased = erased_of(channel).ranges(run);
  auto is_clean = erased.empty();
  auto check = [&](const storage::run_file& file) -> result<void> {
    auto first = erased.front().first;
    auto ids
      = EVENTD_TRY(file.read(storage::column::id, {first, erased.back().end}));
    is_clean = std::ranges::all_of(erased, [&](storage::offset_range part) {
      return std::ranges::all_of(
        std::span{ids}.subspan(part.first - first, part.size()),
        [](uint32_t hash) { return hash == 0; });
    });
    return {};
  };
  if (!is_clean)
    index_.files.read(channel, run.first, check);
  return !is_clean;
}

/// Only its runs tell whether a table has hashes of erased events.
void index_builder::drop_unchecked_tables(channel_id channel) {
  auto erased = erased_of(channel);
  for (auto table : index_.files.runs(storage::tables_of(channel))) {
    auto at = table.first;
    for (auto run = index_.files.run_from(channel, at);
         run && run->first <= at && at < table.end;
         run = index_.files.run_from(channel, at))
      at = run->end;
    if (erased.count({at, table.end}) > 0)
      index_.files.remove(storage::tables_of(channel), table);
  }
}

void index_builder::fail(failure why) {
  failure_ = std::move(why);
  survey_at_ = std::min(survey_at_, ticks_ + retry_ticks);
}

// -- new events ---------------------------------------------------------------

void index_builder::take_feed() {
  history_ = index_.files.history();
  auto fed = index_.feed.take();
  incomplete_.merge(fed.incomplete);
  if (!fed.replaced.empty())
    for (auto own = buffers_.begin(); own != buffers_.end();)
      if (const auto& [channel, old] = *own++; fed.replaced.contains(old.shard))
        take_buffer(channel);
  for (auto& entry : fed.entries)
    add(entry.shard, entry.channel, std::move(entry.events));
  for (auto channel : fed.unrecorded)
    if (buffers_.contains(channel))
      close(channel, /*is_kept=*/true);
}

void index_builder::add(shard_id shard, channel_id channel,
                        event_batch events) {
  auto found = buffers_.find(channel);
  if (found != buffers_.end()
      && found->second.run.end() != events.first_offset) {
    close(channel, /*is_kept=*/true);
    found = buffers_.end();
  }
  if (found == buffers_.end()) {
    // They may have been read from the log, or applied before the last start.
    while (auto run = index_.files.run_from(channel, events.first_offset)) {
      if (run->end >= events.end_offset())
        return;
      events = events.slice(run->end - events.first_offset, events.size());
    }
    found
      = buffers_.emplace(channel, buffer{{events.first_offset}, shard}).first;
    buffer_bytes_ += run_memory(found->second.run);
  }
  found->second.used_at = ticks_;
  auto& run = found->second.run;
  buffer_bytes_ -= run_memory(run);
  hasher_.add_rows(events, run);
  buffer_bytes_ += run_memory(run);
  if (run.rows.size() >= buffer_rows_max)
    close(channel, /*is_kept=*/true);
  else if (run.rows.size() >= index_.tuning.run_events
           || run.event_bytes >= index_.tuning.run_bytes)
    due_.insert(channel);
  if (buffer_bytes_ > index_.buffer_bytes_max)
    limit_buffers();
}

/// Ends a buffer. It is written if it `is_kept`, or if it may soon be the only
/// record of its events. Otherwise it becomes a gap.
void index_builder::close(channel_id channel, bool is_kept) {
  auto run = take_buffer(channel);
  if (is_kept || has_older_nodes_)
    store(channel, std::move(run));
}

index_run index_builder::take_buffer(channel_id channel) {
  auto run = std::move(buffers_.extract(channel).mapped().run);
  buffer_bytes_ -= run_memory(run);
  due_.erase(channel);
  backlog_.try_emplace(channel, 0);
  return run;
}

void index_builder::stop() {
  take_feed();
  while (!buffers_.empty())
    close(buffers_.begin()->first, /*is_kept=*/false);
}

/// Closes the largest buffers, until half of their memory is free.
void index_builder::limit_buffers() {
  std::vector<std::pair<size_t, channel_id>> sizes;
  sizes.reserve(buffers_.size());
  for (const auto& [channel, own] : buffers_)
    sizes.emplace_back(own.run.rows.size(), channel);
  std::ranges::sort(sizes, std::greater{});
  for (auto [rows, channel] : sizes)
    if (buffer_bytes_ > index_.buffer_bytes_max / 2)
      close(channel, rows >= written_rows_min);
}

void index_builder::close_idle_buffers() {
  std::vector<std::pair<channel_id, bool>> ended;
  for (const auto& [channel, own] : buffers_) {
    auto known = channels_.find(channel);
    auto is_known = known != channels_.end();
    if (is_known && incomplete_.contains(own.shard)) // It may hide a gap.
      ended.emplace_back(channel, own.run.rows.size() >= written_rows_min);
    else if (!is_known || ticks_ >= own.used_at + idle_buffer_ticks
             || known->second.start >= own.run.end())
      ended.emplace_back(channel, false);
  }
  for (auto [channel, is_kept] : ended)
    close(channel, is_kept);
}

// -- files --------------------------------------------------------------------

/// The rows match the log as it was at the last `take_feed`.
result<void> index_builder::write(channel_id channel, const index_run& run) {
  auto done = index_.files.write(channel, run);
  if (done)
    index_.files.note_checked(channel, {run.first, run.end()}, history_);
  return done;
}

bool index_builder::store(channel_id channel, index_run run) {
  if (space_ == disk_space::full)
    return false;
  forget_removed(channel, run);
  forget_erased(channel, run);
  if (run.rows.empty())
    return true;
  if (auto done = write(channel, run); !done) {
    fail(done.error());
    return false;
  }
  merge_up_to(channel, run.end());
  return true;
}

/// A run joins its successors when it is at most twice as large as they are. So
/// each row is rewritten only a few times.
void index_builder::merge_up_to(channel_id channel, log_offset end) {
  auto runs = index_.files.runs(channel);
  storage::offset_range whole{end, end};
  size_t count = 0;
  for (auto run = std::ranges::find(runs.rbegin(), runs.rend(), end,
                                    &storage::offset_range::end);
       run != runs.rend() && run->end == whole.first
       && (count == 0 || run->size() <= 2 * whole.size())
       && whole.size() + run->size() <= merged_rows_max;
       ++run, ++count)
    whole.first = run->first;
  auto known = channels_.find(channel);
  if (count < merged_runs_min || known == channels_.end())
    return;
  storage::channel_reader log{database_, known->second.shard, channel,
                              /*label=*/{}};
  storage::channel_index parts{&index_, log, channel};
  index_run merged{whole.first};
  merged.rows.reserve(whole.size());
  auto take = [&merged](const storage::run_file& file) -> result<void> {
    auto part = EVENTD_TRY(file.read(storage::columns_through(), file.range()));
    merged.append(part);
    return {};
  };
  while (merged.end() < end)
    if (!parts.read(merged.end(), take))
      return;
  if (auto done = write(channel, merged); !done)
    fail(done.error());
}

/// Removes the runs that are no longer needed.
void index_builder::prune(channel_id channel) {
  auto tables = storage::tables_of(channel);
  if (!channels_.contains(channel)) {
    index_.files.remove(tables, {{}, log_offset{UINT64_MAX}});
    return index_.files.remove(channel, {{}, log_offset{UINT64_MAX}});
  }
  auto table = index_.files.run_from(tables, start_of(channel));
  index_.files.remove(tables, {{}, table ? table->first : start_of(channel)});
  auto first = index_.files.run_from(channel, /*at=*/{});
  if (!first || first->end > start_of(channel))
    return;
  auto floor = floor_of(channel);
  auto needed = index_.files.run_from(channel, floor);
  index_.files.remove(channel, {{}, needed ? needed->first : floor});
}

result<void> index_builder::erase() {
  take_feed();
  refresh_channels();
  close_idle_buffers();
  for (auto channel : index_.files.channels()) {
    prune(channel);
    if (auto known = channels_.find(channel); known != channels_.end()) {
      auto [shard, start] = known->second;
      storage::channel_reader log{database_, shard, channel, /*label=*/{}};
      subject_sorter{index_, log, channel, start, history_}.forget_removed();
      backlog_.try_emplace(channel, 0);
    }
    drop_unchecked_tables(channel);
    for (auto range : index_.files.runs(channel)) {
      auto has_erased = has_erased_hashes(channel, range);
      if (range.first >= start_of(channel) && !has_erased)
        continue;
      if (has_erased)
        index_.files.remove(storage::tables_of(channel), range);
      auto run = index_.files.read_run(channel, range.first);
      if (run && !forget_removed(channel, *run) && !has_erased)
        continue;
      if (run)
        forget_erased(channel, *run);
      if (!run || run->rows.empty()
          || !index_.files.write(channel, *run, /*is_synced=*/true)) {
        index_.files.remove(channel, range);
        backlog_.try_emplace(channel, 0);
      }
    }
  }
  auto damaged = EVENTD_TRY(index_.files.sweep(/*is_final=*/true));
  for (auto channel : damaged)
    backlog_.try_emplace(channel, 0);
  return {};
}

void index_builder::tick(disk_space space, bool has_older_nodes) {
  if (!std::exchange(has_older_nodes_, has_older_nodes) && has_older_nodes)
    survey_at_ = ticks_;
  space_ = space;
  take_feed();
  if (ticks_ % second_ticks == 0 || !incomplete_.empty()) {
    refresh_channels();
    close_idle_buffers();
  }
  while (!due_.empty())
    close(*due_.begin(), /*is_kept=*/true);
  if (ticks_ % prune_ticks == 0)
    for (auto channel : index_.files.channels())
      prune(channel);
  if (auto damaged = index_.files.sweep())
    for (auto channel : *damaged)
      backlog_.try_emplace(channel, 0);
  else
    fail(damaged.error());
  for (auto shard : std::exchange(incomplete_, {}))
    survey(shard);
  if (ticks_++ >= survey_at_) {
    survey_at_ = UINT64_MAX;
    unreadable_.clear();
    survey(std::nullopt);
  }
}

// -- gaps ---------------------------------------------------------------------

void index_builder::survey(std::optional<shard_id> shard) {
  for (const auto& [channel, known] : channels_)
    if (!shard || known.shard == shard)
      backlog_.try_emplace(channel, 0);
}

void index_builder::set_backlog(channel_id channel,
                                std::optional<uint64_t> events) {
  backlog_events_ += events.value_or(0) - backlog_[channel];
  if (events)
    backlog_[channel] = *events;
  else
    backlog_.erase(channel);
}

/// The events after the last run are a gap only if they are worth a file.
result<std::vector<storage::offset_range>>
index_builder::find_gaps(channel_id channel,
                         storage::channel_reader& log) const {
  auto covered = index_.files.runs(channel);
  for (auto [at, end] = unreadable_.equal_range(channel); at != end; ++at)
    covered.push_back(at->second);
  std::ranges::sort(covered, {}, &storage::offset_range::first);
  std::vector<storage::offset_range> gaps;
  auto from = start_of(channel);
  for (auto range : covered) {
    if (from < range.first)
      gaps.push_back({from, range.first});
    from = std::max(from, range.end);
  }
  auto last = EVENTD_TRY(log.last_place());
  auto own = buffers_.find(channel);
  auto end = own != buffers_.end() ? own->second.run.first
             : last                ? last->end()
                                   : from;
  if (from >= end || !last)
    return gaps;
  auto first = log.place_of(from);
  auto is_large
    = !first || !*first
      || last->row.bytes_below + last->row.bytes - (*first)->row.bytes_below
           >= index_.tuning.run_bytes;
  if (is_large || end - from >= index_.tuning.run_events || has_older_nodes_)
    gaps.push_back({from, end});
  return gaps;
}

bool index_builder::fill_gap() {
  if (backlog_.empty())
    return false;
  auto next = backlog_.upper_bound(last_filled_);
  auto channel = last_filled_
    = (next == backlog_.end() ? backlog_.begin() : next)->first;
  if (!channels_.contains(channel))
    refresh_channels();
  auto known = channels_.find(channel);
  if (known == channels_.end()
      || holds_fingerprints(database_, known->second.shard, channel)) {
    set_backlog(channel, /*events=*/{});
    return true;
  }
  storage::channel_reader log{database_, known->second.shard, channel,
                              std::to_string(channel.value)};
  auto gaps = find_gaps(channel, log);
  result<bool> has_moved = gaps ? result<bool>{true} : gaps.error();
  uint64_t events = 0;
  for (auto gap : gaps ? *gaps : std::vector<storage::offset_range>{})
    events += gap.size();
  if (events > 0)
    has_moved = space_ == disk_space::full ? result<bool>{false}
                                           : fill(channel, log, gaps->back());
  // Gaps are filled backwards, which would make merges of tables costly.
  auto has_sorted = gaps && events == 0 && sort_subjects(channel, log);
  if (!has_moved)
    fail(has_moved.error());
  set_backlog(channel, has_moved && (events > 0 || has_sorted)
                         ? std::optional{events}
                         : std::nullopt);
  return !has_moved || *has_moved;
}

/// @returns whether there may be more to sort
bool index_builder::sort_subjects(channel_id channel,
                                  storage::channel_reader& log) {
  if (space_ != disk_space::plenty)
    return false;
  auto has_written
    = subject_sorter{index_, log, channel, start_of(channel), history_}.step();
  if (!has_written)
    fail(has_written.error());
  return has_written && *has_written;
}

/// @returns false if the rows of the first event are not on the disk yet
result<bool> index_builder::fill(channel_id channel,
                                 storage::channel_reader& log,
                                 storage::offset_range gap) {
  auto& known = channels_.at(channel);
  auto applied = EVENTD_TRY(
    storage::load_index(database_, storage::state_row::applied, known.shard));
  index_run run{gap.first
                + (gap.size() - 1) / merged_rows_max * merged_rows_max};
  result<void> done;
  while (done && run.end() < gap.end && run.event_bytes < filled_bytes_max) {
    std::vector<event_batch> batches;
    done = log.read(run.end(), gap.end, buffer_rows_max, filled_piece_bytes,
                    batches, applied);
    if (batches.empty())
      break;
    for (const auto& batch : batches)
      hasher_.add_rows(batch, run);
  }
  if (!run.rows.empty())
    return store(channel, std::move(run)) ? result<bool>{true} : *failure_;
  if (done)
    return false;
  const auto& why = done.error();
  if (why == ec::offset_trimmed) {
    known.start = std::max(run.first + 1, log_offset{why.offset.value_or(0)});
  } else if (why == ec::corrupt_record && why.damage) {
    auto end = why.damage->first + why.damage->count;
    unreadable_.insert({channel, {run.first, std::max(run.first + 1, end)}});
    survey_at_ = std::min(survey_at_, ticks_ + damage_ticks);
  } else {
    return why;
  }
  return true;
}

} // namespace eventd::actors
