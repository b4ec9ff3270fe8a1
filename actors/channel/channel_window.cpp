// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The dedup window is a cache of the end of the log. The CHANNEL loads it when
// it needs it, and unloads it when memory is worth more (decision 32).

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/channel/channel.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

/// A window is loaded in such pieces, so that the others who need its READER
/// wait only briefly. A piece ends with an entry, so none is read twice.
constexpr uint64_t window_piece_bytes = uint64_t{256} << 10;

/// A window with less memory is never unloaded.
constexpr size_t small_window_bytes = size_t{16} << 10;

/// After so long without a publish, a window is unloaded if loading it again
/// reads little.
constexpr int64_t window_idle_ms = 120'000;
constexpr uint64_t idle_window_read_bytes_max = uint64_t{32} << 20;

/// Near the limit, windows that are idle for so long make room for the others.
constexpr int64_t crowded_window_idle_ms = 5'000;

} // namespace

channel_state::~channel_state() {
  if (counted_window_bytes_ > 0)
    reset_window({});
}

/// Empties the window. It then lacks the events from `unloaded` on.
void channel_state::reset_window(std::optional<log_offset> unloaded) {
  window_ = dedup_window{settings_.dedup_window_ms, limits::dedup_events_max};
  unloaded_ = window_.enabled() && unloaded != end_ ? unloaded : std::nullopt;
  count_window();
}

void channel_state::count_window() {
  auto before = std::exchange(counted_window_bytes_, window_.bytes());
  if (before != counted_window_bytes_)
    wiring_.stats->dedup_bytes += counted_window_bytes_ - before;
}

// -- loading ------------------------------------------------------------------

/// Asks where the window begins, as if it were a retention. Then loads it if a
/// publish waits, or if it has events below `needed_below`.
void channel_state::load_window(log_offset needed_below) {
  if (!unloaded_ || std::exchange(is_loading_, true))
    return;
  auto begin = [this, needed_below](log_offset first) {
    if (!unloaded_)
      return end_loading();
    auto most = std::min<uint64_t>(end_ - start_, limits::dedup_events_max);
    unloaded_ = std::clamp(std::max(first, *unloaded_),
                           log_offset{end_.value - most}, end_);
    if (parked_.empty() && *unloaded_ >= needed_below)
      return end_loading();
    ++wiring_.stats->dedup_loads;
    load_more(*unloaded_, {});
  };
  channel_settings window;
  window.retention_age_ms = settings_.dedup_window_ms;
  self_
    ->request(wiring_.reader, caf::infinite, atom::retain_v, info_, window,
              log_now())
    .then([begin](const trim_plan& plan) { begin(plan.start); },
          [begin](const caf::error&) { begin({}); });
}

/// @param batches what was read at `from`, if anything
void channel_state::load_more(log_offset from,
                              std::vector<event_batch> batches) {
  if (!unloaded_) // The window was switched off meanwhile.
    return end_loading();
  // The newest may not have their rows on the disk yet, but are in the tail.
  auto next = batches.empty() ? from : batches.back().end_offset();
  wiring_.tail->read(info_.id, next, static_cast<uint32_t>(end_ - next),
                     limits::tail_cache_bytes_max, batches);
  for (const auto& batch : batches) {
    for (size_t i = 0; i < batch.size(); ++i)
      window_.add(batch[i], batch.first_offset + i, batch.logged_at);
    from = batch.end_offset();
  }
  count_window();
  if (from >= end_) {
    unloaded_.reset();
    return end_loading();
  }
  stored_read_request what{
    info_, {from, limits::dedup_events_max, window_piece_bytes}, end_};
  self_->request(wiring_.reader, caf::infinite, atom::read_v, what)
    .then(
      [this, from](read_result& x) { load_more(from, std::move(x.batches)); },
      [this, from](const caf::error& why) { load_past(from, why); });
}

/// Skips events that are damaged or gone. Readers report the damage.
void channel_state::load_past(log_offset from, const caf::error& why) {
  auto x = from_caf(why);
  if (x == ec::corrupt_record && x.offset) {
    corrupt_offset_ = corrupt_offset_.value_or(*x.offset);
    report(false);
    load_more(std::max(from, log_offset{*x.offset}) + 1, {});
  } else if (x == ec::offset_trimmed && x.offset > from.value) {
    load_more(log_offset{*x.offset}, {});
  } else {
    // Without its window the channel would store repeats.
    end(why);
  }
}

void channel_state::end_loading() {
  is_loading_ = false;
  if (auto plan = std::exchange(held_trim_, std::nullopt))
    trim(*plan);
  take_parked();
}

// -- unloading ----------------------------------------------------------------

bool channel_state::has_large_window() const {
  return window_.bytes() > small_window_bytes && window_.size() > 0;
}

/// Unloads the window if it is idle or memory is short, but only if the log has
/// all of its events.
void channel_state::limit_window(int64_t idle_ms) {
  auto all = wiring_.stats->dedup_bytes.load(std::memory_order_relaxed);
  auto most = limits::dedup_bytes_max;
  auto is_short
    = all > (idle_ms >= crowded_window_idle_ms ? most / 4 * 3 : most);
  if (!is_short && idle_ms < window_idle_ms)
    return;
  if (!has_large_window() || memory_ || !ready_ || is_loading_ || trimming_
      || next_ != end_ || window_.oldest() < start_)
    return;
  auto event_bytes = (bytes_end_ - bytes_below_) / (end_ - start_);
  if ((is_short && idle_ms >= crowded_window_idle_ms)
      || event_bytes * window_.size() <= idle_window_read_bytes_max)
    reset_window(window_.oldest());
}

} // namespace eventd::actors
