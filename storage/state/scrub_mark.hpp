// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "storage/model/units.hpp"

/// The file SCRUBBED, with which a scrub continues after a restart. It only
/// saves work, so errors are ignored. Threads: one. Blocking: all calls.
namespace eventd::storage {

struct scrub_mark {
  uint64_t ended_ms = 0; ///< Wall clock, during the pause after a pass. Or 0.
  uint64_t bytes = 0;    ///< Read in this pass.
  uint64_t kind = 0;     ///< In `row_kinds`. At its end, the shards follow.
  uint64_t shard = 0;
  raft_index next;    ///< In the shard's log. 0: the shard was not begun.
  raft_index applied; ///< The end of that log for this pass.
  channel_id channel; ///< The highest whose index rows are still to be read.
  log_offset offset;  ///< The next row of that channel.
};

/// Returns the beginning of a pass if the file is missing or damaged, or if it
/// belongs to another database.
scrub_mark load_scrub_mark(const std::string& data_dir,
                           const std::string& database_id);

/// Overwrites the file in place, and does not sync it.
void store_scrub_mark(const std::string& data_dir,
                      const std::string& database_id, const scrub_mark& mark);

} // namespace eventd::storage
