// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

namespace rocksdb {
class FileSystem;
}

namespace eventd::storage {

/// Checks every frame of the write-ahead logs in `dir` and of the MANIFEST in
/// use, before RocksDB reads them.
///
/// RocksDB 7.8 does not name a damaged write-ahead log; and where a flipped
/// bit makes a frame's length point beyond the end of the file, or its type
/// that of a recycled file, it takes the frame for the end of what was
/// written and drops the acknowledged frames behind it without a word. A
/// frame that is torn, because the file ends inside it, is what a power loss
/// leaves of an unacknowledged write, and passes.
///
/// `sizes` has the exact lengths of logs that are still being written, by name.
/// Threads: any. Blocking: reads the files, some 100 MB at most.
/// @errors `ec::corrupt_store` naming file and position, `ec::io_error`
result<void> check_frames(rocksdb::FileSystem& files, const std::string& dir,
                          const std::map<std::string, uint64_t>& sizes = {});

/// Calls `take` with each intact record of a MANIFEST, or of the payloads of a
/// write-ahead log. It goes on after damage. Returns false if it has found
/// damage before the last record.
bool each_record(std::string_view bytes,
                 const std::function<void(const std::string&)>& take);

/// Calls `check_frames` for a checkpoint, whose logs may be growing: `sizes`
/// has those that `database::checkpoint` returned.
result<void> check_logs(const std::string& folder,
                        const std::map<std::string, uint64_t>& sizes);

} // namespace eventd::storage
