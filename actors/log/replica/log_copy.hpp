// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "actors/base/protocol/messages.hpp"
#include "storage/model/try.hpp"
#include "storage/raft/message.hpp"
#include "storage/state/waiting_copy.hpp"

namespace eventd::actors {

/// The entries and the state that a replica has fetched so far to install its
/// leader's snapshot. A value: no clock, no actor.
class log_copy {
public:
  log_copy(storage::raft_message offer, raft_index next)
    : offer_(std::move(offer)), next_(next) {}

  const storage::raft_message& offer() const { return offer_; }
  /// Continues the same copy with a newer leader or a later end.
  void renew(storage::raft_message offer) { offer_ = std::move(offer); }
  /// The first and the last entry that are still to be fetched.
  raft_index next() const { return next_; }
  raft_index end() const { return std::max(offer_.index, state_applied_); }
  bool has_state() const { return !state_.empty(); }
  raft_index state_applied() const { return state_applied_; }
  /// Where the next page of delayed events begins, if the state needs one.
  const std::optional<std::string>& next_page() const { return next_page_; }

  /// Whether the state lacks what a later offer needs. It is also stale if this
  /// replica has applied more, which may have changed the rows of its pages.
  bool is_stale(raft_index applied) const {
    return state_applied_ < std::max(offer_.index, applied)
           || applied != own_applied_;
  }

  /// Call it before deciding what to fetch.
  void catch_up(raft_index last, raft_index copied_to, raft_index applied) {
    // An earlier copy has already fetched entries beyond the end of our log.
    if (next_ > last && next_ < copied_to)
      next_ = copied_to;
    if (is_stale(applied))
      forget_state();
  }

  /// Adds the rows that may be written now to the job. False: a bad chunk.
  bool take(log_chunk& part, storage::write_job& job) {
    if (part.indexes.size() != part.records.size()
        || part.idx_keys.size() != part.idx_values.size() || part.next <= next_)
      return false;
    for (size_t i = 0; i < part.indexes.size(); ++i) {
      auto rows = storage::rows_of_copied(job.shard, part.indexes[i],
                                          std::exchange(part.records[i], {}));
      if (!rows)
        return false;
      // Our own tail stays untouched until the copy is complete.
      auto& into = part.indexes[i] <= job.log_end ? held_ : job.rows;
      std::move(rows->begin(), rows->end(), std::back_inserter(into));
    }
    for (size_t i = 0; i < part.idx_keys.size(); ++i)
      job.rows.push_back({storage::row_change::kind::put, storage::idx_family,
                          std::move(part.idx_keys[i]),
                          std::move(part.idx_values[i])});
    next_ = part.next;
    return true;
  }

  /// @param applied the last entry that this replica has applied
  result<void> take_state(shard_id shard, const storage::copied_state& state,
                          raft_index applied) {
    auto rows = EVENTD_TRY(storage::rows_of_state(shard, state.bytes));
    state_ = std::move(rows);
    state_applied_ = state.applied;
    own_applied_ = applied;
    if (storage::needs_pages(state_))
      next_page_ = storage::first_page_key(shard);
    return {};
  }

  /// Gives the page's rows to the job.
  /// @errors `ec::conflict`: the copy needs a new state; `ec::corrupt_record`
  result<void> take_page(std::string_view bytes, raft_index applied,
                         storage::write_job& job) {
    if (!next_page_ || is_stale(applied))
      return failure{ec::conflict, "the log has moved on"};
    if (!storage::is_page(bytes))
      return failure{ec::conflict, "an older node leads now"};
    auto page = EVENTD_TRY(storage::open_page(job.shard, *next_page_, bytes));
    job.rows = std::move(page.rows);
    next_page_ = std::move(page.next);
    return {};
  }

  void forget_state() {
    state_.clear();
    state_applied_ = {};
    next_page_.reset();
  }

  /// Adds the state, and the entries that replace our own, to the snapshot's
  /// job.
  void move_into(storage::write_job& job) {
    std::ranges::move(std::exchange(state_, {}), std::back_inserter(job.rows));
    std::ranges::move(std::exchange(held_, {}), std::back_inserter(job.rows));
  }

private:
  storage::raft_message offer_;
  raft_index next_;
  std::vector<storage::row_change> held_; ///< Entries up to our log's end.
  std::vector<storage::row_change> state_;
  raft_index state_applied_;
  raft_index own_applied_; ///< Of this replica, when the state arrived.
  std::optional<std::string> next_page_;
};

} // namespace eventd::actors
