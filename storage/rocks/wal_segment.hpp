// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <rocksdb/file_system.h>

namespace eventd::storage {

/// Many disks refuse smaller writes, or have to read the block first. So a
/// write repeats the earlier frames of its first block, as the page cache
/// would. Their bytes are the same, so it does not matter which copy survives.
inline constexpr size_t segment_block_bytes = 4'096;

/// Writes frames over those that a file has already, from its beginning, and
/// lets it grow after that. It bypasses the page cache where the file system
/// allows it. Threads: one for `Append`, any for `Sync`. Blocking: all calls.
class wal_segment : public rocksdb::FSWritableFile {
public:
  wal_segment() = default;
  wal_segment(const wal_segment&) = delete;
  wal_segment& operator=(const wal_segment&) = delete;
  ~wal_segment() override;

  /// Creates the file if it is missing.
  rocksdb::IOStatus open(const std::string& path);

  /// Whole blocks that are aligned in memory need no copy.
  /// @pre `frames` are whole frames
  rocksdb::IOStatus Append(const rocksdb::Slice& frames,
                           const rocksdb::IOOptions&,
                           rocksdb::IODebugContext*) override;
  using FSWritableFile::Append;

  rocksdb::IOStatus Flush(const rocksdb::IOOptions&,
                          rocksdb::IODebugContext*) override {
    return rocksdb::IOStatus::OK();
  }
  rocksdb::IOStatus Sync(const rocksdb::IOOptions&,
                         rocksdb::IODebugContext*) override;
  rocksdb::IOStatus Truncate(uint64_t size, const rocksdb::IOOptions&,
                             rocksdb::IODebugContext*) override;
  rocksdb::IOStatus Close(const rocksdb::IOOptions&,
                          rocksdb::IODebugContext*) override;
  uint64_t GetFileSize(const rocksdb::IOOptions&,
                       rocksdb::IODebugContext*) override {
    return block_begin_ + block_.size();
  }

private:
  std::span<char> aligned(size_t bytes);
  rocksdb::IOStatus write_blocks(std::span<const char> blocks);
  rocksdb::IOStatus failed(const std::string& what) const;

  std::string path_;
  int file_ = -1;
  uint64_t block_begin_ = 0; ///< Of the first block that is not full.
  std::string block_;        ///< The frames that it has.
  std::vector<char> buffer_;
};

/// Returns the machine's file system, whose `ReuseWritableFile` opens a
/// segment. Both names in that call must be the same.
std::shared_ptr<rocksdb::FileSystem> real_disk();

} // namespace eventd::storage
