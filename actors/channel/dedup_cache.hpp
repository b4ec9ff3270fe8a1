// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <map>
#include <unordered_map>

#include "actors/channel/append_pipeline.hpp"
#include "actors/channel/committed_log.hpp"
#include "actors/channel/dedup_memory.hpp"
#include "actors/channel/fingerprint_keeper.hpp"
#include "actors/channel/pending_append.hpp"

namespace eventd::actors {

/// Keeps the dedup window as a cache of the data on disk. It loads the window
/// on demand, and unloads it if it is idle or memory is short. Before an
/// event counts as a duplicate, it checks that the original can still be read,
/// and compares the two (decision 32).
class dedup_cache {
public:
  /// @param resume is called when a load or a check that had to wait has ended
  dedup_cache(const channel_host& host, committed_log& log,
              const fingerprint_keeper& keeper, const append_pipeline& appends,
              std::function<void()> resume);
  dedup_cache(const dedup_cache&) = delete;

  bool is_loaded() const { return !unloaded_ && !is_outdated_; }
  bool lacks_below(log_offset end) const {
    return unloaded_ && *unloaded_ < end;
  }
  bool is_large() const;
  int64_t used_ms() const { return used_ms_; }

  /// Call it when the channel knows its offsets and its log time.
  void start();
  void configure();

  /// Whether all duplicates in this append are known. If not, call `prepare`.
  bool can_place(pending_append& pending) {
    return !is_reading_ && is_loaded() && (!enabled() || screen(pending));
  }

  /// Starts the load or the check that `can_place` waits for.
  /// @param next the offset that the next event will get
  /// @returns true if it is done already, so that `resume` will not be called
  bool prepare(log_offset next);

  /// Gives the new events of an append the offsets from `first` on.
  /// @pre `can_place` has just returned true, or the append is empty
  void place(pending_append& pending, log_offset first);
  /// Call it if an append is not placed although `can_place` has allowed that.
  void forget_checks();

  void forget_from(log_offset first) { memory_.recent().forget_from(first); }
  void expire();

  /// Asks the READER where the window begins. Then loads the window if a
  /// publish waits, or if the window has events below `needed_below`.
  void load(log_offset needed_below = {});

  /// Forces a reload of the window before the next append.
  void outdate() { is_outdated_ = enabled(); }

  /// Unloads the window if it is idle, or if memory is short.
  /// @pre no append or trim is in flight
  void unload_if_due(int64_t idle_ms);

private:
  struct fingerprint_hash {
    size_t operator()(const fingerprint& print) const { return print.low; }
  };

  bool enabled() const { return memory_.recent().enabled(); }

  /// The window's clock begins at the wall time, and never jumps.
  log_time time_at(int64_t steady_ms) const {
    return log_time{static_cast<uint64_t>(clock_base_ms_ + steady_ms)};
  }
  log_time from_wall(log_time wall) const;
  log_time seen_at(const storage::index_row& row, channel_time now) const;

  /// Empties the window. It then lacks the events from `unloaded` on.
  void reset(std::optional<log_offset> unloaded);
  void reload();
  void plan_for_status();
  int64_t unused_ms(const pending_append& pending) const;
  bool screen(pending_append& pending);
  bool find_older(pending_append& pending);
  bool check_originals(pending_append& pending);
  void check_original(pending_append& pending, size_t i, log_offset at);
  void forget_originals();
  event_batch events_in_memory(log_offset at) const;
  void begin_load(const window_plan& plan, log_offset needed_below);
  /// @returns false if it has to wait for the READER
  bool read_on();
  void ask_for_rows(storage::offset_range range, bool skips_damage = false);
  void read_on_and_resume();
  void take(const storage::index_run& run, bool skips_damage = false);
  void note_gap(storage::offset_range gap, bool is_damaged);
  void take_originals(const storage::index_run& run);
  void take_loaded(const storage::index_run& run);
  void take_checked(const storage::index_run& run);
  void skip_damage(storage::offset_range range, const caf::error& why);
  void end_reading();
  void note_skipped(log_time until);
  dedup_report report() const;

  const channel_host& host_;
  committed_log& log_;
  const fingerprint_keeper& keeper_;
  const append_pipeline& appends_;
  std::function<void()> resume_;
  event_finder finder_ = [this](log_offset at) { return events_in_memory(at); };
  dedup_memory memory_{host_, log_};
  bool is_started_ = false;
  int64_t clock_base_ms_ = 0;
  int64_t used_ms_ = 0;                ///< When the last append was placed.
  std::optional<log_offset> unloaded_; ///< Events from here on are not loaded.
  /// The window is loaded again before the next append.
  bool is_outdated_ = false;
  bool is_reading_ = false;
  uint64_t resets_ = 0; ///< Answers from before a reset are ignored.
  /// The offsets that the load or check has yet to read, the next ones last.
  std::vector<storage::offset_range> unread_;
  log_offset last_block_;  ///< The fingerprint log block last read.
  log_offset recent_from_; ///< A load puts earlier events in the older part.
  std::optional<dedup_loss> skipped_; ///< Why the load has skipped some rows.
  /// The filter hits of the next append, and the newest stored copy of each.
  std::unordered_map<fingerprint, std::optional<dedup_window::stamp>,
                     fingerprint_hash>
    checked_;

  struct original {
    fingerprint print;
    bool is_intact = true;
    bool is_read = false;
    /// The published events of `repeating_` that have its key. Once it is read,
    /// only those that differ from it. Sorted.
    std::vector<size_t> repeats = {};
  };
  /// The stored events of which the next append has duplicates.
  std::map<log_offset, original> originals_;
  event_batch repeating_;        ///< The events of that append.
  bool reads_originals_ = false; ///< `unread_` lists the `originals_`.

  /// Other nodes have hashed some of the removed events, with these secrets.
  std::vector<sip_words> other_secrets_;
};

} // namespace eventd::actors
