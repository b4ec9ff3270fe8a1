// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/channel/committed_log.hpp"
#include "actors/channel/dedup_filter.hpp"
#include "actors/channel/dedup_window.hpp"
#include "actors/channel/event_hasher.hpp"

namespace eventd::actors {

/// The in-memory part of a dedup window: the fingerprints of the recent
/// events, and a filter for the older ones. It keeps both within the channel's
/// share of the node's memory, and knows which events it has had to forget.
/// All times are by the window's own clock.
class dedup_memory {
public:
  dedup_memory(const channel_host& host, committed_log& log)
    : host_(host), log_(log), hasher_(host.wiring().index.get()) {}
  ~dedup_memory() { leave_shares(); }
  dedup_memory(const dedup_memory&) = delete;

  const event_hasher& hasher() const { return hasher_; }
  dedup_window& recent() { return recent_; }
  const dedup_window& recent() const { return recent_; }
  /// Null unless the window has more than `recent_max` events.
  dedup_filter* older() { return older_.get(); }
  int64_t window_ms() const { return window_ms_; }
  size_t bytes() const {
    return recent_.bytes() + (older_ ? older_->bytes() : 0);
  }

  /// A window is never cut below this many events.
  size_t recent_max() const;
  /// Returns how many events fit into the channel's share of memory now, if the
  /// window asks for `wanted` events.
  uint64_t events_max(uint64_t wanted);
  /// Claims a share for a window that is not loaded yet.
  void want(uint64_t events);
  /// Returns the first offset in the window, or else the end of the log.
  log_offset oldest() const;
  /// Returns how far the lookup index reaches from this offset without a gap.
  log_offset indexed_end(log_offset from) const;

  /// Forgets all events, and takes the length from the channel's settings.
  void clear();
  void set_window(int64_t window_ms);
  void reserve_older(uint64_t events);
  void add_older(const storage::index_run& run, log_time newest);
  void update_charge() { charge_.set(bytes()); }

  void after_append(log_time now) {
    if (recent_.size() >= next_size_check_)
      limit(now);
    update_charge();
  }

  void expire(log_time now);

  void note_loss(log_time until, dedup_loss cause);
  /// Call it before a reload, which finds the missing events again.
  void forget_losses() { losses_ = {}; }
  dedup_report report() const;

private:
  void limit(log_time now);
  void demote();
  bool is_gone(storage::offset_range events) const;
  std::optional<storage::offset_range> run_from(log_offset at) const;
  void drop_older(dedup_loss cause);
  void drop_recent(dedup_loss cause);
  size_t allowance();
  void leave_shares();

  const channel_host& host_;
  committed_log& log_;
  event_hasher hasher_;
  int64_t window_ms_ = 0;
  dedup_window recent_;
  std::unique_ptr<dedup_filter> older_;
  size_t next_size_check_ = 0;
  bool has_share_ = false;
  size_t wanted_bytes_ = 0;
  dedup_report losses_;
  byte_budget::charge charge_{host_.stats().pool(memory_pool::dedup_windows)};
};

} // namespace eventd::actors
