// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>

#include "runtime/base/config/directories.hpp"
#include "runtime/cluster/backup/open_file.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::runtime {

/// The time at which a client last confirmed that it has stored a backup. A
/// file keeps it across restarts. Threads: any. Blocking: all but `time_s`.
class last_backup {
public:
  explicit last_backup(const std::string& data_dir)
    : path_(data_dir + "/LAST_BACKUP") {
    if (std::string text; !read_whole_file(path_, text))
      time_s_ = parse_number(text).value_or(0);
  }

  /// Returns seconds since 1970, or 0 if there was no backup.
  uint64_t time_s() const { return time_s_; }

  /// @errors `ec::io_error`: the time holds only until the node stops
  result<void> set(uint64_t now_s) {
    std::lock_guard guard{mutex_};
    time_s_ = now_s;
    // It overwrites the old digits, so a crash leaves one of the two times.
    synced_file out;
    auto done = storage::move_if_foreign(path_);
    if (done)
      done = out.open(path_, O_WRONLY | O_CREAT);
    if (done)
      done = out.write(std::to_string(now_s));
    return done ? out.sync() : done;
  }

private:
  const std::string path_;
  std::mutex mutex_;
  std::atomic<uint64_t> time_s_ = 0;
};

} // namespace eventd::runtime
