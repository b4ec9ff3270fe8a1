// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/disk_reserve.hpp"
#include "storage/rocks/erasure.hpp"
#include "storage/rocks/reclaim_plan.hpp"

namespace eventd::actors {

struct reclaimer_wiring {
  storage::database* database;                    ///< Outlives the actor.
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::function<void(const std::string&)> warn;   ///< A line for the log.
  indexer_actor indexer = {}; ///< Ends each erasure; may be null.
};

/// Gives the disk space of hidden events back: in one shard when its REPLICA
/// asks, and in all shards while the disk is full. What does not fit on the
/// disk at the moment, or fails, is tried again. It also merges small files,
/// and rewrites files for the ERASER.
class reclaimer_state {
public:
  static constexpr const char* name = "eventd.reclaimer";
  using pointer = reclaimer_actor::stateful_pointer<reclaimer_state>;

  reclaimer_state() = default;

  void init(pointer self, reclaimer_wiring wiring);

  /// @returns whether it is the first one that waits
  bool want(shard_id shard);

  /// Does what is wanted. Blocks for as long as that takes.
  void look();

  caf::result<bool> erase();
  /// Does one step, so that a full disk need not wait for a whole erasure.
  void continue_erasure();
  caf::result<bool> complete_erasure(int64_t began_ms);

private:
  bool is_full();
  void note_fullness();
  void write_memory();
  void give_back();
  void carry_out(const storage::reclaim_step& step);
  void merge_small_files();
  void shrink_index();
  void shrink_schedule();
  void report(std::string text);
  void show_progress();

  pointer self_ = nullptr;
  reclaimer_wiring wiring_;
  std::set<shard_id> wanted_;
  int64_t next_look_ms_ = 0;
  int64_t next_schedule_ms_ = 0;
  int64_t next_try_ms_ = 0;    ///< After something failed.
  uint64_t seen_version_ = 0;  ///< Of the rules that were carried out last.
  uint64_t given_back_ = 0;    ///< Bytes, since the disk is full.
  uint64_t index_overdue_ = 0; ///< Bytes given back since `idx` shrank.
  uint64_t lacking_ = 0;       ///< Free bytes that a step waits for; 0: none.
  std::string reported_;       ///< The last trouble that the log was told.
  bool was_full_ = false;
  int64_t next_merge_ms_ = 0;
  std::map<shard_id, uint64_t>
    merged_bytes_; ///< Of each log, at the last look.
  /// The least that the files of waiting events have taken beyond them since
  /// they last shrank. None: they have not shrunk since the disk is full.
  std::optional<int64_t> schedule_overhead_bytes_;
  std::optional<storage::erasure> erasure_;
  caf::typed_response_promise<bool> erased_;
  int64_t erasure_moved_ms_ = 0; ///< When it last did something.
};

/// Blocking, for long: spawn it detached.
reclaimer_actor::behavior_type reclaimer(reclaimer_state::pointer self,
                                         reclaimer_wiring wiring);

} // namespace eventd::actors
