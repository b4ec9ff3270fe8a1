// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "storage/codec/key.hpp"
#include "storage/log/write_job.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/error.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/database.hpp"

/// Reads a shard's log by Raft index. Threads: any. Blocking: all calls.
namespace eventd::storage {

/// Returns one record as it is on the disk, after checking its CRC; none if it
/// is not there. A record that was written again can be read even if the block
/// with its older copy is damaged.
/// @errors `ec::corrupt_record` naming what is damaged, `ec::io_error`
result<std::optional<std::string>>
read_record(const database& from, shard_id shard, raft_index index);

/// Returns the entries from `first` up to and including `last`. It ends
/// early, with the entry that reaches `bytes_max`.
/// @errors `ec::corrupt_record`, `ec::corrupt_store`; both name the entry
result<std::vector<log_record>> read_records(const database& from,
                                             shard_id shard, raft_index first,
                                             raft_index last,
                                             uint64_t bytes_max = UINT64_MAX);

/// Unseals what a `get` has returned, and passes on its error or its absence.
/// @errors also as `open_row`
result<std::optional<std::string>>
body_of_row(result<std::optional<std::string>> row);

/// Calls `take` with the rest of the key, and the body, of each row of a kind.
/// @param is_in_use others write, and it must see one moment
/// @errors `ec::corrupt_store`, `ec::io_error`; also as `open_row`
result<void> each_row(const database& from, state_row kind, shard_id shard,
                      const std::function<void(std::string, byte_reader)>& take,
                      bool is_in_use = false);

/// Returns the position in the log that a row such as `applied` holds;
/// 0 if there is no such row.
/// @errors `ec::corrupt_record`, `ec::corrupt_store`, `ec::io_error`
result<raft_index> load_index(const database& from, state_row kind,
                              shard_id shard);

} // namespace eventd::storage
