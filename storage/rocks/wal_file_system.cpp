// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_file_system.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include "storage/codec/crc32c.hpp"
#include "storage/rocks/manifest.hpp"

namespace eventd::storage {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

namespace {

/// A spare is prepared only after this many small writes. Idle nodes do not
/// need one, and large writes would lose more by it than they gain.
constexpr uint64_t small_writes_per_spare = 256;
constexpr size_t small_write_bytes_max = size_t{64} << 10;

/// Reads the payloads of frames that are checked already, or just written.
class wal_reader : public rocksdb::FSSequentialFile {
public:
  wal_reader(std::unique_ptr<rocksdb::FSSequentialFile> file, uint64_t frames)
    : file_(std::move(file)), frames_left_(frames) {}

  IOStatus Read(size_t n, const IOOptions& options, rocksdb::Slice* out,
                char* scratch, IODebugContext* debug) override {
    size_t done = 0;
    while (done < n && !(payload_.empty() && frames_left_ == 0)) {
      if (payload_.empty())
        if (auto s = next_frame(options, debug); !s.ok())
          return s;
      auto taken = payload_.copy(scratch + done, n - done);
      payload_.remove_prefix(taken);
      done += taken;
    }
    *out = {scratch, done};
    return IOStatus::OK();
  }

  IOStatus Skip(uint64_t) override { return IOStatus::NotSupported("Skip"); }

private:
  IOStatus next_frame(const IOOptions& options, IODebugContext* debug) {
    if (frames_.empty())
      if (auto s = file_->Read(buffer_.size(), options, &frames_,
                               buffer_.data(), debug);
          !s.ok())
        return s;
    if (frames_.size() < wal_frame_bytes)
      return IOStatus::Corruption("a write-ahead log has become shorter");
    payload_ = wal_payload({frames_.data(), wal_frame_bytes});
    frames_.remove_prefix(wal_frame_bytes);
    --frames_left_;
    return IOStatus::OK();
  }

  std::unique_ptr<rocksdb::FSSequentialFile> file_;
  uint64_t frames_left_;
  std::string buffer_ = std::string(128 * wal_frame_bytes, '\0');
  rocksdb::Slice frames_;    ///< What is left of `buffer_`.
  std::string_view payload_; ///< What is left of the current frame.
};

} // namespace

/// Begins a new frame for each write, so that no frame ever changes.
class wal_file_system::writer : public rocksdb::FSWritableFile {
public:
  writer(wal_file_system& owner, uint32_t number, uint64_t prepared_bytes,
         std::unique_ptr<rocksdb::FSWritableFile> file)
    : owner_(owner), number_(number), file_(std::move(file)) {
    state_.prepared_frames = prepared_bytes / wal_frame_bytes;
    owner_.note(number_, state_);
    std::lock_guard guard{owner_.newest_mutex_};
    owner_.newest_ = this;
  }
  writer(const writer&) = delete;
  writer& operator=(const writer&) = delete;
  ~writer() override { retire(); }

  bool needs_sync() const { return synced_ != written_ && !has_failed_; }

  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                  IODebugContext* debug) override {
    auto n = (data.size() + wal_payload_bytes - 1) / wal_payload_bytes;
    frames_.resize(std::max(frames_.size(), n * wal_frame_bytes));
    wal_place place{number_, written_, synced_};
    auto rest = data.ToStringView();
    for (size_t i = 0; i < n; ++i, ++place.position)
      rest = put_wal_frame(&frames_[i * wal_frame_bytes], place, rest);
    auto s
      = file_->Append({frames_.data(), n * wal_frame_bytes}, options, debug);
    if (!s.ok())
      return seen(s);
    written_ = place.position;
    state_.end = {place.position, state_.end.bytes + data.size()};
    owner_.note(number_, state_);
    owner_.spares_.note_write();
    if (data.size() <= small_write_bytes_max
        && ++small_writes_ % small_writes_per_spare == 0
        && state_.end.frames > state_.prepared_frames / 2)
      owner_.spares_.want(state_.end.frames > state_.prepared_frames,
                          owner_.log_bytes());
    return s;
  }
  using FSWritableFile::Append;

  void SetPreallocationBlockSize(size_t size) override {
    file_->SetPreallocationBlockSize(size);
  }

  void PrepareWrite(size_t, size_t bytes, const IOOptions& options,
                    IODebugContext* debug) override {
    file_->PrepareWrite(written_ * wal_frame_bytes, bytes, options, debug);
  }

  IOStatus Flush(const IOOptions& options, IODebugContext* debug) override {
    return seen(file_->Flush(options, debug));
  }

  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    auto written = written_.load();
    auto s = seen(file_->Sync(options, debug));
    if (has_failed_)
      return s;
    synced_ = written;
    auto place = uint64_t{number_} << 32U | written;
    auto known = owner_.synced_place_.load();
    while (known < place
           && !owner_.synced_place_.compare_exchange_weak(known, place)) {
    }
    return s;
  }

  bool IsSyncThreadSafe() const override { return true; }

  uint64_t GetFileSize(const IOOptions&, IODebugContext*) override {
    return state_.end.bytes;
  }

  IOStatus Close(const IOOptions& options, IODebugContext* debug) override {
    retire();
    // Older versions can open an empty log, but not the frames of a spare.
    if (written_ == 0 && std::exchange(state_.prepared_frames, 0) > 0)
      if (auto s = file_->Truncate(0, options, debug); !s.ok())
        return s;
    auto s = seen(file_->Close(options, debug));
    state_.is_reusable = !has_failed_;
    std::lock_guard guard{owner_.mutex_};
    if (auto known = owner_.logs_.find(number_); known != owner_.logs_.end())
      known->second = state_;
    return s;
  }

private:
  void retire() {
    std::lock_guard guard{owner_.newest_mutex_};
    if (owner_.newest_ == this)
      owner_.newest_ = nullptr;
  }

  IOStatus seen(IOStatus s) {
    if (!s.ok())
      has_failed_ = true;
    return s;
  }

  wal_file_system& owner_;
  const uint32_t number_;
  std::unique_ptr<rocksdb::FSWritableFile> file_;
  log_state state_;
  std::string frames_;
  uint64_t small_writes_ = 0;
  // A checkpoint syncs on its own thread.
  std::atomic<uint32_t> written_ = 0;
  std::atomic<uint32_t> synced_ = 0;
  std::atomic<bool> has_failed_ = false;
};

/// Notes each sync before RocksDB deletes the files that it makes obsolete.
class wal_file_system::manifest_writer
  : public rocksdb::FSWritableFileOwnerWrapper {
public:
  manifest_writer(wal_file_system& owner, uint32_t number,
                  std::unique_ptr<rocksdb::FSWritableFile> file)
    : FSWritableFileOwnerWrapper(std::move(file)), owner_(owner),
      written_{number} {}

  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                  IODebugContext* debug) override {
    auto s = target()->Append(data, options, debug);
    has_failed_ |= !s.ok();
    written_.bytes += static_cast<uint32_t>(data.size());
    written_.crc = crc32c(data.ToStringView(), written_.crc);
    return s;
  }
  using FSWritableFileOwnerWrapper::Append;

  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    auto s = target()->Sync(options, debug);
    has_failed_ |= !s.ok();
    if (has_failed_)
      return s;
    std::lock_guard guard{owner_.manifest_mutex_};
    // CURRENT names a MANIFEST only after its first sync.
    if (owner_.mark_ != nullptr && owner_.manifest_.number == written_.number)
      owner_.mark_->note(written_);
    owner_.manifest_ = written_;
    return s;
  }

private:
  wal_file_system& owner_;
  synced_manifest written_;
  bool has_failed_ = false;
};

void wal_file_system::note_manifest_in(synced_mark& mark) {
  std::lock_guard guard{manifest_mutex_};
  mark_ = &mark;
  mark.note(manifest_);
}

std::optional<uint64_t>
wal_file_system::stored_bytes(const std::string& path) const {
  std::lock_guard guard{mutex_};
  auto known = logs_.find(wal_number(path));
  if (known == logs_.end())
    return std::nullopt;
  return known->second.end.frames * wal_frame_bytes;
}

uint32_t wal_file_system::newest_log() const {
  std::lock_guard guard{mutex_};
  return logs_.empty() ? 0 : logs_.rbegin()->first;
}

uint64_t wal_file_system::log_bytes() const {
  std::lock_guard guard{mutex_};
  uint64_t frames = 0;
  for (const auto& x : logs_)
    frames += std::max(x.second.end.frames, x.second.prepared_frames);
  return frames * wal_frame_bytes;
}

IOStatus wal_file_system::NewWritableFile(
  const std::string& path, const FileOptions& options,
  std::unique_ptr<rocksdb::FSWritableFile>* out, IODebugContext* debug) {
  auto number = wal_number(path);
  if (number == 0) {
    auto made = target()->NewWritableFile(path, options, out, debug);
    if (auto n = manifest_number(path); made.ok() && n != 0)
      *out = std::make_unique<manifest_writer>(*this, n, std::move(*out));
    return made;
  }
  auto s = sync_newest(options.io_options, debug);
  if (!s.ok())
    return s;
  std::unique_ptr<rocksdb::FSWritableFile> file;
  auto prepared_bytes = spares_.take(path);
  s = prepared_bytes > 0
        ? target()->ReuseWritableFile(path, path, options, &file, debug)
        : target()->NewWritableFile(path, options, &file, debug);
  if (s.ok())
    *out = std::make_unique<writer>(*this, number, prepared_bytes,
                                    std::move(file));
  return s;
}

/// RocksDB opens a log again only to cut it to its size, and can do without.
/// That size counts only payloads, so the cut would remove frames.
IOStatus wal_file_system::ReopenWritableFile(
  const std::string& path, const FileOptions& options,
  std::unique_ptr<rocksdb::FSWritableFile>* out, IODebugContext* debug) {
  if (wal_number(path) != 0)
    return IOStatus::NotSupported("a write-ahead log is written only once");
  return target()->ReopenWritableFile(path, options, out, debug);
}

IOStatus wal_file_system::NewSequentialFile(
  const std::string& path, const FileOptions& options,
  std::unique_ptr<rocksdb::FSSequentialFile>* out, IODebugContext* debug) {
  std::optional<wal_extent> end;
  auto s = find_end(path, end);
  if (s.ok())
    s = target()->NewSequentialFile(path, options, out, debug);
  if (s.ok() && end)
    *out = std::make_unique<wal_reader>(std::move(*out), end->frames);
  return s;
}

IOStatus wal_file_system::GetFileSize(const std::string& path,
                                      const IOOptions& options, uint64_t* size,
                                      IODebugContext* debug) {
  std::optional<wal_extent> end;
  auto s = target()->GetFileSize(path, options, size, debug);
  if (s.ok())
    s = find_end(path, end);
  if (end)
    *size = end->bytes;
  return s;
}

IOStatus wal_file_system::DeleteFile(const std::string& path,
                                     const IOOptions& options,
                                     IODebugContext* debug) {
  std::unique_lock lock{mutex_};
  auto log = logs_.extract(wal_number(path));
  lock.unlock();
  if (log && log.mapped().is_reusable && spares_.keep(path, log_bytes()))
    return IOStatus::OK();
  return target()->DeleteFile(path, options, debug);
}

IOStatus wal_file_system::find_end(const std::string& path,
                                   std::optional<wal_extent>& end) {
  auto number = wal_number(path);
  if (number == 0)
    return IOStatus::OK();
  {
    std::lock_guard guard{mutex_};
    if (auto known = logs_.find(number); known != logs_.end()) {
      end = known->second.end;
      return IOStatus::OK();
    }
  }
  auto s = scan_wal(*target(), path, end, UINT64_MAX,
                    number == acknowledged_.first ? acknowledged_.second
                                                  : UINT64_MAX);
  if (end)
    note(number, {*end, 0, false});
  return s;
}

/// RocksDB writes to a new log before it syncs the old one. A loss of power in
/// between would leave a gap, which its recovery does not notice.
IOStatus wal_file_system::sync_newest(const IOOptions& options,
                                      IODebugContext* debug) {
  std::lock_guard guard{newest_mutex_};
  if (newest_ == nullptr || !newest_->needs_sync())
    return IOStatus::OK();
  return newest_->Sync(options, debug);
}

void wal_file_system::note(uint32_t number, const log_state& x) {
  std::lock_guard guard{mutex_};
  logs_[number] = x;
}

} // namespace eventd::storage
