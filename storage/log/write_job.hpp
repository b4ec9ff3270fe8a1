// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/codec/entry.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/database.hpp"

namespace eventd::storage {

/// One Raft entry on its way to the disk.
struct log_record {
  entry_type type = entry_type::command;
  raft_term term;
  std::shared_ptr<const std::string> payload;
};

/// One change of a row, not yet in a batch.
struct row_change {
  enum class kind : uint8_t { put, remove, remove_range } what = kind::put;
  family where = state_family;
  std::string key;
  std::string value; ///< With `remove_range`: the end of the range.
};

/// Returns the change that seals `body` and puts it into the family `state`.
row_change put_row(std::string key, std::string_view body);

/// Returns the change that removes a row of the family `state`.
row_change remove_row(std::string key);

/// Returns the change that puts a row which holds only a position in the log.
row_change put_index(std::string key, raft_index index);

/// What one shard wants written, in one piece with what others want.
struct write_job {
  shard_id shard;
  uint64_t epoch = 0;  ///< The REPLICA's own number, given back when written.
  bool sync = true;    ///< False: may ride on a later synced write.
  raft_index first;    ///< Index of `records[0]`.
  raft_index truncate; ///< Not 0: entries from here to the log's end go first.
  raft_index log_end;  ///< Last index before this job.
  std::vector<log_record> records;
  std::vector<row_change> rows;
  bool is_awaited = false; ///< Write it at once, even if it needs no sync.
};

/// Adds the job to a batch. Nothing is durable before the batch is written.
/// @pre `records` is empty or `first` follows `truncate` or `log_end`
void stage(const write_job& job, write_batch& out);

/// Writes the changes in one piece. Blocking.
/// @errors as `database::write`
result<void> write_changes(database& db, const std::vector<row_change>& rows,
                           bool sync = false);

} // namespace eventd::storage
