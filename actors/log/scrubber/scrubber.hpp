// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "storage/model/limits.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/scrub_mark.hpp"

namespace eventd::actors {

struct scrubber_wiring {
  storage::database* database = nullptr; ///< Outlives the actor.
  mender_actor mender;
  std::shared_ptr<node_stats> stats;
  std::function<void(const std::string&)> note; ///< A line for the log.
  std::string data_dir;
  std::function<int64_t()> wall_ms;
  /// It stores its position whenever it has read this much.
  uint64_t mark_bytes = limits::scrub_bytes_a_s;
  /// A smaller pass takes about a minute at most. A start repeats it, because
  /// that is cheap, and the disk may have been the reason for the restart.
  uint64_t long_pass_bytes = uint64_t{1} << 30;
};

/// Slowly reads all `storage::row_kinds`, pauses, and begins again. Nobody else
/// reads a follower, which would lead with its damage one day. A pass begins
/// with the state and the waiting events. Then it reads each shard's applied
/// log and index. It tells the MENDER of the damage that it finds.
/// After a restart, it continues its pass or its pause.
class scrubber_state {
public:
  static constexpr const char* name = "eventd.scrubber";
  using pointer = scrubber_actor::stateful_pointer<scrubber_state>;

  scrubber_state() = default;

  void init(pointer self, scrubber_wiring wiring);
  /// One piece; the next comes by itself.
  void look();

private:
  struct channel_part {
    channel_id id;
    log_offset next;
  };

  void resume(const storage::scrub_mark& mark);
  void count(uint64_t bytes);
  void store_position();
  void look_at_kind(uint64_t bytes_max);
  void report(const storage::row_kind& kind, const failure& why);
  void next_range();
  void look_at_records(uint64_t bytes_max);
  void look_at_rows(uint64_t bytes_max);
  void begin_shard();
  void next_shard();
  void end_pass();
  std::vector<damaged_place> damaged_records_from(const damaged_place& first);
  void have_mended(const std::vector<damaged_place>& places);
  void pass_by(const damaged_place& place);
  void go_on(int64_t after_ms);

  pointer self_ = nullptr;
  scrubber_wiring wiring_;
  size_t kind_ = 0; ///< In `storage::row_kinds`. At its end, the shards follow.
  std::string next_key_; ///< Of that kind. Empty before its first row.
  std::set<std::string> bad_blocks_; ///< Their errors, in this pass.
  shard_id shard_;
  bool begun_ = false; ///< `shard_` is.
  raft_index next_;
  raft_index applied_;                 ///< The shard's, when it was begun.
  std::vector<channel_part> channels_; ///< Of the shard, still to be done.
  std::vector<damaged_place> tried_;   ///< The last repairs that it asked for.
  size_t open_repairs_ = 0;
  uint64_t damages_ = 0;      ///< In this pass.
  uint64_t bytes_ = 0;        ///< Read in this pass.
  uint64_t marked_bytes_ = 0; ///< `bytes_` when the position was stored.
};

/// Blocking: spawn it detached; tests may spawn it on their scheduler.
scrubber_actor::behavior_type scrubber(scrubber_state::pointer self,
                                       scrubber_wiring wiring);

} // namespace eventd::actors
