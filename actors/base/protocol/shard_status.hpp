// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/model/units.hpp"

namespace eventd::actors {

/// One server of a shard, as the shard's replica on this node sees it.
struct server_status {
  uint64_t server = 0; ///< Raft server id.
  std::string address;
  uint8_t role = 0; ///< `storage::raft_server_role`.
  raft_index match; ///< What it surely has; known to the leader only.
};

/// Where a replica stands.
struct shard_status {
  shard_id shard;
  uint8_t role = 0;    ///< `storage::raft_role`.
  bool ready = false;  ///< It leads, and its own barrier is applied.
  uint64_t leader = 0; ///< Raft server id; 0: not known.
  raft_term term;
  raft_index start;  ///< Where the Raft log begins.
  raft_index last;   ///< Last entry, committed or not.
  raft_index commit; ///< Committed, and on this node's disk.
  raft_index applied;
  bool changing = false; ///< A change of the servers is not committed yet.
  std::vector<server_status> servers;
};

} // namespace eventd::actors
