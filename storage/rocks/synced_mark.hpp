// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>

namespace eventd::storage {

/// How far a database was synced. All is 0 if that is not known.
struct synced_point {
  uint64_t sequence = 0; ///< RocksDB's number of the last change.
  uint32_t log = 0;      ///< The write-ahead log that was the newest then.
  uint32_t frames = 0;   ///< How many of its frames were synced.
  /// The machine has not started again since, so no later note was lost.
  bool is_exact = false;
};

/// Returns what the file `SYNCED` in this directory says. Blocks.
synced_point read_synced_mark(const std::string& path);

/// The part of a MANIFEST that was synced. All is 0 if that is not known.
struct synced_manifest {
  uint32_t number = 0;
  uint32_t bytes = 0; ///< RocksDB begins a new one after 1 GiB.
  uint32_t crc = 0;   ///< Of those bytes.
};

/// Returns what `SYNCED` in this directory says of the MANIFEST. Blocks.
synced_manifest read_synced_manifest(const std::string& path);

/// Writes the file `SYNCED`, which tells a write-ahead log that was cut from
/// one that a loss of power has torn. No write waits for the file to reach the
/// disk. So after a loss of power it may say too little, but never too much.
/// Threads: any. Blocking: all calls.
class synced_mark {
public:
  /// @param warn hears once if the file cannot be written; may be null
  synced_mark(const std::string& path,
              std::function<void(const std::string&)> warn);
  ~synced_mark();
  synced_mark(const synced_mark&) = delete;
  synced_mark& operator=(const synced_mark&) = delete;

  /// Writes to the page cache. Call it after a sync, and before anybody hears
  /// of that sync.
  /// @param place the log in the upper half, and its frames in the lower
  void note(uint64_t sequence, uint64_t place);

  /// @pre CURRENT names this MANIFEST on the disk. Until then, a start after a
  ///   crash could give its number to another one.
  void note(const synced_manifest& part);

  /// Syncs the file if it has changed.
  void sync();

private:
  void report();

  const std::string path_;
  const std::function<void(const std::string&)> warn_;
  const uint32_t boot_;
  const int file_;
  std::atomic<bool> has_changed_ = false;
  std::atomic<bool> has_warned_ = false;
  std::mutex mutex_; ///< Guards all below, and orders the writes.
  uint64_t sequence_ = 0;
  uint64_t place_ = 0;
};

} // namespace eventd::storage
