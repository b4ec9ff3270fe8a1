// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>

#include "actors/base/protocol/erase.hpp"
#include "actors/channel/hold_search.hpp"

namespace eventd::actors {

/// Makes the default retention wait for the events that are still needed. It
/// stores whether the channel is an event store, and the copies that a
/// `hold_search` makes. It also reports who holds how much.
class log_holds {
public:
  log_holds(const channel_host& host, committed_log& log)
    : host_(host), log_(log) {}

  void start(const channel_place& place);

  /// Call it before the events of a conditional append are proposed.
  void note_condition();

  bool has_copies() const { return spill_.size() > 0; }

  /// Returns the refusal for a publisher if the log has events beyond its
  /// retention, and space is short. @pre `log.held().first()`
  result<void> admit_publish() const;

  /// Finds out how far the default retention may go. `then` runs when the
  /// failed events below that offset are durable elsewhere.
  /// @param first a limit of the user removes the events below it
  /// @param end the default retention would remove those below it
  void search(log_offset first, log_offset end, hold_search::handler then);

  /// Whether nothing has happened that the last search should have known.
  /// @pre there was a search
  bool is_current() const {
    return search_->is_current() && was_event_store_ == is_event_store_;
  }

  /// @param kept where the log is going to start
  /// @param due where it would start without the holders
  void report(std::vector<log_holder> holders, const trim_plan& kept,
              const trim_plan& due);

  /// Call it when events have been erased from the log.
  void forget_erased();
  void erase_copies(const erase_selection& selection,
                    promise_of<erase_answer> promise);

  /// Repeats a write that has failed.
  void store_if_changed();

private:
  using store_handler = std::function<void(const result<raft_index>&)>;

  void apply_strict_limits(log_offset first);
  void store(const store_handler& then = nullptr);

  const channel_host& host_;
  committed_log& log_;
  bool is_event_store_ = false;
  bool must_store_ = false;      ///< The last write has failed.
  bool was_event_store_ = false; ///< When the last search began.
  uint64_t failed_stores_ = 0;
  size_t open_stores_ = 0;
  spill_store spill_{host_.stats().spilled_bytes};
  std::unique_ptr<hold_search> search_; ///< Most channels never need one.
};

} // namespace eventd::actors
