// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_frame.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <vector>

#include "storage/codec/crc32c.hpp"
#include "storage/model/words.hpp"

namespace eventd::storage {

namespace {

/// Where the fields of a frame begin. Its checksum is first.
namespace wal_field {
constexpr size_t length = 4;
constexpr size_t tag = 6;
constexpr size_t log = 8;
constexpr size_t synced = 12;
constexpr size_t payload = wal_frame_bytes - wal_payload_bytes;
} // namespace wal_field

/// RocksDB has the type of a record in this place, which is 1 to 4. So older
/// versions refuse the file, and no flipped bit turns one format into the
/// other.
constexpr char wal_tag = '\xfa';

constexpr size_t wal_scan_bytes = size_t{256} << 10;

template <class T>
T wal_load(std::string_view frame, size_t at) {
  T x = 0;
  std::memcpy(&x, frame.data() + at, sizeof(x));
  return x;
}

template <class T>
void wal_store(char* out, T x) {
  static_assert(std::endian::native == std::endian::little);
  std::memcpy(out, &x, sizeof(x));
}

/// The position is the seed, so that a frame fails in any other place.
uint32_t wal_checksum(std::string_view frame, uint32_t position) {
  return crc32c(frame.substr(wal_field::length), position);
}

/// A file of zeros counts as one in frames, so that its size shows no log.
bool begins_with_frames(std::string_view file) {
  return file.size() > wal_field::tag
         && (file[wal_field::tag] == wal_tag || is_only_zeros(file));
}

/// Whether a damaged sector was a blank frame, or one of an older log. The
/// checksum proves it, if it is that of a blank frame or one byte repairs it.
bool was_unused(std::string_view sector, uint32_t log, uint32_t position) {
  std::string frame(wal_frame_bytes, '\0');
  put_wal_frame(frame.data(), {0, position, 0}, "");
  if (wal_load<uint32_t>(frame, 0) == wal_load<uint32_t>(sector, 0))
    return true;
  frame = sector;
  auto is_unused = [&] {
    return frame[wal_field::tag] == wal_tag
           && wal_load<uint32_t>(frame, wal_field::log) < log
           && wal_load<uint32_t>(frame, 0) == wal_checksum(frame, position);
  };
  for (size_t at = 0; at < frame.size(); ++at) {
    // No byte of the payload can repair the header.
    if (at == wal_field::payload
        && wal_load<uint32_t>(frame, wal_field::log) >= log)
      return false;
    for (int byte = 0; byte <= UINT8_MAX; ++byte) {
      frame[at] = static_cast<char>(byte);
      if (is_unused())
        return true;
    }
    frame[at] = sector[at];
  }
  return false;
}

/// Looks at the sectors of a file in their order.
class wal_judge {
public:
  wal_judge(uint32_t log, uint64_t acknowledged)
    : log_(log), acknowledged_(acknowledged) {}

  /// Returns false if this sector shows that the log is damaged at its `end`.
  bool accepts(std::string_view sector) {
    auto is_frame
      = wal_load<uint32_t>(sector, 0) == wal_checksum(sector, position_++);
    auto is_ours
      = is_frame && wal_load<uint32_t>(sector, wal_field::log) == log_;
    switch (part_) {
    case part::log:
      if (is_ours) {
        ++end.frames;
        end.bytes += wal_payload(sector).size();
        return true;
      }
      if (is_frame || end.frames >= acknowledged_
          || (!is_only_zeros(sector)
              && was_unused(sector, log_, position_ - 1))) {
        part_ = part::old_frames;
        end.ends_at_damage = !is_frame && !is_only_zeros(sector);
        return true;
      }
      part_ = part::zeros;
      return is_only_zeros(sector);
    case part::old_frames:
      // The disk may have stored the sectors of the last writes in any order.
      return !is_ours
             || wal_load<uint32_t>(sector, wal_field::synced) <= end.frames;
    case part::zeros:
      return is_only_zeros(sector);
    }
    return false;
  }

  wal_extent end;

private:
  /// A file that was growing can end in zeros, also inside a write: its size
  /// may reach the disk before its new blocks do.
  enum class part : uint8_t { log, old_frames, zeros } part_ = part::log;
  uint32_t log_;
  uint64_t acknowledged_;
  uint32_t position_ = 0;
};

} // namespace

uint32_t wal_number(std::string_view path) {
  constexpr std::string_view ending = ".log";
  if (!path.ends_with(ending))
    return 0;
  path.remove_suffix(ending.size());
  auto number = parse_number(path.substr(path.rfind('/') + 1)).value_or(0);
  return number == 0 ? 0 : static_cast<uint32_t>((number - 1) % UINT32_MAX + 1);
}

std::string_view put_wal_frame(char* out, wal_place place,
                               std::string_view data) {
  auto n = std::min(data.size(), wal_payload_bytes);
  wal_store(out + wal_field::length, static_cast<uint16_t>(n));
  out[wal_field::tag] = wal_tag;
  out[wal_field::tag + 1] = 0;
  wal_store(out + wal_field::log, place.log);
  wal_store(out + wal_field::synced, place.synced);
  std::fill(std::copy_n(data.data(), n, out + wal_field::payload),
            out + wal_frame_bytes, '\0');
  wal_store(out, wal_checksum({out, wal_frame_bytes}, place.position));
  return data.substr(n);
}

std::string_view wal_payload(std::string_view frame) {
  return frame.substr(wal_field::payload,
                      wal_load<uint16_t>(frame, wal_field::length));
}

std::string claimed_payloads(std::string_view file, uint32_t log) {
  std::string out;
  auto has_frames = false;
  for (size_t at = 0; at + wal_frame_bytes <= file.size();
       at += wal_frame_bytes) {
    auto frame = file.substr(at, wal_frame_bytes);
    auto position = static_cast<uint32_t>(at / wal_frame_bytes);
    has_frames
      = has_frames
        || wal_load<uint32_t>(frame, 0) == wal_checksum(frame, position);
    if (wal_load<uint32_t>(frame, wal_field::log) == log)
      out += wal_payload(frame);
  }
  if (!has_frames)
    out = file;
  return out;
}

rocksdb::IOStatus scan_wal(rocksdb::FileSystem& files, const std::string& path,
                           std::optional<wal_extent>& found, uint64_t bytes_max,
                           uint64_t acknowledged) {
  found.reset();
  std::unique_ptr<rocksdb::FSSequentialFile> file;
  if (auto s = files.NewSequentialFile(path, {}, &file, nullptr); !s.ok())
    return s;
  wal_judge judge{wal_number(path), acknowledged};
  std::vector<char> scratch(wal_scan_bytes);
  for (uint64_t at = 0;; at += wal_scan_bytes) {
    rocksdb::Slice piece;
    if (auto s = file->Read(std::min<uint64_t>(wal_scan_bytes, bytes_max - at),
                            {}, &piece, scratch.data(), nullptr);
        !s.ok())
      return s;
    if (at == 0 && !begins_with_frames(piece.ToStringView()))
      return rocksdb::IOStatus::OK();
    for (auto rest = piece.ToStringView(); rest.size() >= wal_frame_bytes;
         rest.remove_prefix(wal_frame_bytes))
      if (!judge.accepts(rest.substr(0, wal_frame_bytes)))
        return rocksdb::IOStatus::Corruption(
          "damaged at byte "
          + std::to_string(judge.end.frames * wal_frame_bytes));
    if (piece.size() < wal_scan_bytes) {
      found = judge.end;
      return rocksdb::IOStatus::OK();
    }
  }
}

} // namespace eventd::storage
