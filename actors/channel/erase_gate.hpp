// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/erase.hpp"
#include "actors/channel/committed_log.hpp"
#include "actors/channel/erase_meter.hpp"
#include "actors/channel/erased_keys.hpp"
#include "actors/channel/pending_append.hpp"

namespace eventd::actors {

/// Commits the offsets of erased events, and keeps the retries of their senders
/// out (decision 75).
class erase_gate {
public:
  /// It calls `on_erased` whenever it has hidden events.
  erase_gate(const channel_host& host, committed_log& log,
             std::function<void()> on_erased)
    : host_(host), log_(log), on_erased_(std::move(on_erased)) {}

  void start(const channel_place& place) {
    keys_ = erased_keys{place.erased_keys};
    if (place.has_unpaged_keys)
      keys_.touch_all();
    meter_.start(place);
  }

  void erase(const erase_request& request, promise_of<erase_answer> promise);
  /// Answers the erases that are committed. Call it when the actor ends.
  void finish() { meter_.finish(); }
  kept_events last_kept(const kept_events& among) const;

  bool has_keys() const { return !keys_.empty(); }

  /// Marks the events of an append that repeat an erased one as duplicates.
  /// @pre the dedup cache has just screened the append
  void mark_retries(pending_append& pending) const;

  /// Stores the keys again if some have left the dedup window.
  void expire(int64_t now_ms);

private:
  result<void> check(const erase_request& request) const;
  /// Returns whether any of the keys is still in the dedup window.
  bool remember(const std::vector<erased_key>& keys);
  void store_keys(const std::function<void(const caf::error&)>& then);
  void commit(const std::vector<storage::offset_range>& ranges,
              erase_answer answer, promise_of<erase_answer> promise);
  void hide(const std::vector<storage::offset_range>& ranges,
            raft_index version);

  const channel_host& host_;
  committed_log& log_;
  std::function<void()> on_erased_;
  erase_meter meter_{host_, log_};
  erased_keys keys_;
  int64_t expiry_due_ms_ = 0;
  raft_index version_in_memory_; ///< Counts the erases of a log in memory.
};

} // namespace eventd::actors
