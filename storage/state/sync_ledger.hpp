// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "storage/raft/message_codec.hpp"

namespace eventd::storage {

class database;
class write_batch;

/// Finds out whether this node's disk was rolled back. The disk cannot tell,
/// but the peers can: each Raft packet carries its sender's number of syncs,
/// and the highest that the sender has seen of the receiver. Threads: any.
class sync_ledger {
public:
  /// Reads the ledger's row, and stores this run's election timeout. Blocking.
  /// @errors `ec::corrupt_record`, and those of `database::write`
  static result<std::shared_ptr<sync_ledger>>
  open(database& db, uint64_t server, int64_t election_ms);

  /// Adds the row to the LOG WRITER's next batch, if it has changed.
  void stage(write_batch& batch, bool will_sync);
  /// Call it when that batch is synced, before anybody learns of its contents.
  void note_synced();

  /// Puts the counts into a packet for a peer.
  void sign(raft_packet& packet) const;
  /// Compares the counts in a peer's packet with its own.
  /// @returns true if they prove a rollback that was not known yet
  bool check(const raft_packet& packet);

  /// Returns a bit for each shard that may lack votes or entries which this
  /// node has acknowledged.
  uint64_t rolled_back_shards() const { return rolled_back_; }
  /// The shard's replica has all that its current leader has committed.
  void note_caught_up(shard_id shard);
  /// The same, after a rollback.
  void note_recovered(shard_id shard);

  /// Whether a leader has contradicted entries that are committed here.
  bool has_diverged() const { return has_diverged_; }
  void note_diverged();

  /// Returns the longest election timeout of this run and the last. A leader
  /// may rely on this node not to vote for that long after its start.
  int64_t promised_ms() const;
  /// Call it when that time has passed.
  void end_old_promise(int64_t election_ms);

private:
  struct peer {
    uint64_t server = 0;
    uint64_t syncs = 0;
    bool is_heard = false; ///< In this run.
  };

  bool read(std::string_view body);

  std::atomic<uint64_t> rolled_back_{0};
  std::atomic<uint64_t> caught_up_{0}; ///< Shards, in this run.
  std::atomic<bool> has_diverged_{false};
  uint64_t server_ = 0;
  uint64_t all_shards_ = 0;
  mutable std::mutex mutex_;
  uint64_t count_ = 0;    ///< Goes into the next row.
  uint64_t staged_ = 0;   ///< Is in the batch that is being written.
  uint64_t synced_ = 0;   ///< Peers are told this one.
  uint64_t at_start_ = 0; ///< The most that an earlier run can have told them.
  int64_t promised_ms_ = 0;
  bool is_changed_ = false;
  std::map<uint64_t, peer> peers_; ///< By node.
};

} // namespace eventd::storage
