// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/index/index_builder.hpp"

#include <algorithm>

#include "storage/log/records.hpp"
#include "storage/rocks/reclaim.hpp"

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
/// costs less than a file for each few of them.
constexpr size_t written_rows_min = 256;

/// A merge needs at least this many runs, and makes at most this many rows.
constexpr size_t merged_runs_min = 8;
constexpr uint64_t merged_rows_max = 65'536;

/// One step through the log reads this much, so that the feed does not overflow
/// meanwhile. It holds one piece of it at a time.
constexpr uint64_t filled_bytes_max = uint64_t{4} << 20;
constexpr uint64_t filled_piece_bytes = uint64_t{1} << 20;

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

bool index_builder::keeps_removed(channel_id channel) const {
  auto need = index_.need_of(channel);
  return space_ == disk_space::plenty && need && need->kept_ms > 0;
}

bool index_builder::is_urgent(channel_id channel) const {
  auto need = index_.need_of(channel);
  return space_ == disk_space::plenty && need && need->is_urgent;
}

log_time index_builder::expired_until(channel_id channel) const {
  auto need = index_.need_of(channel);
  if (space_ != disk_space::plenty || (need && need->kept_ms == 0))
    return log_time{UINT64_MAX};
  // Until the node has seen the channel's object, it keeps all.
  auto ms = need ? static_cast<uint64_t>(need->kept_ms) : UINT64_MAX;
  return log_time{wall_.value - std::min(wall_.value, ms)};
}

void index_builder::fail(failure why) {
  failure_ = std::move(why);
  survey_at_ = std::min(survey_at_, ticks_ + retry_ticks);
}

// -- new events ---------------------------------------------------------------

void index_builder::take_feed() {
  auto fed = index_.feed.take();
  incomplete_.merge(fed.incomplete);
  for (auto& entry : fed.entries)
    add(entry.channel, std::move(entry.events));
  for (auto channel : fed.awaited)
    if (buffers_.contains(channel))
      due_.insert(channel);
    else
      backlog_.try_emplace(channel, 0);
}

void index_builder::add(channel_id channel, event_batch events) {
  auto found = buffers_.find(channel);
  if (found != buffers_.end()
      && found->second.run.end() != events.first_offset) {
    close(channel, true);
    found = buffers_.end();
  }
  if (found == buffers_.end()) {
    // They may have been read from the log, or applied before the last start.
    while (auto run = index_.files.run_from(channel, events.first_offset)) {
      if (run->end >= events.end_offset())
        return;
      events = events.slice(run->end - events.first_offset, events.size());
    }
    found = buffers_.emplace(channel, buffer{{events.first_offset}}).first;
    buffer_bytes_ += run_memory(found->second.run);
  }
  auto& [run, used_at] = found->second;
  used_at = ticks_;
  buffer_bytes_ -= run_memory(run);
  hasher_.add_rows(events, run);
  buffer_bytes_ += run_memory(run);
  if (run.rows.size() >= buffer_rows_max)
    close(channel, true);
  else if (run.rows.size() >= index_.tuning.run_events
           || run.event_bytes >= index_.tuning.run_bytes)
    due_.insert(channel);
  if (buffer_bytes_ > index_.buffer_bytes_max)
    limit_buffers();
}

/// Ends a buffer. It is written if it `is_kept`, and otherwise becomes a gap.
void index_builder::close(channel_id channel, bool is_kept) {
  auto run = std::move(buffers_.extract(channel).mapped().run);
  buffer_bytes_ -= run_memory(run);
  due_.erase(channel);
  if (is_kept)
    store(channel, std::move(run));
  backlog_.try_emplace(channel, 0);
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
      close(channel, rows >= written_rows_min || is_urgent(channel));
}

void index_builder::close_idle_buffers() {
  std::vector<std::pair<channel_id, bool>> ended;
  for (const auto& [channel, own] : buffers_) {
    auto is_kept = is_urgent(channel);
    auto start = start_of(channel);
    auto known = channels_.find(channel);
    if (known == channels_.end())
      ended.emplace_back(channel, false);
    else if (incomplete_.contains(known->second.shard)) // It may hide a gap.
      ended.emplace_back(channel,
                         is_kept || own.run.rows.size() >= written_rows_min);
    else if (ticks_ >= own.used_at + idle_buffer_ticks
             || start >= (is_kept ? own.run.first + 1 : own.run.end()))
      ended.emplace_back(channel, is_kept);
  }
  for (auto [channel, is_kept] : ended)
    close(channel, is_kept);
}

void index_builder::stop() {
  take_feed();
  while (!buffers_.empty())
    close(buffers_.begin()->first, is_urgent(buffers_.begin()->first));
  (void)index_.files.sweep(); // The next start removes what is left.
}

// -- files --------------------------------------------------------------------

bool index_builder::store(channel_id channel, index_run run) {
  if (space_ == disk_space::full)
    return false;
  run.forget(start_of(channel), expired_until(channel));
  if (auto done = index_.files.write(channel, run); !done) {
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
  if (count < merged_runs_min)
    return;
  index_run merged{whole.first};
  merged.rows.reserve(whole.size());
  while (merged.end() < end) {
    auto part = index_.files.read_run(channel, merged.end());
    if (!part)
      return;
    merged.append(*part);
  }
  // The log may not have these events for long, and the parts go at once.
  if (auto done = index_.files.write(channel, merged, is_urgent(channel));
      !done)
    fail(done.error());
}

/// Removes the runs of which nothing is needed any more. Of a window that
/// outlasts retention, the last one stays: it shows that the window is whole.
void index_builder::prune(channel_id channel) {
  if (!channels_.contains(channel))
    return index_.files.remove(channel, {{}, log_offset{UINT64_MAX}});
  auto until = expired_until(channel);
  auto is_kept = keeps_removed(channel);
  log_offset end;
  for (log_offset at; auto run = index_.files.run_from(channel, at);
       at = run->end) {
    auto is_expired = until == log_time{UINT64_MAX};
    auto look = [&](const storage::run_file& file) -> result<void> {
      auto last = file.read(storage::time_columns,
                            {log_offset{run->end.value - 1}, run->end});
      if (!last)
        return last.error();
      is_expired = last->rows[0].stored_at() <= until;
      return {};
    };
    if (run->end > start_of(channel))
      break;
    if (!is_expired)
      index_.files.read(channel, run->first, look);
    if (!is_expired)
      break;
    end = is_kept ? run->first : run->end;
  }
  index_.files.remove(channel, {{}, end});
}

result<void> index_builder::erase(log_time wall) {
  wall_ = wall;
  take_feed();
  refresh_channels();
  close_idle_buffers();
  for (auto channel : index_.files.channels()) {
    prune(channel);
    for (auto range : index_.files.runs(channel)) {
      if (range.first >= start_of(channel))
        break;
      auto run = index_.files.read_run(channel, range.first);
      if (run && !run->forget(start_of(channel), expired_until(channel)))
        continue;
      if (!run || !index_.files.write(channel, *run, true)) {
        index_.files.remove(channel, range);
        backlog_.try_emplace(channel, 0);
      }
    }
  }
  auto damaged = index_.files.sweep(true);
  if (!damaged)
    return damaged.error();
  for (auto channel : *damaged)
    backlog_.try_emplace(channel, 0);
  return {};
}

void index_builder::tick(log_time wall, disk_space space) {
  wall_ = wall;
  space_ = space;
  take_feed();
  if (ticks_ % second_ticks == 0 || !incomplete_.empty()) {
    refresh_channels();
    close_idle_buffers();
  }
  while (!due_.empty())
    close(*due_.begin(), true);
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
  auto last = log.last_place();
  if (!last)
    return last.error();
  auto own = buffers_.find(channel);
  auto end = own != buffers_.end() ? own->second.run.first
             : *last               ? (*last)->end()
                                   : from;
  if (from >= end || !*last)
    return gaps;
  auto first = log.place_of(from);
  auto is_large = !first || !*first
                  || (*last)->row.bytes_below + (*last)->row.bytes
                         - (*first)->row.bytes_below
                       >= index_.tuning.run_bytes;
  if (is_large || end - from >= index_.tuning.run_events || is_urgent(channel))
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
  if (known == channels_.end()) {
    set_backlog(channel, {});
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
  if (!has_moved)
    fail(has_moved.error());
  set_backlog(channel,
              has_moved && events > 0 ? std::optional{events} : std::nullopt);
  return !has_moved || *has_moved;
}

/// @returns false if the rows of the first event are not on the disk yet
result<bool> index_builder::fill(channel_id channel,
                                 storage::channel_reader& log,
                                 storage::offset_range gap) {
  auto& known = channels_.at(channel);
  auto applied
    = storage::load_index(database_, storage::state_row::applied, known.shard);
  if (!applied)
    return applied.error();
  index_run run{gap.first
                + (gap.size() - 1) / merged_rows_max * merged_rows_max};
  result<void> done;
  while (done && run.end() < gap.end && run.event_bytes < filled_bytes_max) {
    std::vector<event_batch> batches;
    done = log.read(run.end(), gap.end, buffer_rows_max, filled_piece_bytes,
                    batches, *applied);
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
