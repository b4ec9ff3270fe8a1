// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/disk_reserve.hpp"

#include <algorithm>

#include <sys/statvfs.h>

#include "storage/model/limits.hpp"

namespace eventd::storage {

std::string in_mib(uint64_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

uint64_t disk_reserve::free_bytes(const std::string& path) {
  struct statvfs x {};
  if (::statvfs(path.c_str(), &x) != 0)
    return UINT64_MAX;
  return uint64_t{x.f_bavail} * x.f_frsize;
}

disk_reserve::disk_reserve(std::string path, uint64_t bytes,
                           free_bytes_function free)
  : path_(std::move(path)), bytes_(bytes),
    spent_below_(bytes - std::min(bytes, limits::disk_in_flight_bytes)),
    free_(std::move(free)), free_bytes_(free_(path_)) {}

uint64_t disk_reserve::overdrawn() const {
  auto needed = bytes_ + unseen();
  return needed - std::min<uint64_t>(needed, free_bytes_);
}

void disk_reserve::note_cluster(uint64_t least_free, uint64_t majority_free) {
  least_free_ = least_free;
  majority_end_ = taken_at_notes_[0] + std::min(majority_free, UINT64_MAX / 2);
  taken_at_notes_ = {taken_at_notes_[1], taken_bytes_.load()};
}

uint64_t disk_reserve::majority_overdrawn() const {
  auto needed = bytes_ + taken_bytes_;
  return needed - std::min<uint64_t>(needed, majority_end_);
}

uint64_t disk_reserve::least_room() const {
  auto free = std::min(free_bytes_.load(), least_free_.load());
  return free - std::min(free, bytes_);
}

bool disk_reserve::has_plenty() {
  return free_now() >= bytes_ + limits::disk_in_flight_bytes;
}

std::string disk_reserve::describe() const {
  std::lock_guard guard{mutex_};
  return "the disk is full: " + in_mib(free_bytes_) + " free, " + in_mib(bytes_)
         + " needed; "
         + (progress_.empty()
              ? "lower the retention of channels, or delete some"
              : progress_);
}

void disk_reserve::set_progress(std::string text) {
  std::lock_guard guard{mutex_};
  progress_ = std::move(text);
}

} // namespace eventd::storage
