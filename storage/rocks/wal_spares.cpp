// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_spares.hpp"

#include <array>
#include <chrono>
#include <thread>
#include <utility>
#include <vector>

#include <rocksdb/file_system.h>

#include "storage/model/words.hpp"
#include "storage/rocks/wal_frame.hpp"
#include "storage/rocks/wal_segment.hpp"

namespace eventd::storage {

namespace {

constexpr const char* spare_prefix = "SPARE-";

/// The first spare is small, because many nodes never need more. The others
/// hold the writes that fill a memtable.
constexpr uint64_t first_spare_bytes = uint64_t{4} << 20;
constexpr uint64_t spare_bytes = uint64_t{20} << 20;

/// A spare is written in small pieces with pauses, because a write to the log
/// waits behind the piece that is on its way to the disk.
constexpr size_t spare_piece_bytes = size_t{64} << 10;
constexpr std::chrono::microseconds spare_piece_pause{500};

constexpr std::chrono::seconds idle_look_interval{1};

/// Syncs what the log had not, and frees its pages in the cache.
rocksdb::IOStatus settle_old_log(rocksdb::FileSystem& files,
                                 const std::string& path) {
  std::unique_ptr<rocksdb::FSWritableFile> file;
  auto s = files.ReopenWritableFile(path, {}, &file, nullptr);
  if (s.ok())
    s = file->Sync({}, nullptr);
  return s.ok() ? file->InvalidateCache(0, 0) : s;
}

rocksdb::IOStatus sync_spare_names(rocksdb::FileSystem& files,
                                   const std::string& folder) {
  std::unique_ptr<rocksdb::FSDirectory> names;
  auto s = files.NewDirectory(folder, {}, &names, nullptr);
  return s.ok() ? names->Fsync({}, nullptr) : s;
}

} // namespace

void wal_spares::start(wiring x) {
  wiring_ = std::move(x);
  std::vector<std::string> names;
  if (auto s = files_->GetChildren(wiring_.folder, {}, &names, nullptr);
      !s.ok())
    return wiring_.warn(s);
  for (const auto& name : names)
    if (name.starts_with(spare_prefix)
        && parse_number(name.substr(std::strlen(spare_prefix))))
      remove(wiring_.folder + '/' + name);
  std::lock_guard guard{mutex_};
  is_running_ = true;
  thread_ = std::thread{[this] { run(); }};
}

void wal_spares::stop() {
  {
    std::lock_guard guard{mutex_};
    is_running_ = false;
  }
  changed_.notify_one();
  if (thread_.joinable())
    thread_.join();
  remove_all();
}

uint64_t wal_spares::take(const std::string& path) {
  std::unique_lock lock{mutex_};
  wants_switch_ = false;
  if (spares_.empty())
    return 0;
  auto spare = spares_.extract(std::prev(spares_.end()));
  lock.unlock();
  auto s = files_->RenameFile(spare.mapped(), path, {}, nullptr);
  if (s.ok())
    return spare.key();
  wiring_.warn(s);
  remove(spare.mapped());
  return 0;
}

bool wal_spares::keep(const std::string& path, uint64_t log_bytes) {
  uint64_t size = 0;
  uint64_t links = 0;
  if (!is_running() || !files_->GetFileSize(path, {}, &size, nullptr).ok()
      || !files_->NumFileLinks(path, {}, &links, nullptr).ok())
    return false;
  if (std::lock_guard guard{mutex_}; wal_number(path) < reused_log_min_)
    return false;
  if (!has_room(log_bytes + size) || links != 1 || size < first_spare_bytes)
    return false;
  auto spare = new_path();
  if (auto s = files_->RenameFile(path, spare, {}, nullptr); !s.ok()) {
    wiring_.warn(s);
    return false;
  }
  // After a loss of power, the old name must not return with new frames.
  auto s = sync_spare_names(*files_, wiring_.folder);
  add(spare, size, s.ok() ? settle_old_log(*files_, spare) : s,
      wal_number(path));
  return true;
}

void wal_spares::want(bool at_once, uint64_t log_bytes) {
  std::lock_guard guard{mutex_};
  if (!at_once && !spares_.empty())
    return;
  wants_spare_ = true;
  wants_switch_ = at_once;
  log_bytes_ = log_bytes;
  changed_.notify_one();
}

void wal_spares::yield_space() {
  has_room(0);
}

void wal_spares::rest() {
  is_resting_ = true;
  remove_all();
}

void wal_spares::reuse_from(uint32_t log) {
  {
    std::lock_guard guard{mutex_};
    reused_log_min_ = log;
  }
  remove_all();
}

uint64_t wal_spares::bytes() const {
  std::lock_guard guard{mutex_};
  uint64_t sum = 0;
  for (const auto& x : spares_)
    sum += x.first;
  return sum;
}

void wal_spares::run() {
  std::unique_lock lock{mutex_};
  for (auto tick = std::chrono::steady_clock::now();;) {
    changed_.wait_until(lock, tick + idle_look_interval,
                        [this] { return !is_running_ || wants_spare_; });
    if (!is_running_)
      return;
    if (!wants_spare_) {
      lock.unlock();
      wiring_.on_tick();
      tick = std::chrono::steady_clock::now();
      if (++quiet_looks_ == 2)
        wiring_.on_idle();
      lock.lock();
      continue;
    }
    if (spares_.empty()) {
      auto log_bytes = log_bytes_;
      lock.unlock();
      prepare(log_bytes);
      lock.lock();
    }
    wants_spare_ = false;
    if (std::exchange(wants_switch_, false) && !spares_.empty()) {
      lock.unlock();
      wiring_.switch_log();
      lock.lock();
    }
  }
}

void wal_spares::prepare(uint64_t log_bytes) {
  auto size = has_prepared_ ? spare_bytes : first_spare_bytes;
  if (!has_room(log_bytes + size))
    return;
  has_prepared_ = true;
  auto path = new_path();
  add(path, size, fill(path, size));
}

/// Writes blank frames and not zeros, so that zeros in a segment are damage.
rocksdb::IOStatus wal_spares::fill(const std::string& path,
                                   uint64_t size) const {
  std::unique_ptr<rocksdb::FSWritableFile> file;
  auto s = files_->ReuseWritableFile(path, path, {}, &file, nullptr);
  alignas(segment_block_bytes) std::array<char, spare_piece_bytes> piece{};
  wal_place place;
  // After the stop, `add` removes the unfinished file.
  for (uint64_t done = 0; s.ok() && done < size && is_running();
       done += piece.size()) {
    for (size_t at = 0; at < piece.size(); at += wal_frame_bytes) {
      put_wal_frame(&piece[at], place, "");
      ++place.position;
    }
    s = file->Append({piece.data(), piece.size()}, {}, nullptr);
    std::this_thread::sleep_for(spare_piece_pause);
  }
  return s.ok() ? file->Sync({}, nullptr) : s;
}

/// Also removes the spares if the disk has little room.
bool wal_spares::has_room(uint64_t more_bytes) {
  if (!is_running() || is_resting_)
    return false;
  if (wiring_.free_bytes(wiring_.folder) >= free_bytes_min)
    return bytes() + more_bytes <= total_bytes_max;
  remove_all();
  return false;
}

/// Skips the names that foreign files have.
std::string wal_spares::new_path() {
  std::string path;
  while (path.empty() || files_->FileExists(path, {}, nullptr).ok()) {
    std::lock_guard guard{mutex_};
    path = wiring_.folder + '/' + spare_prefix + std::to_string(++next_number_);
  }
  return path;
}

/// Removes the file instead if making it has failed, if it was a log that is
/// too old, or after the stop.
void wal_spares::add(const std::string& path, uint64_t size,
                     const rocksdb::IOStatus& s, uint32_t log) {
  if (!s.ok()) {
    remove(path);
    return wiring_.warn(s);
  }
  std::unique_lock lock{mutex_};
  if (is_running_ && log >= reused_log_min_) {
    spares_.emplace(size, path);
    return;
  }
  lock.unlock();
  remove(path);
}

void wal_spares::remove(const std::string& path) const {
  auto s = files_->DeleteFile(path, {}, nullptr);
  if (!s.ok() && !s.IsPathNotFound())
    wiring_.warn(s);
}

void wal_spares::remove_all() {
  std::unique_lock lock{mutex_};
  auto all = std::exchange(spares_, {});
  lock.unlock();
  for (const auto& x : all)
    remove(x.second);
}

bool wal_spares::is_running() const {
  std::lock_guard guard{mutex_};
  return is_running_;
}

} // namespace eventd::storage
