// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>

#include <caf/actor_system.hpp>

#include "actors/base/protocol/node_interfaces.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/shard_map.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

/// This id addresses the SCHEDULE of a channel in an engine. No partition or
/// BRIDGE has it. Any other SCHEDULE is reached through its CHANNEL.
constexpr channel_id schedule_id(channel_id whole) {
  return partition_id(whole, partitions_max + 1);
}

struct schedule_wiring {
  channel_info info; ///< Of the CHANNEL, or of the first partition.
  caf::actor log;    ///< That actor. The SCHEDULE ends with it.
  shard_actor shard;
  reader_actor reader;
  directory_actor directory;        ///< Leads to the PARTITIONER of an engine.
  supervisor_node_actor supervisor; ///< Gets the reports; may be null.
  std::shared_ptr<node_stats> stats;
  std::function<int64_t()> wall_ms;
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::shared_ptr<const shard_map> map;           ///< Null: alone.
  /// The channel has moved. Its rows belong to the SCHEDULE of the old log
  /// until that log is sealed.
  bool awaits_seal = false;
};

/// SCHEDULE keeps the delayed events of one channel, and appends each when
/// it is due. Besides `schedule_actor`, it takes `configure` with the channel's
/// settings, and `stop`, which it answers with true when it has served all
/// earlier requests. Thread: scheduler. Blocking: never.
schedule_actor spawn_schedule(caf::actor_system& system,
                              schedule_wiring wiring);

} // namespace eventd::actors
