// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/units.hpp"

namespace rocksdb {
class FileSystem;
class Iterator;
} // namespace rocksdb

namespace eventd::storage {

class reclaim_rules;
struct log_contents;
struct log_file;

/// One of the database's column families.
struct family {
  enum class kind : uint8_t { state, idx, log, schedule } which = kind::state;
  shard_id shard{}; ///< Of `log` only: each shard has its own.
};

inline constexpr family state_family{family::kind::state, {}};
inline constexpr family idx_family{family::kind::idx, {}};
/// The events that wait for their time. It is RocksDB's default family, which
/// the databases of all versions have.
inline constexpr family schedule_family{family::kind::schedule, {}};
constexpr family log_family(shard_id shard) {
  return {family::kind::log, shard};
}

class database;

/// Changes that become visible and durable together, or not at all. Made for
/// one database, which must outlive it.
class write_batch {
public:
  explicit write_batch(const database& owner);
  ~write_batch();
  write_batch(write_batch&&) noexcept;
  write_batch& operator=(write_batch&&) noexcept;

  void put(family where, std::string_view key, std::string_view value);
  /// The value is `head` and `tail` together, copied once.
  void put(family where, std::string_view key, std::string_view head,
           std::string_view tail);
  void remove(family where, std::string_view key);
  /// Removes keys from `first` up to, not including, `end`.
  /// @pre `!has_insert_hint(where, first)`: see memtable.hpp
  void remove_range(family where, std::string_view first, std::string_view end);

  size_t bytes() const;
  bool empty() const;
  void clear();

private:
  friend class database;
  struct impl;
  std::unique_ptr<impl> impl_;
};

/// Walks one family in key order, as of when it was made. Not for two threads
/// at once.
class cursor {
public:
  ~cursor();
  cursor(cursor&&) noexcept;

  void seek(std::string_view key); ///< First key at or after `key`.
  void seek_for_previous(std::string_view key); ///< Last key at or before.
  /// Like `seek`, but the walk reads nothing from `end` on.
  /// @pre it is the `schedule` of a `database::moment`
  void seek_range(std::string_view first, std::string end);
  void next();
  void previous();
  bool valid() const; ///< False at the end, and after an error.
  std::string_view key() const;
  std::string_view value() const;
  /// @errors `ec::corrupt_store`, `ec::io_error`
  result<void> status() const;

private:
  friend class database;
  cursor(const database& owner, family where, bool background,
         std::unique_ptr<rocksdb::Iterator> it);
  bool begins_again();

  const database& owner_;
  family where_;
  bool background_;
  std::unique_ptr<rocksdb::Iterator> it_;
  std::string damage_; ///< What it met last.
};

/// The node's RocksDB: all shards, one write-ahead log. Options and their
/// reasons: database.cpp. Threads: any. Blocking: all calls.
class database {
public:
  struct options {
    std::string path;
    uint32_t shards = 8; ///< For a new database; an old one keeps its own.
    bool read_only = false;
    /// Tests put a file system here that fails or forgets.
    std::shared_ptr<rocksdb::FileSystem> file_system;
    /// Other nodes have the data, too: where the database is damaged for good,
    /// the directory is marked (set_aside.hpp).
    bool has_copies = false;
    /// Hears of a problem that does not keep the database from working.
    /// Threads: any.
    std::function<void(const std::string&)> warn = {};
    /// So many table files stay open, each with its index in memory. Others are
    /// opened when they are read.
    uint32_t open_tables_max = 32;
    /// Uses spare logs on `file_system` too, which must wrap `real_disk`.
    bool forces_spares = false;
    /// Compresses new table files of the logs. Both kinds are always readable.
    bool compresses = true;
    /// For all families together. The disk's reserve covers at most 32 MiB.
    size_t memtables_bytes = size_t{32} << 20;
    size_t block_cache_bytes = size_t{8} << 20;
    uint32_t flush_threads = 1;
  };

  /// Opens or creates. A damaged write-ahead log, manifest or index block is
  /// refused, never repaired by dropping data.
  /// @errors `ec::corrupt_store` naming the file, `ec::data_dir_in_use`,
  ///   `ec::format_too_new`, `ec::io_error`
  static result<std::unique_ptr<database>> open(const options& x);

  ~database();

  uint32_t shards() const;

  /// Returns RocksDB's random id. A restore or a salvage has another one.
  std::string unique_id() const;

  /// Writes all of `batch`; with `sync` it is on the disk when this returns.
  /// @errors `ec::io_error`, `ec::no_space`: what was written is unknown, the
  ///   caller must stop the node.
  result<void> write(write_batch& batch, bool sync);

  /// None where the key is not there. Where a damaged block of a log or of
  /// `idx` can be read all the same (block_seal.hpp), the value may fail its
  /// own check, as in a walk.
  result<std::optional<std::string>> get(family where, std::string_view key,
                                         bool fills_cache = true) const;

  /// Never takes damage for the end of a family: where a walk ends, its
  /// `status` says whether all was read. In `idx` and the logs it also sees
  /// rows that were removed by range, until a compaction drops them: whoever
  /// walks there must know from the state which rows there are, or ask `get`.
  /// `background` reads leave the block cache alone. A walk of `state` gets
  /// each row as it is when it reaches it.
  cursor walk(family where, bool background = false) const;

  struct moment {
    cursor state;
    cursor schedule;
  };

  /// Walks both families as of this moment. A walk ends with `ec::conflict` at
  /// a row that was removed by range, and has been written again since.
  moment walk_now() const;

  /// Walks `schedule_family` like `state`, up to the key before `end`.
  cursor walk_schedule(std::string end) const;

  /// Rewrites the keys of a range so that what `rules()` gives up leaves the
  /// disk. Takes long: for a thread of its own.
  /// @errors `ec::shutting_down`: after `stop_compacting`; `ec::no_space`,
  ///   `ec::corrupt_store`, `ec::io_error`
  result<void> compact(family where, std::string_view first,
                       std::string_view end);

  /// Ends the compactions of families in which one met a damaged table since
  /// the last call. Takes a moment: not for an actor that may not block.
  /// @returns how many families are not compacted any more
  /// @errors `ec::io_error`
  result<uint32_t> spare_damaged_families();

  /// Removes whole files that lie inside the range, `last` included, at once.
  /// Files that RocksDB has not moved below its first level stay.
  result<void> drop_files(family where, std::string_view first,
                          std::string_view last);

  /// The files of a shard's log, and what `rules()` give up of them.
  std::vector<log_file> log_files(shard_id shard) const;

  /// The same, but `judge` completes each file. It gets null if the contents
  /// are unknown. Without a `judge`, only small files may be read.
  using file_judge = std::function<void(const log_contents*, log_file&)>;
  std::vector<log_file> log_files(shard_id shard,
                                  const file_judge& judge) const;

  /// Bytes of the write-ahead log. `flush` gives most of them back.
  uint64_t write_ahead_bytes() const;

  /// Ends a running `compact` soon and refuses further ones, so that a stop
  /// does not wait for it. Does not block.
  void stop_compacting();

  /// What compaction may remove from the logs.
  reclaim_rules& rules() const;

  /// Bytes of all files of the family, as RocksDB counts them.
  uint64_t disk_bytes(family where) const;

  /// Puts hard links to the files of this moment into an existing folder, and
  /// returns their names and sizes. Writes go on, so a file may grow beyond its
  /// size; the bytes beyond are not part of the checkpoint.
  /// @errors `ec::io_error`, `ec::no_space`
  result<std::vector<std::pair<std::string, uint64_t>>>
  checkpoint(const std::string& folder);

  /// Marks the features (data_features.hpp) that an older version has left in
  /// the family `state`. `write` marks all that is new.
  result<void> mark_features();

  /// Lets older versions open the database. See `prepare_downgrade`.
  result<void> remove_marks();

  /// Writes memtables to files: all, or one family's.
  result<void> flush();
  result<void> flush(family where);

private:
  friend class cursor;
  friend class erasure;
  friend class schedule_rewrite;
  friend class write_batch;
  struct impl;
  explicit database(std::unique_ptr<impl> x);
  std::unique_ptr<rocksdb::Iterator> iterate(family where,
                                             bool background) const;
  std::unique_ptr<impl> impl_;
};

} // namespace eventd::storage
