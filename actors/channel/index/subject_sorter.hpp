// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "storage/index/channel_index.hpp"

namespace eventd::actors {

/// Makes the subject tables of one channel from its runs, and merges them so
/// that a lookup needs only a few. Threads: one. Blocking: all calls.
class subject_sorter {
public:
  /// @param start where the log begins
  /// @param history as in `index_files`, when the runs last matched the log
  subject_sorter(storage::node_index& index, storage::channel_reader& log,
                 channel_id channel, log_offset start, uint64_t history)
    : files_(index.files), checked_(&index, log, channel),
      shelf_(storage::tables_of(channel)), start_(start), history_(history) {}

  /// Writes one table.
  /// @returns false if there is nothing to do, or it cannot read a file now
  /// @errors `ec::io_error`
  result<bool> step();

  /// Leaves no hash of a removed event in any table.
  void forget_removed();

private:
  result<bool> sort(storage::offset_range part);
  /// Replaces the one or two tables that cover `whole`.
  result<bool> merge(storage::offset_range whole, bool is_synced);
  result<void> write(storage::offset_range range,
                     const storage::index_files::file_maker& make,
                     bool is_synced);

  storage::index_files& files_;
  storage::channel_index checked_;
  storage::index_shelf shelf_;
  log_offset start_;
  uint64_t history_;
};

} // namespace eventd::actors
