// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>

#include "storage/codec/entry.hpp"
#include "storage/raft/message.hpp"

namespace eventd::actors {

/// Decides which messages of other servers the driver does not see. A value.
class raft_gate {
public:
  raft_gate(int64_t started_ms, int64_t election_ms)
    : started_ms_(started_ms), election_ms_(election_ms) {}

  /// Before its restart, this replica may have promised a leader not to vote
  /// for another. Only a candidate that was asked to take over is exempt.
  bool is_too_early(const storage::raft_message& vote, int64_t now_ms) const {
    return !vote.flag && now_ms < started_ms_ + election_ms_;
  }

  /// A follower with a full disk cuts off the first entry with events and all
  /// after it, as if they were lost. So it still knows its leader, and
  /// gets entries that free space unless events precede them. The leader
  /// resends at once, so the follower limits its answers to the heartbeat rate.
  /// @param held how many of the first entries pass in any case
  /// @returns false: the message is dropped
  bool cut_events(storage::raft_message& append, bool also_commands,
                  int64_t now_ms, ptrdiff_t held = 0) {
    auto first
      = also_commands
          ? append.records.begin() + held
          : std::find_if(append.records.begin() + held, append.records.end(),
                         [](const storage::log_record& record) {
                           return record.type == storage::entry_type::command
                                  && storage::needs_room(*record.payload);
                         });
    if (first == append.records.end())
      return true;
    if (now_ms < cut_again_ms_)
      return false;
    cut_again_ms_
      = now_ms + std::min(full_follower_answer_ms, election_ms_ / 4);
    append.records.erase(first, append.records.end());
    append.n_records = static_cast<uint32_t>(append.records.size());
    // The shortened message must not commit entries that it no longer holds.
    append.commit = std::min(append.commit, append.index + append.n_records);
    return true;
  }

  /// Lets the next message with events pass, as far as it fits.
  void end_backoff() { cut_again_ms_ = 0; }

private:
  /// A full follower answers messages with events at most once in this time.
  static constexpr int64_t full_follower_answer_ms = 100;

  int64_t started_ms_;
  int64_t election_ms_;
  int64_t cut_again_ms_ = 0; ///< Before it, messages with events are dropped.
};

} // namespace eventd::actors
