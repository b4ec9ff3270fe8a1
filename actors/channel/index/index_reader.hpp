// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/channel/event_hasher.hpp"
#include "storage/index/channel_index.hpp"

namespace eventd::actors {

/// Reads the events of one channel that the lookup index selects, and all
/// events where the index has a gap. Threads: one. Blocking: all calls.
class index_reader {
public:
  /// `index` may be null. Both must outlive this.
  index_reader(storage::node_index* index, storage::channel_reader& log,
               channel_id channel)
    : index_(index, log, channel), hasher_(index), log_(log) {}

  /// Reads like `channel_reader::read`, but may leave out the events that
  /// `request.lookup` does not select.
  /// @returns the offset at which the next read begins
  result<log_offset> read(const read_request& request, log_offset end,
                          std::vector<event_batch>& out,
                          std::optional<raft_index> applied);

private:
  struct hashed_term {
    storage::column attribute;
    std::vector<uint32_t> hashes; ///< Sorted.
  };

  /// Like `read`, but stops where the index ends or the log cannot be read.
  log_offset read_selected(read_request request, log_offset end,
                           std::vector<event_batch>& out,
                           std::optional<raft_index> applied);
  std::vector<hashed_term> hash_terms(const event_lookup& lookup) const;
  static result<std::vector<storage::offset_range>>
  select(const storage::run_file& file, storage::offset_range part,
         const std::vector<hashed_term>& terms);
  storage::channel_index index_;
  event_hasher hasher_;
  storage::channel_reader& log_;
};

} // namespace eventd::actors
