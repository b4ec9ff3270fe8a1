// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "actors/log/replica/replica.hpp"
#include "storage/codec/entry.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

/// The end of a replica's log, in memory: the entries that are not applied yet,
/// and their promises. It also keeps the last applied ones for followers.
class entry_window {
public:
  struct entry {
    storage::log_record record;
    std::optional<caf::typed_response_promise<proposed>> promise = {};
    int64_t proposed_us = 0;
  };

  entry_window(raft_index below, bool has_followers)
    : below_(below), has_followers_(has_followers) {}

  /// The index before the window. A snapshot may have applied more already.
  raft_index below() const { return below_; }
  raft_index last() const { return below_ + entries_.size(); }
  size_t inflight_bytes() const { return inflight_bytes_; }

  void push(entry&& added) {
    if (added.promise)
      inflight_bytes_ += added.record.payload->size();
    entries_.push_back(std::move(added));
  }

  /// Takes out the first entry, which is at `below()` afterwards.
  entry pop() {
    EVENTD_ASSERT(!entries_.empty());
    auto first = std::move(entries_.front());
    entries_.pop_front();
    below_ = below_ + 1;
    if (!has_followers_)
      return first;
    recent_bytes_ += first.record.payload->size();
    recent_.push_back(first.record);
    while (recent_bytes_ > limits::replica_recent_bytes_max
           || recent_.size() > limits::replica_recent_entries_max) {
      recent_bytes_ -= recent_.front().payload->size();
      recent_.pop_front();
    }
    return first;
  }

  /// @pre `proposal` has a promise
  template <class T>
  void answer(entry& proposal, T outcome) {
    inflight_bytes_ -= proposal.record.payload->size();
    proposal.promise->deliver(std::move(outcome));
  }

  /// Tells all proposers that the outcome is unknown. The entries stay.
  void abandon_all() {
    for (auto& x : entries_)
      abandon(x);
  }

  /// @pre `first > below()`
  void drop_from(raft_index first) {
    for (; last() >= first; entries_.pop_back())
      abandon(entries_.back());
  }

  /// Begins again, empty, after a snapshot.
  void restart_after(raft_index end) {
    drop_from(below_ + 1);
    *this = {end, has_followers_};
  }

  bool reaches_back_to(raft_index i) const {
    return i + recent_.size() > below_;
  }
  const storage::log_record& at(raft_index i) const {
    return i > below_ ? entries_.at(i - below_ - 1).record
                      : recent_.at(recent_.size() - 1 - (below_ - i));
  }

private:
  void abandon(entry& proposal) {
    if (proposal.promise)
      answer(proposal,
             to_caf(failure{ec::timeout, "another node leads the shard now; "
                                         "the outcome is unknown"}));
    proposal.promise.reset();
  }

  raft_index below_;
  bool has_followers_;
  std::deque<entry> entries_;
  size_t inflight_bytes_ = 0; ///< Of the entries that somebody waits for.
  std::deque<storage::log_record> recent_; ///< The last ones up to `below_`.
  size_t recent_bytes_ = 0;
};

} // namespace eventd::actors
