// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/synced_mark.hpp"

#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstddef>
#include <fstream>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "storage/codec/crc32c.hpp"

namespace eventd::storage {

namespace {

/// Begins the file. Older versions read and write only the first two fields.
struct stored_mark {
  uint64_t sequence = 0;
  uint32_t short_crc = 0;
  uint32_t boot = 0;
  uint64_t place = 0;
  uint32_t zero = 0;
  uint32_t crc = 0;

  uint32_t crc_of_sequence() const {
    return crc32c({reinterpret_cast<const char*>(this), sizeof(sequence)});
  }
  /// Covers `short_crc`, so it fails once an older version has written that.
  uint32_t crc_of_rest() const {
    return crc32c({reinterpret_cast<const char*>(this) + sizeof(sequence),
                   sizeof(*this) - sizeof(sequence) - sizeof(crc)});
  }
};
static_assert(std::endian::native == std::endian::little);
static_assert(sizeof(stored_mark) == 32);

/// Follows the `stored_mark`.
struct stored_manifest_mark {
  synced_manifest part;
  uint32_t crc = 0;

  uint32_t crc_of_part() const {
    return crc32c({reinterpret_cast<const char*>(&part), sizeof(part)});
  }
};
static_assert(sizeof(stored_manifest_mark) == 16);

/// Returns a number that changes when the machine starts, or 0.
uint32_t boot_of_machine() {
  std::string id;
  std::ifstream{"/proc/sys/kernel/random/boot_id"} >> id;
  return id.empty() ? 0 : crc32c(id);
}

} // namespace

synced_point read_synced_mark(const std::string& path) {
  stored_mark x;
  std::ifstream{path + "/SYNCED", std::ios::binary}.read(
    reinterpret_cast<char*>(&x), sizeof(x));
  if (x.short_crc != x.crc_of_sequence())
    return {};
  if (x.crc != x.crc_of_rest())
    return {x.sequence};
  return {x.sequence, static_cast<uint32_t>(x.place >> 32U),
          static_cast<uint32_t>(x.place),
          x.boot != 0 && x.boot == boot_of_machine()};
}

synced_manifest read_synced_manifest(const std::string& path) {
  stored_manifest_mark x;
  std::ifstream file{path + "/SYNCED", std::ios::binary};
  file.seekg(sizeof(stored_mark)).read(reinterpret_cast<char*>(&x), sizeof(x));
  return x.crc == x.crc_of_part() ? x.part : synced_manifest{};
}

synced_mark::synced_mark(const std::string& path,
                         std::function<void(const std::string&)> warn)
  : path_(path + "/SYNCED"), warn_(std::move(warn)), boot_(boot_of_machine()),
    file_(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)) {
  if (file_ < 0)
    report();
}

synced_mark::~synced_mark() {
  if (file_ >= 0)
    ::close(file_);
}

void synced_mark::note(uint64_t sequence, uint64_t place) {
  if (file_ < 0)
    return;
  std::lock_guard guard{mutex_};
  stored_mark x;
  x.sequence = sequence_ = std::max(sequence_, sequence);
  x.short_crc = x.crc_of_sequence();
  x.boot = boot_;
  x.place = place_ = std::max(place_, place);
  x.crc = x.crc_of_rest();
  if (::pwrite(file_, &x, sizeof(x), 0) == static_cast<ssize_t>(sizeof(x))) {
    has_changed_.store(true, std::memory_order_release);
    return;
  }
  report();
  // The previous note must not pass for exact.
  if (::ftruncate(file_, offsetof(stored_mark, boot)) != 0)
    ::unlink(path_.c_str());
}

void synced_mark::note(const synced_manifest& part) {
  stored_manifest_mark x{part};
  x.crc = x.crc_of_part();
  if (::pwrite(file_, &x, sizeof(x), sizeof(stored_mark))
      == static_cast<ssize_t>(sizeof(x)))
    has_changed_ = true;
  else
    report();
}

void synced_mark::sync() {
  if (has_changed_.exchange(false) && ::fdatasync(file_) != 0)
    report();
}

void synced_mark::report() {
  auto why = std::generic_category().message(errno);
  if (warn_ && !has_warned_.exchange(true))
    warn_("cannot write " + path_ + ": " + why
          + "; a start may not notice if the write-ahead log loses its end");
}

} // namespace eventd::storage
