// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/dedup_memory.hpp"

#include <algorithm>

namespace eventd::actors {

size_t dedup_memory::recent_max() const {
  const auto& index = host_.wiring().index;
  return (index ? index->tuning : storage::index_tuning{}).recent_events;
}

log_offset dedup_memory::oldest() const {
  if (older_ && !older_->empty())
    return older_->oldest().offsets.first;
  return recent_.size() > 0 ? recent_.oldest().at : log_.end();
}

std::optional<storage::offset_range>
dedup_memory::run_from(log_offset at) const {
  const auto& index = host_.wiring().index;
  return index ? index->files.run_from(host_.info().id, at) : std::nullopt;
}

log_offset dedup_memory::indexed_end(log_offset from) const {
  for (auto run = run_from(from); run && run->first <= from;
       run = run_from(from))
    from = run->end;
  return std::min(from, log_.end());
}

// -- the channel's share ------------------------------------------------------

size_t dedup_memory::allowance() {
  update_charge();
  has_share_ = true;
  return host_.stats().dedup_shares.allowance(this,
                                              std::max(bytes(), wanted_bytes_));
}

void dedup_memory::leave_shares() {
  if (std::exchange(has_share_, false))
    host_.stats().dedup_shares.leave(this);
}

uint64_t dedup_memory::events_max(uint64_t wanted) {
  if (wanted <= recent_max())
    return recent_max();
  // Other windows take seconds to free memory, so it may overdraw the pool.
  const auto& pool = charge_.budget();
  auto most = pool.bytes_max() / 2 * 3;
  auto bytes = std::min(allowance(), most - std::min(most, pool.used()));
  if (wanted_bytes_ == 0)
    leave_shares();
  return std::clamp<uint64_t>(bytes / dedup_filter::event_bytes_max,
                              recent_max(), dedup_filter::offsets_max);
}

void dedup_memory::want(uint64_t events) {
  wanted_bytes_
    = events > recent_max() ? events * dedup_filter::event_bytes_max : 0;
  if (wanted_bytes_ > 0)
    allowance();
}

// -- changes ------------------------------------------------------------------

void dedup_memory::clear() {
  window_ms_ = host_.settings().longest_window_ms();
  recent_
    = dedup_window{window_ms_, dedup_window::events_limit, hasher_.secret()};
  older_ = nullptr;
  next_size_check_ = recent_max() + 1;
  wanted_bytes_ = 0;
  leave_shares();
  update_charge();
}

void dedup_memory::set_window(int64_t window_ms) {
  window_ms_ = window_ms;
  recent_.set_window(window_ms);
}

void dedup_memory::reserve_older(uint64_t events) {
  older_ = events > 0 ? std::make_unique<dedup_filter>(events) : nullptr;
  wanted_bytes_ = 0;
  update_charge();
}

void dedup_memory::add_older(const storage::index_run& run, log_time newest) {
  std::vector<dedup_filter::entry> entries;
  entries.reserve(run.rows.size());
  for (size_t i = 0; i < run.rows.size(); ++i)
    each_fingerprint(run.rows[i], [&](const fingerprint& print) {
      entries.push_back({hasher_.filter_hash(print), run.first + i});
    });
  if (!entries.empty())
    older_->add(entries, newest);
}

void dedup_memory::expire(log_time now) {
  limit(now);
  update_charge();
}

/// Whether these events are gone, so that a filter hit could not be checked.
bool dedup_memory::is_gone(storage::offset_range events) const {
  return events.end <= log_.start()
         && host_.settings().fingerprints_kept_ms() == 0;
}

/// Moves the oldest fingerprints into the filter. That is possible only while
/// they are on disk, because each hit is checked there.
void dedup_memory::demote() {
  auto is_surplus = [this] { return recent_.size() > recent_max(); };
  auto is_kept = host_.settings().fingerprints_kept_ms() > 0;
  while (log_.in_memory() && !is_kept && is_surplus())
    drop_recent(dedup_loss::memory);
  if (log_.in_memory())
    return;
  while (is_surplus() && !is_kept && recent_.oldest().at < log_.start())
    drop_recent(dedup_loss::retention);
  std::vector<dedup_filter::entry> entries;
  log_time newest;
  while (is_surplus() && recent_.oldest().at < log_.end()) {
    auto [at, seen] = recent_.oldest();
    newest = std::max(newest, seen);
    entries.push_back({hasher_.filter_hash(recent_.take_oldest()), at});
  }
  if (entries.empty())
    return;
  if (!older_)
    older_ = std::make_unique<dedup_filter>();
  older_->add(entries, newest);
}

void dedup_memory::drop_older(dedup_loss cause) {
  note_loss(older_->oldest().newest, cause);
  older_->drop_oldest();
}

void dedup_memory::drop_recent(dedup_loss cause) {
  note_loss(recent_.oldest().seen, cause);
  recent_.take_oldest();
}

/// Forgets the events that have expired, and those that do not fit.
void dedup_memory::limit(log_time now) {
  auto has_older = [this] { return older_ && !older_->empty(); };
  recent_.expire(now);
  demote();
  while (has_older() && older_->oldest().newest + window_ms_ <= now)
    drop_older(dedup_loss::expiry);
  while (has_older() && is_gone(older_->oldest().offsets))
    drop_older(dedup_loss::retention);
  if (has_older() || recent_.size() > recent_max()) {
    auto bytes_max = allowance();
    auto older_max = (bytes_max - std::min(bytes_max, recent_.bytes()))
                     / dedup_filter::event_bytes_max;
    while (has_older()
           && (older_->size() > older_max
               || older_->end() - oldest() > dedup_filter::offsets_max))
      drop_older(dedup_loss::memory);
    while (recent_.size() > recent_max() && recent_.bytes() > bytes_max)
      drop_recent(dedup_loss::memory);
  } else if (wanted_bytes_ == 0) {
    leave_shares();
  }
  if (has_older())
    older_->compact();
  else
    older_ = nullptr;
  // Demote events in batches, because that lets the filter prefetch its slots.
  next_size_check_
    = std::max(recent_.size(), recent_max()) + recent_max() / 64 + 1;
}

// -- status -------------------------------------------------------------------

void dedup_memory::note_loss(log_time until, dedup_loss cause) {
  // An event enters the window before its entry gets the time that users see.
  constexpr int64_t stored_later_ms = 1'000;
  auto is_early = cause == dedup_loss::memory || cause == dedup_loss::retention;
  losses_.note_loss(static_cast<int64_t>(until.value)
                      + (is_early ? stored_later_ms : 0),
                    cause);
  if (cause != dedup_loss::expiry)
    log_.report_soon();
}

dedup_report dedup_memory::report() const {
  const auto& settings = host_.settings();
  auto report = losses_;
  report.window_ms = std::min(window_ms_, settings.dedup_window_ms);
  report.is_set = settings.is_dedup_window_set;
  // Events from before the first source cannot be its retries.
  if (const auto& retrying = settings.retrying; retrying.window_ms > 0)
    report.retry_window_ms = std::clamp<int64_t>(
      host_.wiring().wall_ms() - retrying.since_ms, 1, retrying.window_ms);
  report.note_loss(static_cast<int64_t>(recent_.expired_until().value),
                   dedup_loss::expiry);
  return report;
}

} // namespace eventd::actors
