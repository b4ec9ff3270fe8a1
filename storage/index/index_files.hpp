// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "storage/index/subject_table.hpp"

namespace eventd::storage {

index_secret draw_index_secret();

/// The runs of a channel, or its subject tables.
struct index_shelf {
  index_shelf(channel_id of, bool is_for_tables = false)
    : channel(of), has_tables(is_for_tables) {}

  channel_id channel;
  bool has_tables;

  auto operator<=>(const index_shelf&) const = default;
};

inline index_shelf tables_of(channel_id channel) {
  return {channel, /*is_for_tables=*/true};
}

/// The folder of the index, with one file for each run and table. Those on one
/// shelf never overlap, but there may be gaps. Few files are synced: one that
/// cannot be read is dropped, and leaves a gap. Files that eventd has not
/// written are left alone.
/// Threads: any may read, and one may write.
class index_files {
public:
  struct options {
    std::string folder;
    std::string owner; ///< Names the database. Files of another are removed.
    /// Where each channel ends. Runs beyond that are removed.
    std::unordered_map<channel_id, log_offset> ends = {};
    std::function<void(const std::string&)> warn = [](const std::string&) {};
    index_secret new_secret = draw_index_secret(); ///< Unless it has one.
  };

  /// Lists the folder, if there is one. Blocks.
  explicit index_files(options settings);

  // -- these take only a short lock -------------------------------------------

  const index_secret& secret() const { return secret_; }
  /// The space that the files take on a typical disk.
  uint64_t bytes() const { return bytes_; }
  uint64_t damaged_files() const { return damaged_files_; }
  std::vector<channel_id> channels() const;
  std::vector<offset_range> runs(index_shelf shelf) const;

  /// Returns where the last run ends, or 0.
  log_offset end_of(channel_id channel) const;

  /// Returns the run that has this offset, or else the next one.
  std::optional<offset_range> run_from(index_shelf shelf, log_offset at) const;

  // -- whether runs match the log, which `channel_index` checks ---------------

  /// Rises whenever the log may have got another history. It is never 0.
  uint64_t history() const { return history_; }
  void distrust_all() { ++history_; }

  bool is_checked(index_shelf shelf, offset_range range) const;
  void note_checked(index_shelf shelf, offset_range range, uint64_t history);

  // -- reading blocks ---------------------------------------------------------

  /// Calls `use` with the file of the run that has this offset. If that fails
  /// with `ec::corrupt_record`, the run is dropped.
  /// @returns false if there is no such run, or it cannot be read
  bool read(channel_id channel, log_offset at,
            const std::function<result<void>(const run_file&)>& use);

  /// The same for a table.
  bool read_table(channel_id channel, log_offset at,
                  const std::function<result<void>(const subject_table&)>& use);

  /// Returns all rows of the run that has this offset.
  std::optional<index_run> read_run(channel_id channel, log_offset at);

  // -- writing blocks ---------------------------------------------------------

  /// Stores a run in place of all that it overlaps.
  /// @errors `ec::io_error`
  result<void> write(channel_id channel, const index_run& run,
                     bool is_synced = false);

  /// Writes the bytes of a file, with this seed in its checksums.
  using file_maker = std::function<result<void>(uint32_t, const byte_sink&)>;

  /// The same for any file.
  /// @errors `ec::io_error`, and those of `make`
  result<void> write(index_shelf shelf, offset_range range,
                     const file_maker& make, bool is_synced = false);

  /// Removes all runs that overlap the range.
  void remove(index_shelf shelf, offset_range range);

  /// Deletes the files of dropped runs, and returns the channels that have lost
  /// a run to damage since the last call.
  /// @param is_final also makes the deletions durable
  /// @errors `ec::io_error`
  result<std::vector<channel_id>> sweep(bool is_final = false);

private:
  struct stored_run {
    offset_range range;
    uint64_t bytes = 0;
    uint64_t checked_history = 0;
  };

  std::string path_of(index_shelf shelf, offset_range range) const;
  uint32_t seed_of(index_shelf shelf, offset_range range) const;
  std::string secret_file() const;
  bool load_secret();
  result<void> store_secret();
  void load_runs();
  void add(index_shelf shelf, offset_range range, uint64_t bytes);
  template <class File>
  bool read_file(index_shelf shelf, log_offset at,
                 const std::function<result<void>(const File&)>& use);
  /// Returns the size of the file.
  result<uint64_t>
  store(const std::string& path,
        const std::function<result<void>(const byte_sink&)>& make,
        bool is_synced) const;
  /// @pre `mutex_` is held
  size_t drop(index_shelf shelf, offset_range range);

  options settings_;
  index_secret secret_{};
  bool is_secret_stored_ = false;
  std::atomic<uint64_t> history_{1};
  std::atomic<uint64_t> bytes_{0};
  std::atomic<uint64_t> damaged_files_{0};
  mutable std::mutex mutex_;
  /// The files of each shelf that has any, by their ends.
  std::map<index_shelf, std::map<log_offset, stored_run>> runs_;
  std::vector<std::string> dropped_paths_;
  std::vector<channel_id> damaged_channels_;
};

} // namespace eventd::storage
