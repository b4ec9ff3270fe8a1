// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/protocol/actor_time.hpp"
#include "actors/protocol/interfaces.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/disk_reserve.hpp"
#include "storage/rocks/reclaim_plan.hpp"

namespace eventd::actors {

struct reclaimer_wiring {
  storage::database* database;                    ///< Outlives the actor.
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::function<void(const std::string&)> warn;   ///< A line for the log.
};

/// Gives the disk space of hidden events back: in one shard when its REPLICA
/// asks, and in all shards while the disk is full. What does not fit on the
/// disk at the moment, or fails, is tried again.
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

private:
  bool is_full();
  void note_fullness();
  void write_memory();
  void give_back();
  void carry_out(const storage::reclaim_step& step);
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
};

/// Blocking, for long: spawn it detached.
reclaimer_actor::behavior_type reclaimer(reclaimer_state::pointer self,
                                         reclaimer_wiring wiring);

} // namespace eventd::actors
