// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include "actors/log/replica/peer_survey.hpp"
#include "actors/log/replica/raft_sender.hpp"
#include "actors/log/replica/replica_host.hpp"

namespace eventd::actors {

/// Keeps a replica from breaking promises that it has forgotten, because its
/// disk was rolled back or it has restarted with a shorter election timeout.
/// Decision 63 has the reasons.
class rollback_guard {
public:
  /// How often a replica that `is_busy` asks the others.
  static constexpr int64_t survey_ms = 100;

  rollback_guard(replica_host& host, storage::raft_driver& driver,
                 raft_sender& sender);

  /// Call it first for each packet. Returns whether the driver may see it.
  bool admit(const storage::raft_packet& packet);

  /// Asks the others if that is due, and goes to the next phase if it can.
  /// @returns the jobs of the driver, if the term has changed
  storage::raft_driver::jobs advance();

  /// Call it when the log has all that its leader has committed.
  void note_caught_up();

  /// Whether `advance` has something to do.
  bool is_busy() const {
    return phase_ != phase::diverged
           && (phase_ != phase::open || abstains_until_ms_ != 0);
  }

private:
  enum class phase : uint8_t {
    starting,    ///< Silent, until each peer could report a rollback.
    open,        ///< An ordinary replica.
    surveying,   ///< Rolled back. Silent, until it knows what it may have lost.
    catching_up, ///< Follows, but helps to elect only a log that reaches
                 ///< `floor_`.
    diverged,    ///< Silent for ever.
  };

  void follow_ledger();
  void take_survey(const storage::raft_packet& packet);
  storage::raft_message describe(storage::raft_message_kind kind,
                                 uint64_t peer) const;
  void end_start(const peer_survey::summary& said,
                 storage::raft_driver::jobs& jobs);
  void recover(const peer_survey::summary& said,
               storage::raft_driver::jobs& jobs);
  bool may_elect(storage::log_position end) const;
  raft_sender::voice voice() const;

  replica_host& host_;
  const replica_wiring& wiring_ = host_.wiring();
  storage::raft_driver& driver_;
  raft_sender& sender_;
  storage::sync_ledger* ledger_ = host_.ledger();
  phase phase_ = phase::open;
  peer_survey survey_;
  int64_t next_survey_ms_ = 0;
  /// Since when the replica could take part, because it reaches enough others.
  std::optional<int64_t> needed_since_ms_;
  bool has_heard_leader_ = false;
  bool has_caught_up_ = false;
  int64_t abstains_until_ms_ = 0;
  storage::log_position floor_;
  raft_term fence_; ///< The first term after the rollback.
};

} // namespace eventd::actors
