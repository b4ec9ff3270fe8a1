// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "actors/base/host/file_requests.hpp"
#include "runtime/base/file/file_access.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Counts the logs that all sources of a node keep open. One source gets at
/// most half of `max`. Beyond the limit, a log is opened by its name for each
/// read.
struct open_logs {
  explicit open_logs(size_t most) : max(most) {}

  const size_t max;
  std::atomic<size_t> count = 0;
};

/// Returns a 32nd of the files that this process may have open. Clients,
/// deliveries and the database need the others: see
/// runtime/node/file_limit.hpp.
size_t open_logs_max();

/// Keeps the logs of one source open, so that it can read them to their end
/// even after they are moved or deleted.
/// Threads: any. Blocks as long as the file system does.
class file_holder {
public:
  using listing = result<actors::folder_listing>;

  file_holder(std::shared_ptr<const file_rules> rules,
              std::shared_ptr<open_logs> all)
    : rules_(std::move(rules)), all_(std::move(all)) {}

  /// Calls `scan`, opens the logs that it has found, and closes those that the
  /// reader has released. Returns the listing, plus the open files that have
  /// left the folder. If `scan` fails, this fails too, unless an open file has
  /// unread bytes.
  listing list(const actors::await_change& what,
               const std::function<listing()>& scan);

  /// Returns null if this file is not open.
  std::shared_ptr<const open_file> find(uint64_t device, uint64_t inode);

  void close_all();

  /// True if the last listing had an open file with unread bytes. Never blocks.
  bool has_unread() const { return has_unread_; }

private:
  using file_id = std::pair<uint64_t, uint64_t>;

  struct held_file {
    std::shared_ptr<const open_file> file;
    actors::folder_entry entry; ///< From the last listing.
  };

  const actors::finished_file* finished(const actors::folder_entry& x) const;
  bool has_room(size_t quarters) const;
  void add_departed(actors::folder_listing& found);
  void close_finished(const std::vector<actors::folder_entry*>& logs);
  size_t open_new(const std::vector<actors::folder_entry*>& logs,
                  const std::string& path);
  void open(const actors::folder_entry& x, const std::string& path);

  const std::shared_ptr<const file_rules> rules_;
  const std::shared_ptr<open_logs> all_;
  std::mutex mutex_;
  std::string pattern_; ///< From the last listing.
  std::map<file_id, held_file> held_;
  std::map<file_id, actors::finished_file> finished_; ///< Only listed files.
  std::atomic<bool> has_unread_ = false;
};

} // namespace eventd::runtime
