// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "storage/codec/entry.hpp"
#include "storage/log/write_job.hpp"
#include "storage/model/error.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/database.hpp"

namespace eventd::storage {

struct channel_row;

/// A row of `idx`, together with the offset from its key.
struct idx_place {
  log_offset first;
  idx_row row;

  log_offset end() const { return first + row.count; }
};

/// Returns the row of `idx` for an entry of events.
idx_place place_of_entry(shard_id shard, raft_index index,
                         std::string_view payload, const events_header& header,
                         uint64_t bytes_below);

struct followed_rows {
  /// The last row that begins at or before the requested offset. None if the
  /// channel has no readable row.
  std::optional<idx_place> last;
  std::vector<row_change> rows; ///< The rows that were rebuilt.
};

/// Follows a channel's rows in `idx`, up to the one that holds `upto` or to the
/// channel's end. Each row says where the next begins. A damaged row is rebuilt
/// from the log's own entries up to `applied`, so a single node needs no other
/// copy. This is slow if much was stored after that row. Blocking.
/// @errors `ec::corrupt_record` if the log is also damaged there;
///   `ec::io_error`
result<followed_rows> follow_rows(const database& db, shard_id shard,
                                  const channel_row& channel,
                                  raft_index applied, log_offset upto);

/// The same up to the ends of several channels, with one pass over the log. The
/// returned `rows` also mark where each channel ends, so the log need not be
/// read again once they are written. Nothing may be applied to the shard
/// meanwhile.
result<std::vector<followed_rows>>
follow_ends(const database& db, shard_id shard,
            std::span<const channel_row> channels, raft_index applied);

} // namespace eventd::storage
