// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/model/error.hpp"
#include "storage/model/units.hpp"
#include "storage/rocks/manifest.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/rocks/table_rows.hpp"

namespace eventd::storage {

/// What is left of a damaged database. It reads the files without RocksDB,
/// which wants all or nothing, and changes none of them. It holds the state and
/// the write-ahead logs in memory, and a table file or two at a time.
/// Threads: one. Blocking: all calls.
/// @errors all calls: `ec::io_error` for anything but damage, such as missing
///   rights; `ec::shutting_down`
class remains {
public:
  struct version {
    uint64_t sequence = 0;
    std::string value; ///< Empty if the row was removed.
  };
  using rows = std::map<std::string, version>;

  /// @param interrupted is asked before each file; may be null
  /// @pre the caller holds the directory's lock
  static result<remains> open(std::string dir,
                              std::function<bool()> interrupted = {});

  uint32_t shards() const { return static_cast<uint32_t>(logs_.size()); }

  /// The newest readable version of each row whose kind has a letter, except
  /// for those that follow from other rows.
  const rows& state() const { return state_; }

  /// Whether any of these rows of an owner may be outdated or missing.
  bool is_damaged(row_owner owner) const;

  /// These rows show the effect of all entries up to here.
  raft_index settled(shard_id shard) const;

  /// How far each channel has come, as far as `idx` knows.
  log_offset indexed_end(channel_id channel) const;

  /// Sentences about the files that were found damaged so far.
  const std::set<std::string>& findings() const { return findings_; }

  /// Goes through the intact entries of a shard, in their order.
  class walk {
  public:
    walk(remains& from, shard_id shard) : from_(&from), shard_(shard) {}

    /// Returns false at the end.
    result<bool> next(raft_index& index, std::string& record);

  private:
    remains* from_;
    shard_id shard_;
    bool has_begun_ = false;
    size_t next_table_ = 0;
    rows waiting_;
  };

  /// Creates a database whose logs have hard links to our sound table files.
  /// @param ends for each shard, the first entry that must not be linked
  /// @pre each shard has been walked
  result<void> link_logs(const std::string& to,
                         const std::vector<raft_index>& ends);

  /// Whether `link_logs` has brought this entry along.
  bool is_linked(shard_id shard, raft_index index) const;

private:
  struct table {
    std::string path;
    manifest::table about;
    std::optional<uint64_t> data_bytes
      = {}; ///< None if RocksDB cannot open it.
    bool has_removals = false;
    bool is_sound = false;      ///< Known once it has been read.
    uint64_t last_sequence = 0; ///< The same.
  };
  struct shard_log {
    std::vector<table> tables;
    rows newest;                               ///< From the write-ahead logs.
    std::map<std::string, std::string> linked; ///< First keys by last keys.
  };
  class batch_reader;

  result<std::string> read_file(const std::string& path);
  result<void> read_table(table& x,
                          const std::function<void(const table_row&)>& take);
  result<void> add_table(uint64_t number, const manifest& known);
  result<void> add_log(uint64_t number, const manifest& known);
  void add_row(uint32_t family, const table_row& x);
  shard_log& log_of(uint32_t family);

  std::string dir_;
  std::function<bool()> interrupted_;
  rows state_;
  /// The ids of the families in `state_` whose table files are all sound.
  std::set<uint32_t> sound_families_;
  std::map<shard_id, raft_index> settled_;
  std::map<channel_id, log_offset> indexed_ends_;
  std::vector<shard_log> logs_;
  uint64_t next_sequence_ = 0; ///< In the write-ahead logs; 0 before the first.
  std::set<std::string> findings_;
};

} // namespace eventd::storage
