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

  /// Before it was started again it may have answered a leader, which now
  /// relies on its not voting for another. Whoever was asked to take over may.
  bool is_too_early(const storage::raft_message& vote, int64_t now_ms) const {
    return !vote.flag && now_ms < started_ms_ + election_ms_;
  }

  /// A full follower takes entries up to the first with events, as if the
  /// network had lost the rest: it knows its leader, and what frees space
  /// passes as long as no events wait before it. The leader answers at once, so
  /// it hears of it no more often than by heartbeats.
  /// @param held how many of the first entries pass in any case
  /// @returns false: the message is dropped
  bool cut_events(storage::raft_message& x, bool also_commands, int64_t now_ms,
                  ptrdiff_t held = 0) {
    auto first
      = also_commands
          ? x.records.begin() + held
          : std::find_if(x.records.begin() + held, x.records.end(),
                         [](const storage::log_record& record) {
                           return record.type == storage::entry_type::command
                                  && storage::needs_room(*record.payload);
                         });
    if (first == x.records.end())
      return true;
    if (now_ms < cut_again_ms_)
      return false;
    cut_again_ms_
      = now_ms + std::min(full_follower_answer_ms, election_ms_ / 4);
    x.records.erase(first, x.records.end());
    x.n_records = static_cast<uint32_t>(x.records.size());
    // What a cut message does not hold it can not commit.
    x.commit = std::min(x.commit, x.index + x.n_records);
    return true;
  }

  /// Lets the next message with events pass, as far as it fits.
  void end_backoff() { cut_again_ms_ = 0; }

private:
  /// A full follower answers messages with events no more often.
  static constexpr int64_t full_follower_answer_ms = 100;

  int64_t started_ms_;
  int64_t election_ms_;
  int64_t cut_again_ms_ = 0; ///< Before it, messages with events are dropped.
};

} // namespace eventd::actors
