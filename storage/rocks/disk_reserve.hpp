// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>

namespace eventd::storage {

/// "12 MiB": whole ones, rounded down.
std::string in_mib(uint64_t bytes);

/// Says when so little of the disk is free that publishing must stop, so that
/// what is needed to go on (flushes, a compaction, cursors, trims) still fits.
/// Threads: any. Blocking: the constructor, `free_now` and `has_plenty`.
class disk_reserve {
public:
  /// Free bytes of the file system a path lies on; tests bring their own.
  using free_bytes_function = std::function<uint64_t(const std::string& path)>;

  /// What `statvfs` says is free to us; all of it where it can not tell, for
  /// then the first failed write speaks.
  static uint64_t free_bytes(const std::string& path);

  disk_reserve(std::string path, uint64_t bytes,
               free_bytes_function free = free_bytes);

  /// True if less than the reserve was free at the last `free_now`.
  bool low() const { return free_bytes_ < bytes_; }

  /// The same for the reserve without `limits::disk_in_flight_bytes`: what
  /// others sent before they knew is not to be taken any more either.
  bool spent() const;

  /// Counts bytes from other nodes until the next `free_now`, because a node
  /// that catches up can fill the reserve before that. RocksDB writes them
  /// twice.
  void take(uint64_t bytes) { taken_bytes_ += 2 * bytes; }

  /// Whether less than this is free, without what was taken.
  bool is_below(uint64_t bytes) const {
    return free_bytes_ < bytes + taken_bytes_;
  }

  /// Asks the file system what is free, and remembers the answer.
  uint64_t free_now() {
    taken_bytes_ = 0;
    return free_bytes_ = free_(path_);
  }

  /// So much more than the reserve is free that the disk is not low again at
  /// once.
  bool has_plenty();

  /// How much is free, how much is needed, and what is done about it: "the disk
  /// is full: 90 MiB free, 136 MiB needed; giving space back, 12 MiB so far".
  std::string describe() const;

  /// The last part of `describe`. Empty: nothing can be given back, which a
  /// person has to change.
  void set_progress(std::string text);

private:
  const std::string path_;
  const uint64_t bytes_;
  const free_bytes_function free_;
  std::atomic<uint64_t> free_bytes_;
  std::atomic<uint64_t> taken_bytes_{0};
  mutable std::mutex mutex_;
  std::string progress_; ///< Guarded by `mutex_`.
};

} // namespace eventd::storage
