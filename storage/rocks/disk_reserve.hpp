// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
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

  /// RocksDB's write-ahead log and events that wait for the RECLAIMER can fill
  /// this much, even if nothing is kept.
  static constexpr uint64_t tight_bytes = uint64_t{128} << 20;

  /// What `statvfs` says is free to us; all of it where it can not tell, for
  /// then the first failed write speaks.
  static uint64_t free_bytes(const std::string& path);

  disk_reserve(std::string path, uint64_t bytes,
               free_bytes_function free = free_bytes);

  /// True if less than the reserve was free at the last `free_now`.
  bool low() const { return free_bytes_ < bytes_; }

  /// The same for the reserve without `limits::disk_in_flight_bytes`: what
  /// others sent before they knew is not to be taken any more either.
  bool spent() const { return is_below(spent_below_); }

  bool is_tight() const { return free_bytes_ < bytes_ + tight_bytes; }

  /// Counts the bytes of an entry, because the reserve can fill up before the
  /// next `free_now`.
  void take(uint64_t bytes) { taken_bytes_ += bytes; }

  /// Whether less than this is free, without what was taken.
  bool is_below(uint64_t bytes) const { return free_bytes_ < bytes + unseen(); }

  /// Returns how much of the reserve is used or taken.
  uint64_t overdrawn() const;

  /// Asks the file system what is free, and remembers the answer.
  uint64_t free_now() {
    uint64_t taken = taken_bytes_;
    auto free = free_bytes_ = free_(path_);
    seen_bytes_ = taken;
    return free;
  }
  uint64_t last_free() const { return free_bytes_; }

  /// Takes the free bytes that the nodes of a cluster have reported: the least,
  /// and what a majority has. One thread calls it, once for each own report.
  void note_cluster(uint64_t least_free, uint64_t majority_free);

  /// Like `overdrawn`, for the majority. All nodes store the same entries, so
  /// it adds what was taken here since they have measured.
  uint64_t majority_overdrawn() const;

  /// Returns how much more than the reserve the fullest node has free.
  uint64_t least_room() const;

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
  /// Bytes admitted since the last `free_now`. RocksDB writes them twice.
  uint64_t unseen() const {
    uint64_t seen = seen_bytes_; // First, so that it is not the larger one.
    return 2 * (taken_bytes_ - seen);
  }

  const std::string path_;
  const uint64_t bytes_;
  const uint64_t spent_below_;
  const free_bytes_function free_;
  std::atomic<uint64_t> free_bytes_;
  std::atomic<uint64_t> taken_bytes_{0}; ///< Since the start.
  std::atomic<uint64_t> seen_bytes_{0};  ///< The same at the last `free_now`.
  std::atomic<uint64_t> least_free_{UINT64_MAX};
  /// The majority has nothing free when `taken_bytes_` reaches this.
  std::atomic<uint64_t> majority_end_{0};
  /// `taken_bytes_` at the last calls of `note_cluster`, the older one first.
  std::array<uint64_t, 2> taken_at_notes_{};
  mutable std::mutex mutex_;
  std::string progress_; ///< Guarded by `mutex_`.
};

} // namespace eventd::storage
