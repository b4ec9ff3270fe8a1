// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/frame_check.hpp"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include <rocksdb/file_system.h>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/wal_file_system.hpp"
#include "storage/rocks/wal_frame.hpp"

namespace eventd::storage {

namespace {

/// RocksDB's log format (db/log_format.h): blocks of 32 KiB, in each frames of
/// [4 masked CRC32C of type and data][2 length][1 type][data], LE. No frame
/// spans blocks; what is left of a block and too short for a header is zero.
constexpr size_t block_bytes = 32'768;
constexpr size_t header_bytes = 7;
constexpr size_t type_position = 6;
/// Full, first, middle, last. Others are written with options we do not use.
constexpr uint8_t type_max = 4;

uint32_t masked(uint32_t crc) {
  return ((crc >> 15) | (crc << 17)) + 0xa282ead8u;
}

/// Whether the frame would be whole if its length were another: then the
/// length is damaged. A torn frame has no such length.
bool whole_at_other_length(std::string_view frame, uint32_t expected) {
  auto crc = crc32c(frame.substr(type_position, 1));
  for (size_t n = header_bytes;; ++n) {
    if (masked(crc) == expected)
      return true;
    if (n >= frame.size())
      return false;
    crc = crc32c(frame.substr(n, 1), crc);
  }
}

enum class verdict { good, damaged, ended };

/// Judges the frame at the head of `rest`, a block's remaining bytes, and
/// says in `bytes` how long it is.
verdict judge(std::string_view rest, size_t room, size_t& bytes) {
  byte_reader in{rest};
  auto crc = in.fixed<uint32_t>();
  auto length = in.fixed<uint16_t>();
  auto type = in.fixed<uint8_t>();
  if (!in.ok())
    return verdict::ended;
  bytes = header_bytes + length;
  // Space reserved and never written, or lost with the power.
  if (is_only_zeros(rest.substr(0, header_bytes)))
    return is_only_zeros(rest) ? verdict::ended : verdict::damaged;
  if (type == 0 || type > type_max || bytes > room)
    return verdict::damaged;
  if (bytes > rest.size())
    return whole_at_other_length(rest, crc) ? verdict::damaged : verdict::ended;
  auto checked = rest.substr(type_position, 1 + length);
  return masked(crc32c(checked)) == crc ? verdict::good : verdict::damaged;
}

/// Reads one block, or what the file still has.
rocksdb::IOStatus read_block(rocksdb::FSSequentialFile& file,
                             std::string& block) {
  block.clear();
  std::vector<char> scratch(block_bytes);
  while (block.size() < block_bytes) {
    rocksdb::Slice part;
    auto s = file.Read(block_bytes - block.size(), {}, &part, scratch.data(),
                       nullptr);
    if (!s.ok() || part.empty())
      return s;
    block.append(part.data(), part.size());
  }
  return rocksdb::IOStatus::OK();
}

failure damaged(const std::string& path, uint64_t position) {
  return {ec::corrupt_store,
          path + ": damaged at byte " + std::to_string(position)};
}

result<void> check_file(rocksdb::FileSystem& files, const std::string& path) {
  std::unique_ptr<rocksdb::FSSequentialFile> file;
  if (auto s = files.NewSequentialFile(path, {}, &file, nullptr); !s.ok())
    return failure_of(s, path);
  uint64_t begin = 0;
  bool ended = false;
  std::string block;
  for (;; begin += block.size()) {
    if (auto s = read_block(*file, block); !s.ok())
      return failure_of(s, path);
    if (block.empty())
      return {};
    if (ended && !is_only_zeros(block))
      return damaged(path, begin);
    for (size_t at = 0;
         !ended && at + header_bytes <= block_bytes && at < block.size();) {
      size_t bytes = 0;
      auto found
        = judge(std::string_view{block}.substr(at), block_bytes - at, bytes);
      if (found == verdict::damaged)
        return damaged(path, begin + at);
      ended = found == verdict::ended;
      at += bytes;
    }
    if (block.size() < block_bytes)
      return {};
  }
}

result<void> check_wal(rocksdb::FileSystem& files, const std::string& path,
                       uint64_t bytes_max) {
  std::optional<wal_extent> found;
  auto* logs = dynamic_cast<wal_file_system*>(&files); // It scans only once.
  auto s = logs != nullptr ? logs->find_end(path, found)
                           : scan_wal(files, path, found, bytes_max);
  if (!s.ok())
    return failure_of(s, path);
  if (!found)
    return check_file(files, path);
  // No loss of power explains that a running node's log ends early.
  if (auto end = found->frames * wal_frame_bytes;
      bytes_max != UINT64_MAX && end < bytes_max)
    return damaged(path, end);
  return {};
}

} // namespace

bool each_record(std::string_view bytes,
                 const std::function<void(const std::string&)>& take) {
  enum : uint8_t { whole = 1, first = 2, last = 4 };
  std::string record;
  auto is_open = false;
  auto is_sound = true;
  for (size_t skipped = 0; bytes.size() >= header_bytes;) {
    byte_reader in{bytes};
    auto crc = in.fixed<uint32_t>();
    auto length = in.fixed<uint16_t>();
    auto type = in.fixed<uint8_t>();
    auto data = in.take(length);
    if (!in.ok() || type == 0 || type > type_max
        || masked(crc32c(bytes.substr(type_position, 1 + length))) != crc) {
      bytes.remove_prefix(1);
      ++skipped;
      continue;
    }
    // Fewer bytes only fill a block.
    if (std::exchange(skipped, 0) >= header_bytes)
      is_open = is_sound = false;
    bytes = in.rest();
    if (type == whole || type == first) {
      record.clear();
      is_open = true;
    }
    record += data;
    if ((type == whole || type == last) && std::exchange(is_open, false))
      take(record);
  }
  return is_sound;
}

result<void> check_frames(rocksdb::FileSystem& files, const std::string& dir,
                          const std::map<std::string, uint64_t>& sizes) {
  std::vector<std::string> names;
  if (auto s = files.GetChildren(dir, {}, &names, nullptr); !s.ok())
    return failure_of(s, dir);
  std::sort(names.begin(), names.end());
  std::string manifest;
  if (auto s = rocksdb::ReadFileToString(&files, dir + "/CURRENT", &manifest);
      !s.ok())
    return failure_of(s, dir + "/CURRENT");
  while (!manifest.empty() && manifest.back() == '\n')
    manifest.pop_back();
  if (std::find(names.begin(), names.end(), manifest) == names.end())
    return failure{ec::corrupt_store,
                   dir + "/CURRENT: names a MANIFEST that does not exist"};
  if (auto done = check_file(files, dir + "/" + manifest); !done)
    return done;
  for (const auto& name : names) {
    auto size = sizes.contains(name) ? sizes.at(name) : UINT64_MAX;
    if (name.ends_with(".log"))
      if (auto done = check_wal(files, dir + "/" + name, size); !done)
        return done;
  }
  return {};
}

result<void> check_logs(const std::string& folder,
                        const std::map<std::string, uint64_t>& sizes) {
  return check_frames(*rocksdb::FileSystem::Default(), folder, sizes);
}

} // namespace eventd::storage
