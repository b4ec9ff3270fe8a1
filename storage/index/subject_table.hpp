// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "storage/index/run_file.hpp"

/// A subject table has the subject hashes of some consecutive events, sorted by
/// hash and offset. So a lookup reads a few pages, however many events it has.
namespace eventd::storage {

/// The events that have one of some hashes, among all below `end`.
struct subject_hits {
  std::vector<log_offset> offsets; ///< Ascending.
  log_offset end;
};

/// Gets the bytes of a file, piece by piece.
using byte_sink = std::function<result<void>(std::string_view)>;

/// Describes the events of a table.
struct table_summary {
  offset_range range;
  uint64_t event_bytes = 0; ///< Their size, roughly.
  index_row last_times; ///< The times of the last one, which tie it to a log.
};

/// An open file with one table. Threads: one. Blocking: all but `summary`.
/// @errors as `run_file`
class subject_table {
public:
  /// The most events of one table. It limits how long a merge takes.
  static constexpr uint64_t events_max = uint64_t{1} << 22;

  static result<subject_table> open(const std::string& path, offset_range range,
                                    uint32_t seed);

  /// Writes the table of a run, of which it needs the subjects and times.
  static result<void> write(const index_run& run, uint32_t seed,
                            const byte_sink& out);

  /// Writes one table with the events of `parts` that lie in `range`.
  /// @pre one or two neighbours, which cover `range` and end with it
  static result<void> merge(std::span<const subject_table* const> parts,
                            offset_range range, uint32_t seed,
                            const byte_sink& out);

  const table_summary& summary() const { return summary_; }
  offset_range range() const { return summary_.range; }

  /// Searches `part`, but stops after `hits_max` events with one hash.
  /// @pre `part` lies in the table, and no hash is 0
  result<subject_hits> find(std::span<const uint32_t> hashes, offset_range part,
                            size_t hits_max) const;

private:
  class cursor;

  subject_table(index_file file, uint32_t seed)
    : file_(std::move(file)), seed_(seed) {}

  uint64_t pages() const;
  /// Replaces `out` with the keys of these pages.
  result<void> read_pages(uint64_t first, uint64_t count,
                          std::vector<uint64_t>& out) const;

  index_file file_;
  uint32_t seed_;
  uint64_t keys_ = 0;
  table_summary summary_;
};

} // namespace eventd::storage
