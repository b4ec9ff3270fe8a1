// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/local_actors.hpp"
#include "actors/cluster/shard_map.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

struct mender_wiring {
  storage::database* database = nullptr; ///< Outlives the actor.
  std::shared_ptr<local_actors> locals;  ///< Has this node's REPLICAs.
  caf::actor link;
  log_writer_actor log_writer;
  /// All other nodes of the cluster, including those that are away.
  std::function<std::vector<uint64_t>()> peers;
  std::shared_ptr<node_stats> stats;
  std::function<void(const std::string&)> note; ///< A line for the log.
  std::shared_ptr<shard_map> map; ///< The MENDER reports damaged shards here.
  std::shared_ptr<storage::disk_reserve> reserve = {}; ///< Null: never low.
};

} // namespace eventd::actors
