// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>

#include "storage/index/node_index.hpp"
#include "storage/read/channel_reader.hpp"

namespace eventd::storage {

/// Reads the runs of one channel, but only those that match its log. After a
/// rollback or a downgrade, the same offsets may hold other events. Each row
/// has the times of its entry, so the first and last rows of a run tell.
/// Threads: one. Blocking: `read`.
class channel_index {
public:
  /// `index` may be null. Both must outlive this.
  channel_index(node_index* index, channel_reader& log, channel_id channel)
    : index_(index), log_(log), channel_(channel),
      history_(index ? index->files.history() : 0) {}

  /// Returns the run that has this offset, or else the next one.
  std::optional<offset_range> run_from(log_offset at) const {
    return index_ ? index_->files.run_from(channel_, at) : std::nullopt;
  }

  /// Like `index_files::read`. A run that contradicts the log is dropped.
  bool read(log_offset at,
            const std::function<result<void>(const run_file&)>& use);

  /// The same for a table. The times of its last event vouch for all others.
  bool read_table(log_offset at,
                  const std::function<result<void>(const subject_table&)>& use);

private:
  result<void> check(const subject_table& table);
  result<void> check(const run_file& file);
  result<bool> compare(const index_row& times, log_offset at);

  node_index* index_;
  channel_reader& log_;
  channel_id channel_;
  uint64_t history_;
};

} // namespace eventd::storage
