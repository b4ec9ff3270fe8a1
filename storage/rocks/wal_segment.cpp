// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_segment.hpp"

#include <algorithm>
#include <cerrno>
#include <memory>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "storage/rocks/wal_frame.hpp"

namespace eventd::storage {

namespace {

class segment_file_system : public rocksdb::FileSystemWrapper {
public:
  using FileSystemWrapper::FileSystemWrapper;

  const char* Name() const override { return "eventd.segment_file_system"; }

  rocksdb::IOStatus
  ReuseWritableFile(const std::string& path, const std::string& old_path,
                    const rocksdb::FileOptions&,
                    std::unique_ptr<rocksdb::FSWritableFile>* out,
                    rocksdb::IODebugContext*) override {
    if (path != old_path)
      return rocksdb::IOStatus::NotSupported("a segment keeps its name");
    auto segment = std::make_unique<wal_segment>();
    auto s = segment->open(path);
    *out = std::move(segment);
    return s;
  }
};

} // namespace

std::shared_ptr<rocksdb::FileSystem> real_disk() {
  return std::make_shared<segment_file_system>(rocksdb::FileSystem::Default());
}

wal_segment::~wal_segment() {
  if (file_ >= 0)
    ::close(file_);
}

rocksdb::IOStatus wal_segment::open(const std::string& path) {
  path_ = path;
  file_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file_ < 0)
    return failed("opening");
  // If the file system refuses this, the writes go through the page cache.
  ::fcntl(file_, F_SETFL, O_DIRECT);
  return rocksdb::IOStatus::OK();
}

rocksdb::IOStatus wal_segment::Append(const rocksdb::Slice& frames,
                                      const rocksdb::IOOptions&,
                                      rocksdb::IODebugContext*) {
  if (block_.empty() && frames.size() % segment_block_bytes == 0
      && reinterpret_cast<uintptr_t>(frames.data()) % segment_block_bytes
           == 0) {
    auto s = write_blocks({frames.data(), frames.size()});
    if (s.ok())
      block_begin_ += frames.size();
    return s;
  }
  auto used = block_.size() + frames.size();
  auto full = used - used % segment_block_bytes;
  auto out = aligned(used == full ? full : full + segment_block_bytes);
  std::copy_n(frames.data(), frames.size(),
              std::copy(block_.begin(), block_.end(), out.data()));
  for (auto at = used; at < out.size(); at += wal_frame_bytes) {
    auto position = (block_begin_ + at) / wal_frame_bytes;
    put_wal_frame(&out[at], {0, static_cast<uint32_t>(position), 0}, "");
  }
  if (auto s = write_blocks(out); !s.ok())
    return s;
  block_begin_ += full;
  block_.assign(out.data() + full, used - full);
  return rocksdb::IOStatus::OK();
}

std::span<char> wal_segment::aligned(size_t bytes) {
  buffer_.resize(std::max(buffer_.size(), bytes + segment_block_bytes));
  void* begin = buffer_.data();
  auto room = buffer_.size();
  std::align(segment_block_bytes, bytes, begin, room);
  return {static_cast<char*>(begin), bytes};
}

rocksdb::IOStatus wal_segment::write_blocks(std::span<const char> blocks) {
  auto may_be_direct = true;
  for (size_t done = 0; done < blocks.size();) {
    auto n = ::pwrite(file_, &blocks[done], blocks.size() - done,
                      static_cast<off_t>(block_begin_ + done));
    if (n > 0)
      done += static_cast<size_t>(n);
    else if (n < 0 && errno == EINVAL && std::exchange(may_be_direct, false))
      ::fcntl(file_, F_SETFL, 0); // Some refuse O_DIRECT only now.
    else if (n == 0 || errno != EINTR)
      return failed("writing");
  }
  return rocksdb::IOStatus::OK();
}

rocksdb::IOStatus wal_segment::Sync(const rocksdb::IOOptions&,
                                    rocksdb::IODebugContext*) {
  return ::fdatasync(file_) == 0 ? rocksdb::IOStatus::OK() : failed("syncing");
}

rocksdb::IOStatus wal_segment::Truncate(uint64_t size,
                                        const rocksdb::IOOptions&,
                                        rocksdb::IODebugContext*) {
  return ::ftruncate(file_, static_cast<off_t>(size)) == 0
           ? rocksdb::IOStatus::OK()
           : failed("truncating");
}

rocksdb::IOStatus wal_segment::Close(const rocksdb::IOOptions&,
                                     rocksdb::IODebugContext*) {
  return ::close(std::exchange(file_, -1)) == 0 ? rocksdb::IOStatus::OK()
                                                : failed("closing");
}

rocksdb::IOStatus wal_segment::failed(const std::string& what) const {
  auto code = errno;
  auto where = "While " + what + ' ' + path_;
  auto why = std::generic_category().message(code);
  return code == ENOSPC ? rocksdb::IOStatus::NoSpace(where, why)
                        : rocksdb::IOStatus::IOError(where, why);
}

} // namespace eventd::storage
