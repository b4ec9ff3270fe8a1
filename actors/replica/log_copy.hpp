// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "actors/protocol/messages.hpp"
#include "storage/model/limits.hpp"
#include "storage/raft/message.hpp"
#include "storage/state/copy.hpp"

namespace eventd::actors {

/// What a replica has fetched of the entries and the state that it needs to
/// take its leader's snapshot. A value: no clock, no actor.
class log_copy {
public:
  enum class piece : uint8_t { taken, refused, too_large };

  log_copy(storage::raft_message offer, raft_index next)
    : offer_(std::move(offer)), next_(next) {}

  const storage::raft_message& offer() const { return offer_; }
  /// The same copy, and a newer leader or a later end.
  void renew(storage::raft_message offer) { offer_ = std::move(offer); }
  /// The first and the last entry that are still to be fetched.
  raft_index next() const { return next_; }
  raft_index end() const { return std::max(offer_.index, state_applied_); }
  bool has_state() const { return has_state_; }
  const std::string& state() const { return state_; }
  raft_index state_applied() const { return state_applied_; }
  uint64_t token() const { return state_.empty() ? 0 : token_; }

  /// Call it before deciding what to fetch.
  void catch_up(raft_index last, raft_index copied_to, raft_index applied) {
    // An earlier copy got so far, beyond the end of our log.
    if (next_ > last && next_ < copied_to)
      next_ = copied_to;
    // Of before a later offer came, or more was applied here: it would lack
    // what lies between.
    if (has_state_ && state_applied_ < std::max(offer_.index, applied))
      forget_state();
  }

  /// Adds the rows that may be written now to the job. False: a bad chunk.
  bool take(log_chunk& part, storage::write_job& job) {
    if (part.indexes.size() != part.records.size()
        || part.idx_keys.size() != part.idx_values.size() || part.next <= next_)
      return false;
    for (size_t i = 0; i < part.indexes.size(); ++i) {
      auto rows
        = storage::rows_of_copied(job.shard, part.indexes[i], part.records[i]);
      if (!rows)
        return false;
      // Our own tail stays untouched until all is there.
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

  /// The state must hold the snapshot, and all that is `applied` here.
  piece take(const state_chunk& part, raft_index applied) {
    auto is_old = part.applied < std::max(offer_.index, applied);
    if (is_old || part.total > limits::copied_state_bytes_max
        || state_.size() + part.bytes.size() > part.total) {
      state_.clear();
      return is_old ? piece::refused : piece::too_large;
    }
    // Another node, or another life of it, counts its states anew.
    if (!state_.empty()
        && (part.token != token_ || part.total != total_
            || part.applied != pieces_applied_)) {
      forget_state();
      return piece::refused;
    }
    token_ = part.token;
    total_ = part.total;
    pieces_applied_ = part.applied;
    state_ += part.bytes;
    if (state_.size() >= part.total) {
      has_state_ = true;
      state_applied_ = part.applied;
    }
    return piece::taken;
  }

  void forget_state() {
    state_.clear();
    has_state_ = false;
    state_applied_ = {};
  }

  /// Adds the entries that replace our own to the snapshot's job.
  void move_held_into(storage::write_job& job) {
    std::ranges::move(held_, std::back_inserter(job.rows));
  }

private:
  storage::raft_message offer_;
  raft_index next_;
  std::vector<storage::row_change> held_; ///< Entries up to our log's end.
  std::string state_;
  uint64_t token_ = 0;        ///< Of the state whose pieces are in `state_`.
  uint64_t total_ = 0;        ///< Its bytes.
  raft_index pieces_applied_; ///< Up to where it is applied.
  raft_index state_applied_;  ///< The same, once it is complete.
  bool has_state_ = false;
};

} // namespace eventd::actors
