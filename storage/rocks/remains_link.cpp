// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Brings sound table files into a new database without copying them, so that a
// salvage needs little room on the disk.

#include <algorithm>
#include <filesystem>
#include <memory>

#include <rocksdb/db.h>

#include "storage/codec/key.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/options.hpp"
#include "storage/rocks/remains.hpp"

namespace eventd::storage {

namespace {

rocksdb::Status
add_linked_family(rocksdb::DB& db, const std::string& name,
                  std::vector<rocksdb::LiveFileMetaData> files) {
  auto options = family_options();
  options.disable_auto_compactions = true;
  for (auto& x : files)
    x.level = options.num_levels - 1;
  rocksdb::ImportColumnFamilyOptions how;
  how.move_files = true;
  rocksdb::ColumnFamilyHandle* handle = nullptr;
  auto s = files.empty()
             ? db.CreateColumnFamily(options, name, &handle)
             : db.CreateColumnFamilyWithImport(
               options, name, how,
               {options.comparator->Name(), std::move(files)}, &handle);
  return s.ok() ? db.DestroyColumnFamilyHandle(handle) : s;
}

} // namespace

result<void> remains::link_logs(const std::string& to,
                                const std::vector<raft_index>& ends) {
  rocksdb::DB* opened = nullptr;
  auto s = rocksdb::DB::Open(
    {database_options(database::options{}.open_tables_max), family_options()},
    to, &opened);
  std::unique_ptr<rocksdb::DB> db{opened};
  for (const auto* name : {"state", "idx"})
    if (s.ok())
      s = add_linked_family(*db, name, {});
  for (uint32_t i = 0; s.ok() && i < shards(); ++i) {
    auto& log = logs_[i];
    std::vector<rocksdb::LiveFileMetaData> files;
    std::string reached;
    for (auto x = log.tables.begin(); x != log.tables.end(); ++x) {
      const auto& last = x->about.last_key;
      auto is_alone
        = reached < x->about.first_key
          && (x + 1 == log.tables.end() || last < (x + 1)->about.first_key);
      reached = std::max(reached, last);
      rocksdb::LiveFileMetaData file;
      file.db_path = to;
      file.name = "/link-" + std::filesystem::path{x->path}.stem().string();
      file.largest_seqno = x->last_sequence;
      // The import removes the name that it gets. Where the file system has no
      // links, the caller copies the entries.
      if (!is_alone || !x->is_sound || x->has_removals
          || last >= log_key(ends[i])
          || !db->GetEnv()->LinkFile(x->path, to + file.name).ok())
        continue;
      files.push_back(std::move(file));
      log.linked[last] = x->about.first_key;
    }
    s = add_linked_family(*db, "log-" + std::to_string(i), std::move(files));
  }
  if (s.ok())
    s = db->Close();
  return s.ok() ? result<void>{} : failure_of(s, to);
}

bool remains::is_linked(shard_id shard, raft_index index) const {
  const auto& log = logs_[shard.value];
  auto key = log_key(index);
  auto found = log.linked.lower_bound(key);
  return found != log.linked.end() && found->second <= key
         && !log.newest.contains(key);
}

} // namespace eventd::storage
