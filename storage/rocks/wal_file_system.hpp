// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include <rocksdb/file_system.h>

#include "storage/rocks/synced_mark.hpp"
#include "storage/rocks/wal_frame.hpp"
#include "storage/rocks/wal_spares.hpp"

namespace eventd::storage {

/// Stores the write-ahead logs of one database in frames, and in blocks that
/// exist already if there is a spare. A sync then has no metadata to write.
/// RocksDB sees only its own bytes, also in the sizes of the files. All other
/// files pass unchanged. Threads: any. Blocking: all calls.
class wal_file_system : public rocksdb::FileSystemWrapper {
public:
  using FileSystemWrapper::FileSystemWrapper;

  const char* Name() const override { return "eventd.wal_file_system"; }

  wal_spares& spares() { return spares_; }

  /// Returns how many bytes at the beginning of the file hold its log. These
  /// never change. Returns none if the file is not a log in frames.
  std::optional<uint64_t> stored_bytes(const std::string& path) const;

  /// Returns the newest synced log in the upper half, and the number of its
  /// synced frames in the lower.
  uint64_t synced_place() const { return synced_place_; }

  /// Notes how far the MANIFEST is synced, now and after each further sync.
  /// @pre the database is open, and is closed before `mark` ends
  void note_manifest_in(synced_mark& mark);

  /// Lets this log end at damage that comes after so many frames.
  /// @pre nothing has been read yet
  void set_acknowledged(uint32_t log, uint64_t frames) {
    acknowledged_ = {log, frames};
  }

  /// Returns the size on the disk of all logs in frames, without the spares.
  uint64_t log_bytes() const;

  /// Returns the number of the newest log; 0 if there is none.
  uint32_t newest_log() const;

  /// Like `scan_wal`, but scans the log of an earlier process only once. `end`
  /// stays empty for other files.
  rocksdb::IOStatus find_end(const std::string& path,
                             std::optional<wal_extent>& end);

  // -- rocksdb::FileSystem ----------------------------------------------------

  rocksdb::IOStatus
  NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                  std::unique_ptr<rocksdb::FSWritableFile>* out,
                  rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus
  ReopenWritableFile(const std::string& path,
                     const rocksdb::FileOptions& options,
                     std::unique_ptr<rocksdb::FSWritableFile>* out,
                     rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus
  NewSequentialFile(const std::string& path,
                    const rocksdb::FileOptions& options,
                    std::unique_ptr<rocksdb::FSSequentialFile>* out,
                    rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus GetFileSize(const std::string& path,
                                const rocksdb::IOOptions& options,
                                uint64_t* size,
                                rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus DeleteFile(const std::string& path,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;

private:
  class writer;
  class manifest_writer;

  struct log_state {
    wal_extent end;
    uint64_t prepared_frames = 0;
    bool is_reusable = false; ///< We wrote and closed it without a failure.
  };

  rocksdb::IOStatus sync_newest(const rocksdb::IOOptions& options,
                                rocksdb::IODebugContext* debug);
  void note(uint32_t number, const log_state& x);

  mutable std::mutex mutex_;           ///< Never held for I/O.
  std::map<uint32_t, log_state> logs_; ///< Guarded by `mutex_`.
  std::mutex newest_mutex_;
  writer* newest_ = nullptr; ///< While it is open. Guarded by `newest_mutex_`.
  std::atomic<uint64_t> synced_place_ = 0;
  std::pair<uint32_t, uint64_t> acknowledged_;
  std::mutex manifest_mutex_; ///< Guards the next two.
  synced_manifest manifest_;
  synced_mark* mark_ = nullptr;
  wal_spares spares_{target_};
};

} // namespace eventd::storage
