// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"
#include "runtime/cluster/backup/backup_file.hpp"
#include "runtime/cluster/backup/backup_slot.hpp"
#include "runtime/cluster/backup/last_backup.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::runtime {

/// The parts of the node that a backup needs, until `backup_maker::close`.
struct backup_wiring {
  std::string data_dir;
  storage::database* database = nullptr;
  caf::actor_system* system = nullptr;
  std::vector<actors::shard_actor> shards;
  caf::actor link; ///< Null on a node that is alone.
  std::shared_ptr<const actors::shard_map> map;
  std::shared_ptr<storage::disk_reserve> reserve;
  actors::member_versions members;
};

/// Makes the backups of a running node, one at a time. A caller that has
/// claimed the slot calls `begin`, then `next` again and again, and always
/// `end`. Threads: any. Blocking: all calls but `slot` and `last`.
class backup_maker {
public:
  /// Removes what a backup has left when the node was killed.
  /// @pre this process has opened the database
  explicit backup_maker(backup_wiring wiring);

  backup_slot& slot() { return slot_; }
  last_backup& last() { return last_; }

  /// Waits until this node has all that any node has acknowledged, takes a
  /// checkpoint, and returns the first bytes of the backup.
  /// @param without_majority asks no leader, and takes what this node has
  /// @errors `ec::not_leader`, `ec::shutting_down`, `ec::io_error`
  result<std::string> begin(bool without_majority);

  /// Returns the next bytes, or none after the end.
  /// @errors `ec::no_space`, `ec::shutting_down`, `ec::io_error`
  result<std::string> next();

  /// Removes the checkpoint, and gives up the claim.
  void end();

  /// Ends a backup that is in progress, and lets go of the node.
  void close();

private:
  result<void> take_checkpoint(bool without_majority);
  result<void> note_damage(const result<void>& checked);
  result<void> catch_up();
  result<void> save_cursors_and_catch_up();
  result<void> pause_trims(const std::string& since_ms);
  result<void> ask_leader(shard_id shard, auto take, const auto&... request);
  result<void> save_cursors();
  result<void> save_keys();
  result<std::string> describe(bool without_majority) const;
  result<void> read_piece(std::string& out);
  void clean_up();

  const std::filesystem::path folder_; ///< Holds the checkpoint.
  backup_slot slot_;
  last_backup last_;
  std::atomic<bool> is_closed_{false};
  std::mutex mutex_; ///< Guards all below.
  backup_wiring wiring_;
  backup_writer writer_;
  /// The files that are still to be sent, each with the bytes that are left of
  /// it. The last one goes first.
  std::vector<std::pair<std::string, uint64_t>> files_;
  std::ifstream file_;
  std::string damage_;    ///< The first that was found in the files.
  bool had_room_ = false; ///< The disk was not full at the beginning.
};

} // namespace eventd::runtime
