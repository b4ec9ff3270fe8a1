// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <rocksdb/file_system.h>

/// The frames in which a write-ahead log lies on the disk. A frame is one
/// sector, so a loss of power leaves either all of it or what was there before.
/// The layout is in docs/internals/storage-format.md, and the reasons are in
/// decision 27. Threads: any.
namespace eventd::storage {

inline constexpr size_t wal_frame_bytes = 512;
inline constexpr size_t wal_payload_bytes = 496;

/// Says where a frame belongs.
struct wal_place {
  uint32_t log = 0;      ///< The number in the file's name; 0 in a blank frame.
  uint32_t position = 0; ///< How many frames are before it in the file.
  uint32_t synced = 0;   ///< How many of those were synced when it was written.
};

/// How much of a file is its log.
struct wal_extent {
  uint64_t frames = 0;
  uint64_t bytes = 0; ///< Of the payloads.
  /// The next frame is damaged, but held nothing that was acknowledged.
  bool ends_at_damage = false;
};

inline bool is_only_zeros(std::string_view bytes) {
  return bytes.find_first_not_of('\0') == std::string_view::npos;
}

/// Returns 12 for ".../000012.log", and 0 for a file that is not a log.
uint32_t wal_number(std::string_view path);

/// Fills one frame at `out` with as much of `data` as fits. Returns the rest.
std::string_view put_wal_frame(char* out, wal_place place,
                               std::string_view data);

/// Returns the payload of a whole frame, without checking it.
std::string_view wal_payload(std::string_view frame);

/// Returns the payloads of all sectors that claim to be frames of this log,
/// without checking them. A file in RocksDB's own format is returned as it is.
std::string claimed_payloads(std::string_view file, uint32_t log);

/// Finds the end of the log in the first `bytes_max` bytes of a file. `found`
/// stays empty if the file has RocksDB's own format, as in older versions.
/// Fails with a corruption if a loss of power cannot explain what it finds.
/// Blocking: reads the file.
/// @param acknowledged no frame after so many held anything acknowledged
rocksdb::IOStatus scan_wal(rocksdb::FileSystem& files, const std::string& path,
                           std::optional<wal_extent>& found,
                           uint64_t bytes_max = UINT64_MAX,
                           uint64_t acknowledged = UINT64_MAX);

} // namespace eventd::storage
