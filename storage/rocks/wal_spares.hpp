// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include <rocksdb/env.h>
#include <rocksdb/io_status.h>

#include "storage/rocks/disk_reserve.hpp"

namespace eventd::storage {

/// The files that wait to become write-ahead logs. They are full of frames and
/// synced. Most are old logs, and a thread prepares the others. Spares only
/// save time: without one, a log is a file that grows. Threads: any.
class wal_spares {
public:
  /// Beyond this size of all logs and spares together, no spare is added. It is
  /// twice what RocksDB lets its logs have.
  static constexpr uint64_t total_bytes_max = uint64_t{128} << 20;

  /// With less free space there are no spares, so that they are gone long
  /// before the disk's reserve is needed.
  static constexpr uint64_t free_bytes_min = uint64_t{512} << 20;

  struct wiring {
    std::string folder;
    /// Makes RocksDB begin a new log.
    std::function<void()> switch_log;
    /// Hears why a spare could not be made.
    std::function<void(const rocksdb::Status&)> warn;
    disk_reserve::free_bytes_function free_bytes = disk_reserve::free_bytes;
    /// Hears once that nothing has been written for one or two seconds.
    std::function<void()> on_idle = [] {};
    /// Is called about once a second.
    std::function<void()> on_tick = [] {};
  };

  explicit wal_spares(std::shared_ptr<rocksdb::FileSystem> files)
    : files_(std::move(files)) {}
  wal_spares(const wal_spares&) = delete;
  wal_spares& operator=(const wal_spares&) = delete;
  ~wal_spares() { stop(); }

  /// Removes the spares of an earlier process. There are none before this call.
  /// @pre the caller holds the lock of the folder
  void start(wiring x);

  /// Waits for the thread, and removes all spares.
  void stop();

  /// Renames the largest spare to `path`. Returns its size, or 0 without one.
  uint64_t take(const std::string& path);

  /// Makes a spare of a closed log, unless a limit forbids it or a backup has a
  /// link to it. Returns whether `path` is gone. Blocking: syncs.
  /// @param log_bytes the size of the other logs
  bool keep(const std::string& path, uint64_t log_bytes);

  /// Has a spare prepared if there is none. With `at_once`, the log is switched
  /// to it. Does not block.
  void want(bool at_once, uint64_t log_bytes);

  /// Removes all spares if the disk has little room.
  void yield_space();

  /// Removes all spares, and adds none until the next write.
  void rest();

  /// Removes all spares, and from now on keeps no log with a lower number. A
  /// reused log still has its old frames behind the new ones.
  void reuse_from(uint32_t log);

  void note_write() {
    quiet_looks_.store(0, std::memory_order_relaxed);
    is_resting_.store(false, std::memory_order_relaxed);
  }

  uint64_t bytes() const;

private:
  void run();
  void prepare(uint64_t log_bytes);
  rocksdb::IOStatus fill(const std::string& path, uint64_t size) const;
  bool has_room(uint64_t more_bytes);
  std::string new_path();
  void add(const std::string& path, uint64_t size, const rocksdb::IOStatus& s,
           uint32_t log = UINT32_MAX);
  void remove(const std::string& path) const;
  void remove_all();
  bool is_running() const;

  const std::shared_ptr<rocksdb::FileSystem> files_;
  wiring wiring_; ///< Constant while it runs.
  std::thread thread_;
  bool has_prepared_ = false;             ///< Only for the thread.
  std::atomic<uint64_t> quiet_looks_ = 0; ///< Of the thread, since a write.
  std::atomic<bool> is_resting_ = false;

  mutable std::mutex mutex_; ///< Guards all below. Never held for I/O.
  std::condition_variable changed_;
  std::multimap<uint64_t, std::string> spares_; ///< Paths by size.
  uint64_t next_number_ = 0;
  uint64_t log_bytes_ = 0;
  uint32_t reused_log_min_ = 0;
  bool is_running_ = false;
  bool wants_spare_ = false;
  bool wants_switch_ = false;
};

} // namespace eventd::storage
