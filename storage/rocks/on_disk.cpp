// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/on_disk.hpp"

#include <algorithm>
#include <future>
#include <memory>
#include <vector>

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/sst_file_reader.h>

#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/frame_check.hpp"
#include "storage/rocks/manifest.hpp"
#include "storage/rocks/own_files.hpp"
#include "storage/rocks/synced_mark.hpp"
#include "storage/rocks/wal_file_system.hpp"

namespace eventd::storage {

namespace {

/// Without CURRENT RocksDB would begin anew beside the old files. Making a
/// database that was cut short leaves no CURRENT either, but none of these.
result<void> refuse_lost_current(const std::string& path) {
  auto files = list_directory(path);
  if (!files)
    return files.error();
  for (const auto& name : files->own)
    if (name.ends_with(".sst") || name.ends_with(".log"))
      return failure{ec::corrupt_store,
                     path + "/CURRENT: is missing, though " + name + " exists"};
  if (read_synced_mark(path).sequence != 0)
    return failure{ec::corrupt_store,
                   path + "/CURRENT: is missing, though SYNCED exists"};
  return {};
}

/// Checks the logs and the MANIFEST against the file `SYNCED`. This must come
/// before RocksDB opens the database, because that removes logs and tables.
result<void> check_synced(wal_file_system& logs, const std::string& path,
                          const std::function<void(const std::string&)>& warn) {
  std::vector<std::string> names;
  if (auto s = logs.GetChildren(path, {}, &names, nullptr); !s.ok())
    return failure_of(s, path);
  uint32_t newest = 0;
  for (const auto& name : names)
    newest = std::max(newest, wal_number(name));
  auto mark = read_synced_mark(path);
  // A newer log may be that of an older version, which leaves the mark alone.
  if (mark.is_exact && mark.log == newest)
    logs.set_acknowledged(mark.log, mark.frames);
  if (auto done = check_frames(logs, path); !done)
    return done;
  auto known = read_manifest(path);
  if (known.is_cut)
    return failure{ec::corrupt_store,
                   known.path + ": has lost its end, which was synced"};
  auto file = numbered_file(path, mark.log, ".log");
  auto found = logs.stored_bytes(file).value_or(0);
  if (auto wanted = uint64_t{mark.frames} * wal_frame_bytes; found < wanted)
    // It is not needed any more if the tables have its changes.
    if (known.is_sound && known.last_sequence < mark.sequence)
      return failure{
        ec::corrupt_store,
        file
          + (logs.FileExists(file, {}, nullptr).ok()
               ? ": the write-ahead log ends at byte " + std::to_string(found)
               : ": the write-ahead log is missing")
          + ", but it was synced up to byte " + std::to_string(wanted)
          + ", so acknowledged data is lost"};
  std::optional<wal_extent> end;
  file = numbered_file(path, newest, ".log");
  if (warn && logs.find_end(file, end).ok() && end && end->ends_at_damage)
    warn(file + ": damaged at byte "
         + std::to_string(end->frames * wal_frame_bytes)
         + ", where nothing acknowledged was stored; check the disk");
  if (warn && newest == 0 && !known.tables.empty())
    warn(path
         + " has no write-ahead log: something has deleted a file *.log. "
           "That loses events unless the node has stopped in order");
  return {};
}

/// Under the lock, because a running node appends to what is checked.
result<void>
check_under_lock(rocksdb::Env& env, const std::string& path, bool read_only,
                 const std::function<void(const std::string&)>& warn) {
  directory_lock lock;
  if (auto done = read_only ? result<void>{} : lock.take(path); !done)
    return done;
  auto& files = *env.GetFileSystem();
  auto* logs = dynamic_cast<wal_file_system*>(&files);
  return logs ? check_synced(*logs, path, warn) : check_frames(files, path);
}

/// A database that is not ours has its data in the default family.
result<bool> has_foreign_data(const rocksdb::DBOptions& options,
                              const std::string& path,
                              const std::vector<std::string>& names) {
  std::vector<rocksdb::ColumnFamilyDescriptor> families;
  for (const auto& name : names) {
    if (name != rocksdb::kDefaultColumnFamilyName && name != "state"
        && name != "idx")
      return true;
    families.emplace_back(name, rocksdb::ColumnFamilyOptions{});
  }
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* opened = nullptr;
  auto s
    = rocksdb::DB::OpenForReadOnly(options, path, families, &handles, &opened);
  if (!s.ok())
    return failure_of(s, path);
  std::unique_ptr<rocksdb::DB> db{opened};
  // Else it may take damage for an end: database_cursor.cpp.
  rocksdb::ReadOptions all;
  all.ignore_range_deletions = true;
  std::unique_ptr<rocksdb::Iterator> rows{db->NewIterator(all)};
  rows->SeekToFirst();
  auto found = rows->Valid();
  auto read = rows->status();
  rows.reset();
  for (auto* handle : handles)
    db->DestroyColumnFamilyHandle(handle);
  if (!read.ok())
    return failure_of(read, path);
  return found;
}

} // namespace

directory_lock::~directory_lock() {
  if (lock_ != nullptr)
    rocksdb::Env::Default()->UnlockFile(lock_);
}

result<void> directory_lock::take(const std::string& path) {
  auto s = rocksdb::Env::Default()->LockFile(path + "/LOCK", &lock_);
  return s.ok() ? result<void>{} : failure_of(s, path);
}

bool has_database_files(const std::string& path) {
  auto& env = *rocksdb::Env::Default();
  return !env.FileExists(path + "/CURRENT").IsNotFound()
         || !refuse_lost_current(path);
}

bool tells_of_damage(const failure& why) {
  return why == ec::corrupt_store || why == ec::corrupt_record
         || why.detail.find("Input/output error") != std::string::npos;
}

result<void> check_table_ends(rocksdb::DB& db) {
  constexpr size_t tables_a_thread = 256;
  constexpr size_t threads_max = 16; // They mostly wait for the disk.
  std::vector<rocksdb::LiveFileMetaData> tables;
  db.GetLiveFilesMetaData(&tables);
  auto threads = std::min(threads_max, 1 + tables.size() / tables_a_thread);
  const rocksdb::Options options;
  auto check = [&](size_t first) -> result<void> {
    for (auto i = first; i < tables.size(); i += threads) {
      auto path = tables[i].db_path + tables[i].name;
      rocksdb::SstFileReader table{options};
      auto s = table.Open(path);
      if (s.ok() && !table.GetTableProperties())
        s = rocksdb::Status::Corruption("its properties cannot be read");
      // A compaction may have removed it meanwhile.
      if (!s.ok() && !s.IsPathNotFound())
        return failure{s.IsIOError() ? ec::io_error : ec::corrupt_store,
                       path + ": " + s.ToString()};
    }
    return {};
  };
  std::vector<std::future<result<void>>> others;
  for (size_t i = 1; i < threads; ++i)
    others.push_back(std::async(std::launch::async, check, i));
  auto done = check(0);
  for (auto& x : others)
    if (done)
      done = x.get();
  return done;
}

result<stored_families>
families_on_disk(const rocksdb::DBOptions& options, const std::string& path,
                 bool read_only,
                 const std::function<void(const std::string&)>& warn) {
  auto& env = *options.env;
  if (env.FileExists(path + "/CURRENT").IsNotFound()) {
    if (auto ok = refuse_lost_current(path); !ok)
      return ok.error();
    return stored_families{};
  }
  if (auto ok = check_under_lock(env, path, read_only, warn); !ok)
    return ok.error();
  std::vector<std::string> names;
  if (auto s = rocksdb::DB::ListColumnFamilies(options, path, &names); !s.ok())
    return failure_of(s, path);
  auto n = std::count_if(names.begin(), names.end(), [](const auto& name) {
    return name.starts_with("log-");
  });
  if (n == 0 && read_synced_mark(path).sequence != 0)
    return failure{ec::corrupt_store, path + ": the MANIFEST has lost its end"};
  if (n == 0) {
    auto foreign = has_foreign_data(options, path, names);
    if (!foreign)
      return foreign.error();
    if (*foreign)
      return failure{ec::invalid_config,
                     path + " holds a database that is not eventd's"};
  }
  stored_families found{static_cast<uint32_t>(n)};
  for (const auto& name : names) {
    const auto* known
      = std::ranges::find(data_features, name, &data_feature::mark);
    if (known != data_features.end())
      found.marked |= known->bit;
    else if (name.starts_with(feature_mark_prefix))
      return failure{ec::format_too_new, path + " has " + name};
  }
  return found;
}

failure name_damaged_table(const rocksdb::DBOptions& options,
                           const std::string& path, failure why) {
  std::vector<std::string> names;
  if (why != ec::corrupt_store || !options.env->GetChildren(path, &names).ok())
    return why;
  std::sort(names.begin(), names.end());
  rocksdb::Options reading{options, {}};
  for (const auto& name : names) {
    if (!name.ends_with(".sst") || why.detail.find(name) != std::string::npos)
      continue;
    rocksdb::SstFileReader table{reading};
    if (auto s = table.Open(path + "/" + name); !s.ok())
      why.detail += "; " + path + "/" + name + ": " + s.ToString();
  }
  return why;
}

} // namespace eventd::storage
