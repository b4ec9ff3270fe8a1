// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/index/fingerprint_reader.hpp"

#include <algorithm>

#include "storage/codec/key.hpp"
#include "storage/model/try.hpp"
#include "storage/state/removal_record.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::actors {

using storage::fingerprint_block;
using storage::index_run;

namespace {

/// The most rows in one answer, and the most bytes of events that are read for
/// them. A piece ends with an entry, so none is read twice.
constexpr uint32_t answered_rows_max = 8'192;
constexpr uint64_t hashed_bytes_max = uint64_t{256} << 10;

/// The most bytes of events that are read for one block, so that others wait
/// only briefly for the READER.
constexpr uint64_t block_event_bytes_max = uint64_t{16} << 20;

result<index_run> read_dedup_rows(const storage::run_file& file,
                                  storage::offset_range part, bool is_brief) {
  using enum storage::column;
  static constexpr auto whole = storage::columns_through<lag>();
  static constexpr std::array brief{key_low, key_middle, alias_low,
                                    alias_middle};
  if (!is_brief)
    return file.read(whole, part);
  auto last
    = EVENTD_TRY(file.read(whole, {log_offset{part.end.value - 1}, part.end}));
  auto run = file.read(brief, part);
  if (run)
    run->rows.back() = last.rows.back();
  return run;
}

/// Drops the first rows of a run while they are out of the window, or have lost
/// their fingerprints to an erasure. Returns the wall time of the last of them.
log_time drop_expired(index_run& run, const window_query& window) {
  auto needed = std::ranges::find_if(run.rows, [&](const auto& row) {
    auto has_print = false;
    each_fingerprint(row, [&](const fingerprint&) { has_print = true; });
    return has_print
           && std::cmp_less(age_ms(row.time(), window.now), window.window_ms);
  });
  if (needed == run.rows.begin())
    return {};
  auto until = std::prev(needed)->stored_at();
  run.forget(run.first + (needed - run.rows.begin()), /*start=*/{});
  return until;
}

} // namespace

fingerprint_reader::fingerprint_reader(const storage::database& database,
                                       storage::node_index* index,
                                       storage::entry_cache* cache,
                                       const channel_info& channel)
  : database_(database), cache_(cache), channel_(channel),
    log_(database, channel.shard, channel.id,
         channel.namespace_name + '/' + channel.name, cache),
    index_(index, log_, channel.id), hasher_(index) {}

// -- rows ---------------------------------------------------------------------

result<index_run> fingerprint_reader::read_rows(const rows_query& query) {
  skips_damage_ = query.skips_damage;
  near_block_ = query.near_block;
  auto [from, end] = query.range;
  auto start = EVENTD_TRY(log_.start());
  if (from < start)
    return query.reads_log ? index_run{std::min(end, start)}
                           : read_removed({from, std::min(end, start)});
  if (!query.reads_log) {
    if (auto run = read_index(query.range, query.is_brief))
      return std::move(*run);
    if (auto next = index_.run_from(from); next && next->first > from)
      end = std::min(end, next->first);
  }
  auto run = read_log({from, end}, hasher_);
  if (run && !query.reads_log)
    run->events.clear();
  // The next request finds them among the removed events.
  return !run && run.error() == ec::offset_trimmed ? index_run{from} : run;
}

std::optional<index_run>
fingerprint_reader::read_index(storage::offset_range range, bool is_brief) {
  std::optional<index_run> run;
  index_.read(range.first, [&](const storage::run_file& file) -> result<void> {
    auto end = std::min(
      {range.end, range.first + answered_rows_max, file.range().end});
    auto found
      = EVENTD_TRY(read_dedup_rows(file, {range.first, end}, is_brief));
    run = std::move(found);
    run->secret = hasher_.secret();
    return {};
  });
  return run;
}

result<index_run> fingerprint_reader::read_log(storage::offset_range range,
                                               const event_hasher& hasher) {
  index_run run{.first = range.first, .secret = hasher.secret()};
  auto done = log_.read(range.first, range.end, answered_rows_max,
                        hashed_bytes_max, run.events);
  if (!done && done.error() == ec::corrupt_record && skips_damage_) {
    auto damage = done.error().damage.value_or(damaged_place{});
    run.first
      = std::clamp(damage.first + damage.count, range.first + 1, range.end);
  } else if (!done) {
    return done.error();
  }
  for (const auto& batch : run.events)
    hasher.add_rows(batch, run);
  return run;
}

result<index_run>
fingerprint_reader::read_removed(storage::offset_range range) {
  auto found = EVENTD_TRY(find_block(range.first));
  if (!found)
    return read_unrecorded(
      {std::clamp(recorded_end(), range.first, range.end), range.end});
  const auto& first = found->block;
  index_run run{.first
                = std::clamp(first.range().first, range.first, range.end),
                .secret = first.secret(),
                .last_block = found->at};
  if (run.first == range.end)
    return run;
  auto end = std::min(range.end, run.first + fingerprint_block::rows_max);
  first.read(run, end);
  // A slow channel has many small blocks. After a failure, the next request
  // begins here, and reports it.
  std::vector<event_batch> more;
  auto blocks_end = block_range_.value_or(storage::offset_range{}).end;
  if (auto at = run.last_block + 1; run.end() < end && at < blocks_end)
    (void)blocks().read(at, blocks_end, static_cast<uint32_t>(end - run.end()),
                        hashed_bytes_max, more);
  for (const auto& batch : more) {
    auto block = fingerprint_block::open(batch[0].data());
    if (!block || block->range().first > run.end() || run.end() >= end
        || block->secret() != run.secret)
      break;
    block->read(run, end);
    run.last_block = batch.first_offset;
  }
  return run;
}

index_run fingerprint_reader::read_unrecorded(storage::offset_range range) {
  auto next = index_.run_from(range.first);
  if (!next || std::max(range.first, next->first) >= range.end)
    return {range.end};
  auto run = read_index({std::max(range.first, next->first), range.end},
                        /*is_brief=*/false);
  return run ? std::move(*run) : index_run{std::min(range.end, next->end)};
}

// -- the fingerprint log ------------------------------------------------------

/// Opened after `log_`, so it has the blocks of all events that `log_` lacks.
storage::channel_reader& fingerprint_reader::blocks() {
  if (!blocks_)
    blocks_.emplace(
      database_, channel_.shard, storage::fingerprint_log_of(channel_.id),
      "fingerprints of " + channel_.namespace_name + '/' + channel_.name,
      cache_);
  return *blocks_;
}

/// Returns where the blocks are. Most channels have none, and damage in the
/// rows of other channels must not matter to them.
result<storage::offset_range> fingerprint_reader::block_range() {
  if (block_range_)
    return *block_range_;
  auto start = blocks().start();
  if (start && *start == storage::no_offset)
    return block_range_.emplace();
  auto last = start ? blocks().last_place() : start.error();
  if (last)
    return block_range_.emplace(
      storage::offset_range{*start, *last ? (*last)->end() : *start});
  auto why = last.error();
  why.offset.reset(); // The offset is not one of the channel's.
  if (why == ec::corrupt_store)
    why.code = ec::corrupt_record;
  if (why == ec::corrupt_record && skips_damage_)
    return block_range_.emplace();
  return why;
}

auto fingerprint_reader::first_block(storage::offset_range among)
  -> maybe_block {
  auto all = EVENTD_TRY(block_range());
  for (auto at = among.first; at < std::min(among.end, all.end); ++at) {
    std::vector<event_batch> batches;
    auto done
      = blocks().read(at, at + 1, /*events_max=*/1, /*bytes_max=*/1, batches);
    auto block
      = done ? fingerprint_block::open(batches.at(0)[0].data()) : done.error();
    if (block)
      return std::optional{stored_block{std::move(batches[0]), *block, at}};
    auto why = block.error();
    why.offset.reset(); // The offset is not one of the channel's.
    if (why != ec::offset_trimmed
        && !(why == ec::corrupt_record && skips_damage_))
      return why;
  }
  return std::optional<stored_block>{};
}

auto fingerprint_reader::find_block(log_offset from) -> maybe_block {
  for (auto at = near_block_; at.value != 0 && at < near_block_ + 2; ++at)
    if (auto near = first_block({at, at + 1});
        near && *near && (*near)->block.range().first <= from
        && from < (*near)->block.range().end)
      return near;
  std::optional<stored_block> best;
  auto all = EVENTD_TRY(block_range());
  for (auto [low, high] = all; low < high;) {
    auto middle = low + (high - low) / 2;
    auto found = EVENTD_TRY(first_block({middle, high}));
    if (found && found->block.range().end <= from) {
      low = found->at + 1;
      continue;
    }
    high = middle;
    if (found)
      best = std::move(found);
  }
  return best;
}

/// All nodes continue with the secret of the last block, so a window seldom
/// needs more than two.
result<void> fingerprint_reader::find_last_block(block_query& query) {
  query.secret = hasher_.secret();
  auto start = blocks().start();
  if (query.blocks_end.value == 0 || (start && *start == query.blocks_end))
    return {};
  if (auto place = blocks().last_place();
      place && (!*place || (*place)->end() < query.blocks_end))
    return failure{ec::not_ready, "the last block is not on the disk yet"};
  auto last
    = first_block({log_offset{query.blocks_end.value - 1}, query.blocks_end});
  if (last && *last) {
    query.secret = (*last)->block.secret();
    query.kept_end = (*last)->block.range().end;
  }
  return {};
}

/// Fills an empty run from the log. It ends before damage, or skips it.
result<void> fingerprint_reader::hash_events(index_run& run, log_offset end) {
  auto hasher = hasher_.with_secret(run.secret);
  end = std::min(end, run.first + fingerprint_block::rows_max);
  while (run.end() < end && run.event_bytes < block_event_bytes_max) {
    auto part = read_log({run.end(), end}, hasher);
    if (part && !part->rows.empty()) {
      run.append(*part);
      continue;
    }
    if (!run.rows.empty())
      break;
    if (!part)
      return part.error();
    run.first = part->first;
    break;
  }
  return {};
}

/// Fills an empty run from the index, with events that no record covers.
result<void> fingerprint_reader::take_over(storage::offset_range range,
                                           const window_query& window,
                                           index_run& run, next_block& next) {
  check_runs_below(range.end);
  auto kept = read_unrecorded(range);
  if (auto left = index_.run_from(range.first);
      kept.rows.empty() && left && left->first < kept.first)
    return failure{ec::not_ready, "a file of the index cannot be read now"};
  if (kept.first > range.first)
    next.unrecorded_until = time_before(kept.first, window.last_stored_at);
  next.expired_until = drop_expired(kept, window);
  if (kept.rows.empty())
    run.first = kept.first;
  else
    run = std::move(kept);
  return {};
}

result<next_block> fingerprint_reader::make_block(block_query query) {
  skips_damage_ = query.skips_damage;
  EVENTD_TRY(query.secret ? result<void>{} : find_last_block(query));
  const auto& window = query.window;
  auto end = window.log.end;
  auto from = std::clamp(query.kept_end, window.log.first, end);
  auto start = EVENTD_TRY(log_.start());
  next_block next;
  index_run run{.first = from,
                .secret = query.secret.value_or(hasher_.secret())};
  if (from < std::min(start, end)) {
    EVENTD_TRY(take_over({from, std::min(start, end)}, window, run, next));
  } else if (auto first = first_in_window(window); first > from) {
    run.first = first;
    if (auto time = time_at(log_offset{first.value - 1}))
      next.expired_until = time->wall;
  } else if (auto done = hash_events(run, end); !done) {
    return done.error();
  }
  next.end = run.end();
  next.secret = run.secret;
  if (!run.rows.empty()) {
    next.record = fingerprint_block::record_of(run);
    next.time = run.rows.back().time();
  }
  return next;
}

// -- where a window begins ----------------------------------------------------

std::optional<channel_time> fingerprint_reader::time_at(log_offset at) {
  if (auto place = log_.place_of(at); place && *place)
    return channel_time{(*place)->row.logged_at, (*place)->row.stored_at};
  auto run = read_removed({at, at + 1});
  if (!run || run->rows.empty())
    return std::nullopt;
  return run->rows.front().time();
}

/// Returns the start of the log if its rows are damaged.
log_offset fingerprint_reader::first_in_window(const window_query& query) {
  auto point = log_.retain({.age_ms = static_cast<uint64_t>(query.window_ms)},
                           query.now);
  return std::clamp(point ? point->start : log_offset{}, query.log.first,
                    query.log.end);
}

log_offset fingerprint_reader::recorded_end() const {
  return storage::removal_record::load(database_, channel_.shard, channel_.id)
    .end;
}

/// Runs of removed events cannot be compared with the log. But they are dropped
/// if the run after them turns out to be stale.
void fingerprint_reader::check_runs_below(log_offset start) {
  if (auto run = index_.run_from(start))
    index_.read(run->first, [](const auto&) { return result<void>{}; });
}

/// Returns a wall time by which all events below this offset were stored. The
/// channel's row has the time of its newest event at the last trim.
log_time fingerprint_reader::time_before(log_offset at, log_time newest) {
  if (auto time = time_at(at))
    newest = time->wall;
  auto row = storage::shard_state::channel_row_of(database_, channel_.shard,
                                                  channel_.id);
  return row && *row ? std::min(newest, (*row)->stored_at) : newest;
}

/// Returns the time up to which the index lacks events, or 0 if it has all.
log_time fingerprint_reader::last_unrecorded_gap(storage::offset_range range,
                                                 log_time newest) {
  if (range.first < range.end)
    check_runs_below(range.end);
  std::optional<log_offset> gap_end;
  for (auto at = range.first; at < range.end;) {
    auto run = index_.run_from(at);
    if (!run || run->first > at)
      gap_end = at = run ? std::min(run->first, range.end) : range.end;
    else if (read_index({at, at + 1}, /*is_brief=*/false))
      at = run->end;
    else
      gap_end = at = std::min(run->end, range.end);
  }
  return gap_end ? time_before(*gap_end, newest) : log_time{};
}

/// Moves the plan back to the first block that may be in the window.
void fingerprint_reader::plan_kept(const window_query& query,
                                   window_plan& plan) {
  if (auto all = block_range(); all && all->size() == 0)
    return;
  auto point = blocks().retain(
    {.age_ms = static_cast<uint64_t>(query.window_ms)}, query.now);
  auto first = point ? first_block({point->start, point->start + 1})
                     : maybe_block{point.error()};
  if (!first) {
    // The load begins just before the readable blocks, and reports the damage.
    skips_damage_ = true;
    first = find_block(/*from=*/{});
    if (first && *first)
      plan.first = std::min(plan.first, (*first)->block.range().first);
    plan.first.value -= plan.first.value > 0 ? 1 : 0;
  } else if (*first) {
    plan.first = std::min(plan.first, (*first)->block.range().first);
  }
}

window_plan fingerprint_reader::plan_window(const window_query& query) {
  auto whole = query;
  whole.log.first = {};
  auto first = first_in_window(whole);
  // The disk may lag behind the CHANNEL, even with the row of a new channel.
  // And a trim may have come since the request.
  auto stored = log_.start();
  auto start = stored && *stored != storage::no_offset
                 ? std::min(*stored, query.log.end)
                 : query.log.first;
  window_plan plan{std::max(first, start)};
  if (plan.first == start && start.value > 0) {
    auto recorded = recorded_end();
    plan.unrecorded_until
      = last_unrecorded_gap({recorded, plan.first}, query.last_stored_at);
    if (auto run = index_.run_from(recorded))
      plan.first = std::min(plan.first, std::max(recorded, run->first));
    plan_kept(query, plan);
  }
  if (query.log.end - plan.first > query.events_max) {
    plan.first = log_offset{query.log.end.value - query.events_max};
    auto time = time_at(plan.first);
    plan.cut_until = time ? time->wall : query.last_stored_at;
  }
  return plan;
}

} // namespace eventd::actors
