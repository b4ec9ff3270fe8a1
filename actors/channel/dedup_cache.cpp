// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/dedup_cache.hpp"

#include <algorithm>

namespace eventd::actors {

using storage::index_run;

namespace {

/// A window that uses less memory than this is never unloaded.
constexpr size_t small_window_bytes = size_t{16} << 10;

/// After this long without a publish, a window is unloaded if loading it again
/// would read little of the log.
constexpr int64_t window_idle_ms = 120'000;
constexpr uint64_t idle_window_read_bytes_max = uint64_t{32} << 20;

/// Near the memory limit, a window is unloaded after this much idle time.
constexpr int64_t crowded_window_idle_ms = 5'000;

/// Sorts the ranges from the last to the first, and joins those that touch.
void join_ranges(std::vector<storage::offset_range>& ranges) {
  std::ranges::sort(ranges, std::greater{}, &storage::offset_range::first);
  size_t kept = 0;
  for (auto range : ranges)
    if (kept > 0 && range.end >= ranges[kept - 1].first)
      ranges[kept - 1].first = range.first;
    else if (range.first < range.end)
      ranges[kept++] = range;
  ranges.resize(kept);
}

} // namespace

dedup_cache::dedup_cache(const channel_host& host, committed_log& log,
                         const fingerprint_keeper& keeper,
                         const append_pipeline& appends,
                         std::function<void()> resume)
  : host_(host), log_(log), keeper_(keeper), appends_(appends),
    resume_(std::move(resume)) {
  log.dedup_state = [this] { return report(); };
}

// -- lifecycle ----------------------------------------------------------------

void dedup_cache::start() {
  is_started_ = true;
  clock_base_ms_ = host_.wiring().wall_ms() - host_.now_ms();
  reset(log_offset{0});
  if (log_.in_memory())
    memory_.note_loss(time_at(host_.now_ms()), dedup_loss::restart);
  plan_for_status();
}

void dedup_cache::configure() {
  auto window_ms = host_.settings().longest_window_ms();
  auto is_longer = window_ms > memory_.window_ms();
  if (!is_started_)
    return;
  log_.report_soon();
  if (enabled() != (window_ms > 0))
    reset(/*unloaded=*/{});
  memory_.set_window(window_ms);
  // If the log lacks some events of the window, it has no older ones either.
  if (is_longer && unloaded_)
    reload();
  else if (is_longer && !log_.in_memory() && memory_.oldest() >= log_.start())
    is_outdated_ = true;
  plan_for_status();
}

void dedup_cache::reload() {
  reset(log_offset{0});
  memory_.forget_losses();
}

void dedup_cache::reset(std::optional<log_offset> unloaded) {
  ++resets_;
  memory_.clear();
  checked_.clear();
  forget_originals();
  other_secrets_.clear();
  reads_originals_ = false;
  unread_.clear();
  skipped_.reset();
  is_outdated_ = false;
  unloaded_ = enabled() && unloaded != log_.end() ? unloaded : std::nullopt;
}

/// Until the first publish, only a plan tells how far the window reaches.
void dedup_cache::plan_for_status() {
  const auto& settings = host_.settings();
  if (settings.fingerprints_kept_ms() > 0
      || settings.dedup_outlasts_retention())
    load();
}

void dedup_cache::expire() {
  if (!is_reading_)
    memory_.expire(time_at(host_.now_ms()));
}

bool dedup_cache::is_large() const {
  return memory_.bytes() > small_window_bytes && memory_.oldest() < log_.end();
}

void dedup_cache::unload_if_due(int64_t idle_ms) {
  if (is_outdated_ && !is_reading_) {
    reload();
    return plan_for_status();
  }
  const auto& pool = host_.stats().pool(memory_pool::dedup_windows);
  auto is_idle = idle_ms >= crowded_window_idle_ms;
  auto is_short = pool.used() > pool.bytes_max() / 4 * (is_idle ? 3 : 4);
  if (!is_short && idle_ms < window_idle_ms)
    return;
  // A window with an older part keeps within its share of the memory instead.
  auto oldest = memory_.oldest();
  if (!is_large() || memory_.older() || log_.in_memory() || is_reading_
      || oldest < log_.start())
    return;
  auto event_bytes = log_.bytes() / (log_.end() - log_.start());
  auto unindexed = log_.end() - memory_.indexed_end(oldest);
  if ((is_short && is_idle)
      || event_bytes * unindexed <= idle_window_read_bytes_max)
    reset(oldest);
}

dedup_report dedup_cache::report() const {
  auto report = memory_.report();
  // The wall clock may have been set since the start.
  if (report.lost_until_ms != 0)
    report.lost_until_ms
      += host_.wiring().wall_ms() - host_.now_ms() - clock_base_ms_;
  // Retention cuts a window only if nobody has set the window's length.
  if (keeper_.keeps() && report.cause == dedup_loss::retention)
    report.cause = dedup_loss::expiry;
  if (const auto& removed = keeper_.record();
      keeper_.keeps() || lacks_below(log_.start()))
    report.note_loss(static_cast<int64_t>(removed.lost_until.value),
                     removed.cause);
  return report;
}

log_time dedup_cache::from_wall(log_time wall) const {
  auto age_ms = host_.wiring().wall_ms() - static_cast<int64_t>(wall.value);
  return wall.value == 0 ? wall : time_at(host_.now_ms() - age_ms);
}

// -- appends ------------------------------------------------------------------

/// Returns how much of the window's oldest part does not count for this append.
int64_t dedup_cache::unused_ms(const pending_append& pending) const {
  return pending.looks_far_back
           ? 0
           : memory_.window_ms() - host_.settings().dedup_window_ms;
}

void dedup_cache::place(pending_append& pending, log_offset first) {
  EVENTD_ASSERT(is_loaded() || pending.batch.empty());
  used_ms_ = host_.now_ms();
  auto now = time_at(used_ms_);
  auto& recent = memory_.recent();
  pending.place(first, recent, now, unused_ms(pending), &finder_);
  if (pending.batch.empty())
    return;
  for (size_t i = 0; pending.command && i < pending.batch.size(); ++i)
    if (auto at = recent.find(pending.batch[i], now); at && *at >= first)
      recent.add_unmarked(pending.batch[i], *at, now);
  forget_checks();
  memory_.after_append(now);
}

void dedup_cache::forget_checks() {
  if (!checked_.empty())
    checked_ = {};
  if (!originals_.empty())
    forget_originals();
}

void dedup_cache::forget_originals() {
  originals_.clear();
  repeating_ = {};
}

/// Notes what must be read from disk before the append can be placed.
/// @returns true if nothing must be read
bool dedup_cache::screen(pending_append& pending) {
  pending.take_prints(memory_.recent());
  pending.older_copies.clear();
  if ((memory_.older() || !other_secrets_.empty()) && !find_older(pending))
    return false;
  return log_.in_memory() || check_originals(pending);
}

/// Finds the copies that the recent part lacks under this node's secret. A hit
/// of the filter counts only when it has been checked on disk.
bool dedup_cache::find_older(pending_append& pending) {
  auto* older = memory_.older();
  const auto& hasher = memory_.hasher();
  for (size_t i = 0; older && i < pending.prints.size(); ++i)
    older->prefetch(hasher.filter_hash(pending.prints[i]));
  auto now = time_at(host_.now_ms());
  auto asked_at = now + unused_ms(pending);
  pending.older_copies.resize(pending.prints.size());
  std::vector<fingerprint> prints(1 + other_secrets_.size());
  for (size_t i = 0; i < pending.prints.size(); ++i) {
    prints[0] = pending.prints[i];
    auto known = unread_.size();
    for (size_t k = 1; k < prints.size(); ++k) {
      prints[k] = fingerprint_of(pending.batch[i], other_secrets_[k - 1]);
      if (auto at = memory_.recent().find(prints[k], asked_at))
        pending.older_copies[i] = at;
    }
    for (size_t k = 0; older && k < prints.size(); ++k)
      older->find(hasher.filter_hash(prints[k]), unread_);
    if (unread_.size() == known || memory_.recent().find(prints[0], now)) {
      unread_.resize(known);
      continue;
    }
    auto is_new = false;
    for (const auto& print : prints) {
      auto [hit, is_added] = checked_.try_emplace(print);
      is_new = is_new || is_added;
      if (hit->second && hit->second->seen + memory_.window_ms() > asked_at)
        pending.older_copies[i] = hit->second->at;
    }
    if (!is_new)
      unread_.resize(known);
  }
  return unread_.empty();
}

/// A publisher may delete its own copy after the answer. So an event counts as
/// a duplicate only if its original can still be read.
bool dedup_cache::check_originals(pending_append& pending) {
  pending.findings.reset();
  // Another append may have overtaken the one that asked for them.
  if (!originals_.empty()
      && (repeating_.records().data() != pending.batch.records().data()
          || repeating_.size() != pending.batch.size()))
    forget_originals();
  const auto& recent = memory_.recent();
  auto has_copies
    = !pending.older_copies.empty() || recent.has_any(pending.prints);
  auto asked_at
    = has_copies ? time_at(host_.now_ms()) + unused_ms(pending) : log_time{};
  for (size_t i = 0; has_copies && i < pending.prints.size(); ++i) {
    auto is_older = !pending.older_copies.empty() && pending.older_copies[i];
    auto at = is_older ? pending.older_copies[i]
                       : recent.find(pending.prints[i], asked_at);
    if (at && *at < log_.end())
      check_original(pending, i, *at);
  }
  if (pending.findings)
    std::ranges::sort(pending.findings->lost);
  reads_originals_ = !unread_.empty();
  return unread_.empty();
}

event_batch dedup_cache::events_in_memory(log_offset at) const {
  if (at >= log_.end())
    return appends_.events_around(at);
  if (!log_.in_memory() || log_.erased().contains(at))
    return {};
  auto batches = log_.read_memory({at, 1, UINT64_MAX});
  return batches.empty() ? event_batch{} : std::move(batches.front());
}

void dedup_cache::check_original(pending_append& pending, size_t i,
                                 log_offset at) {
  if (!originals_.contains(at)) {
    if (at < log_.start())
      return;
    if (originals_.empty())
      repeating_ = pending.batch;
    originals_[at] = {pending.prints[i]};
    unread_.push_back({at, at + 1});
  }
  auto& known = originals_[at];
  if (!known.is_intact) {
    pending.own_findings().lost.push_back(at);
    if (!pending.older_copies.empty())
      pending.older_copies[i].reset();
  } else if (!known.is_read) {
    if (pending.is_publish
        && (known.repeats.empty() || known.repeats.back() < i))
      known.repeats.push_back(i);
  } else if (std::ranges::binary_search(known.repeats, i) && at >= log_.start()
             && !log_.erased().contains(at)) {
    pending.own_findings().others.emplace_back(i, at);
  }
}

bool dedup_cache::prepare(log_offset next) {
  if (is_reading_ || (is_outdated_ && next != log_.end()))
    return false;
  if (is_outdated_) {
    reload();
    return true;
  }
  if (unloaded_) {
    load();
    return false;
  }
  join_ranges(unread_);
  is_reading_ = !read_on();
  host_.stats().dedup_checks += is_reading_ ? 1 : 0;
  return !is_reading_;
}

void dedup_cache::take_checked(const index_run& run) {
  auto now = host_.time();
  for (size_t i = 0; i < run.rows.size(); ++i)
    each_fingerprint(run.rows[i], [&](const fingerprint& print) {
      if (auto hit = checked_.find(print); hit != checked_.end())
        hit->second
          = dedup_window::stamp{run.first + i, seen_at(run.rows[i], now)};
    });
}

void dedup_cache::take_originals(const index_run& run) {
  for (auto known = originals_.lower_bound(run.first);
       known != originals_.end() && known->first < run.end(); ++known) {
    auto& expected = known->second;
    expected.is_intact = false;
    each_fingerprint(run.rows[known->first - run.first],
                     [&expected](const fingerprint& print) {
                       expected.is_intact |= print == expected.print;
                     });
  }
  reuse_check check;
  for (const auto& batch : run.events)
    for (auto known = originals_.lower_bound(batch.first_offset);
         known != originals_.end() && known->first < batch.end_offset();
         ++known) {
      auto stored = batch[known->first - batch.first_offset];
      known->second.is_read = true;
      std::erase_if(known->second.repeats, [&](size_t i) {
        return !check.reuses_id(repeating_[i], stored, known->first);
      });
    }
}

// -- loading ------------------------------------------------------------------

log_time dedup_cache::seen_at(const storage::index_row& row,
                              channel_time now) const {
  auto age_ms = storage::age_ms(row.time(), now);
  auto time = time_at(host_.now_ms()).value;
  return log_time{time - std::min(time, age_ms)};
}

void dedup_cache::load(log_offset needed_below) {
  if (!unloaded_ || std::exchange(is_reading_, true))
    return;
  window_query query{
    host_.info(),          {log_.start(), log_.end()},
    log_.last_stored_at(), memory_.window_ms(),
    host_.time(),          memory_.events_max(log_.end() - *unloaded_)};
  host_.ask(host_.reader(), atom::plan_dedup_v, query)
    .then(
      [this, needed_below, resets = resets_](const window_plan& plan) {
        resets == resets_ ? begin_load(plan, needed_below) : end_reading();
      },
      [this](const caf::error& why) { host_.stop(why); });
}

void dedup_cache::begin_load(const window_plan& plan, log_offset needed_below) {
  if (*unloaded_ < log_.start()) {
    log_.report_soon();
    if (!keeper_.keeps())
      memory_.note_loss(from_wall(keeper_.record().lost_until),
                        dedup_loss::expiry);
    if (auto until = keeper_.unrecorded_until(plan.unrecorded_until);
        until.value != 0)
      memory_.note_loss(from_wall(until), keeper_.keeps() ? dedup_loss::upgrade
                                                          : dedup_loss::expiry);
  }
  if (*unloaded_ < plan.first && plan.cut_until.value != 0)
    memory_.note_loss(from_wall(plan.cut_until), dedup_loss::memory);
  unloaded_ = std::min(std::max(plan.first, *unloaded_), log_.end());
  auto events = log_.end() - *unloaded_;
  memory_.want(events);
  if (appends_.parked().empty() && *unloaded_ >= needed_below)
    return end_reading();
  ++host_.stats().dedup_loads;
  // Other windows may have claimed their shares since the plan.
  if (auto most = memory_.events_max(events); events > most) {
    events = most;
    skipped_ = dedup_loss::memory;
  }
  auto recent = std::min<uint64_t>(events, memory_.recent_max());
  recent_from_ = log_offset{log_.end().value - recent};
  memory_.reserve_older(events - recent);
  unread_ = {{recent_from_, log_.end()},
             {log_offset{log_.end().value - events}, recent_from_}};
  read_on_and_resume();
}

/// If the load has skipped events, notes that those before this time are lost.
void dedup_cache::note_skipped(log_time until) {
  if (auto cause = std::exchange(skipped_, {}))
    memory_.note_loss(until, *cause);
}

void dedup_cache::take_loaded(const index_run& run) {
  auto now = host_.time();
  auto is_older = run.first < recent_from_;
  note_skipped(seen_at(is_older ? run.rows.back() : run.rows.front(), now));
  if (is_older)
    return memory_.add_older(run, seen_at(run.rows.back(), now));
  for (size_t i = 0; i < run.rows.size(); ++i)
    each_fingerprint(run.rows[i], [&](const fingerprint& print) {
      memory_.recent().add(print, {run.first + i, seen_at(run.rows[i], now)});
    });
}

// -- reading rows, for a load or a check --------------------------------------

bool dedup_cache::read_on() {
  constexpr uint64_t piece_events = 8'192;
  while (!unread_.empty()) {
    auto range = unread_.back();
    if (range.first >= range.end) {
      unread_.pop_back();
      continue;
    }
    // The newest events may not have their rows on the disk yet.
    auto count = static_cast<uint32_t>(std::min(range.size(), piece_events));
    index_run run{.first = range.first, .secret = memory_.hasher().secret()};
    run.events = log_.read_memory({range.first, count, UINT64_MAX});
    for (const auto& batch : run.events)
      memory_.hasher().add_rows(batch, run);
    if (run.rows.empty()) {
      ask_for_rows(range);
      return false;
    }
    take(run);
  }
  unloaded_.reset();
  reads_originals_ = false;
  note_skipped(from_wall(log_.last_stored_at()));
  memory_.update_charge();
  return true;
}

void dedup_cache::read_on_and_resume() {
  if (read_on())
    end_reading();
}

void dedup_cache::ask_for_rows(storage::offset_range range, bool skips_damage) {
  auto is_brief = unloaded_ && range.first < recent_from_;
  host_
    .ask(host_.reader(), atom::read_v,
         rows_query{host_.info(), range, is_brief, reads_originals_,
                    skips_damage, last_block_})
    .then(
      [this, range, is_brief, skips_damage,
       resets = resets_](const index_run& run) {
        if (resets != resets_)
          return end_reading();
        // In a long load, the READER gets the next rows while we add these.
        auto asks_ahead = is_brief && run.end() < range.end
                          && log_.read_memory({run.end(), 1, 1}).empty();
        if (asks_ahead)
          ask_for_rows({run.end(), range.end});
        take(run, skips_damage);
        if (!asks_ahead)
          read_on_and_resume();
      },
      [this, range, skips_damage, resets = resets_](const caf::error& why) {
        if (resets != resets_)
          return end_reading();
        skips_damage ? host_.stop(why) : skip_damage(range, why);
      });
}

void dedup_cache::take(const index_run& run, bool skips_damage) {
  if (auto from = std::exchange(unread_.back().first, run.end());
      run.first > from)
    note_gap({from, run.first}, skips_damage);
  if (run.rows.empty())
    return;
  last_block_ = run.last_block;
  if (run.secret != memory_.hasher().secret()
      && std::ranges::find(other_secrets_, run.secret)
           == other_secrets_.end()) {
    other_secrets_.push_back(run.secret);
    checked_.clear(); // It lacks the fingerprints with this secret.
  }
  if (reads_originals_)
    take_originals(run);
  else
    unloaded_ ? take_loaded(run) : take_checked(run);
}

/// Damaged events leave no gap in the window, because they may be sent again.
/// The `removal_record` already reports the gaps that it covers.
void dedup_cache::note_gap(storage::offset_range gap, bool is_damaged) {
  if (reads_originals_) {
    for (auto known = originals_.lower_bound(gap.first);
         known != originals_.end() && known->first < gap.end; ++known)
      known->second.is_intact = !is_damaged;
    return;
  }
  auto is_recorded = keeper_.keeps() && gap.end <= keeper_.record().end;
  if (is_damaged ? gap.first >= log_.start() : is_recorded)
    return;
  auto cause = is_damaged        ? dedup_loss::damage
               : keeper_.keeps() ? dedup_loss::upgrade
                                 : dedup_loss::retention;
  if (unloaded_)
    skipped_ = cause;
  else if (const auto* older = memory_.older())
    if (auto time = older->time_at(log_offset{gap.end.value - 1}))
      memory_.note_loss(*time, cause);
}

/// The READER has already tried to repair the damage.
void dedup_cache::skip_damage(storage::offset_range range,
                              const caf::error& why) {
  auto problem = from_caf(why);
  if (problem == ec::io_error && reads_originals_) {
    take({range.end}, /*skips_damage=*/true);
    return read_on_and_resume();
  }
  if (problem != ec::corrupt_record)
    return host_.stop(why); // Without its window it would store duplicates.
  if (problem.offset)
    log_.note_damage(*problem.offset);
  ask_for_rows(range, /*skips_damage=*/true);
}

void dedup_cache::end_reading() {
  EVENTD_ASSERT(is_reading_);
  is_reading_ = false;
  resume_();
}

} // namespace eventd::actors
