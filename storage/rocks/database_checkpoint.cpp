// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <filesystem>

#include "storage/rocks/database_impl.hpp"
#include "storage/rocks/failure_of.hpp"

namespace eventd::storage {

/// RocksDB's own `Checkpoint` would copy and sync the write-ahead log, which
/// delays publishers and needs room on the disk. Links need neither.
result<std::vector<std::pair<std::string, uint64_t>>>
database::checkpoint(const std::string& folder) {
  auto& db = *impl_->db;
  if (auto s = db.DisableFileDeletions(); !s.ok())
    return failure_of(s, db.GetName());
  rocksdb::LiveFilesStorageInfoOptions options;
  options.wal_size_for_flush = UINT64_MAX;
  std::vector<rocksdb::LiveFileStorageInfo> live;
  auto s = db.GetLiveFilesStorageInfo(options, &live);
  std::vector<std::pair<std::string, uint64_t>> files;
  for (const auto& x : live) {
    if (!s.ok())
      break;
    auto name = std::filesystem::path{x.relative_filename}.filename().string();
    auto to = (std::filesystem::path{folder} / name).string();
    s = x.replacement_contents.empty()
          ? db.GetEnv()->LinkFile(x.directory + '/' + name, to)
          : rocksdb::WriteStringToFile(db.GetEnv(), x.replacement_contents, to);
    auto size = impl_->logs->stored_bytes(name).value_or(x.size);
    files.emplace_back(std::move(name), size);
  }
  if (auto enabled = db.EnableFileDeletions(false); s.ok())
    s = enabled;
  if (!s.ok())
    return failure_of(s, folder);
  return files;
}

} // namespace eventd::storage
