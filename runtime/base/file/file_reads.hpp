// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/base/host/file_requests.hpp"
#include "runtime/base/file/file_access.hpp"
#include "runtime/base/file/file_holder.hpp"
#include "runtime/base/file/folder_watch.hpp"
#include "runtime/base/file/slow_work.hpp"
#include "runtime/base/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Reads files for sources. A digest takes as long as reading the whole file. A
/// file system that hangs holds up only the readers that use it.
/// Threads: the context's. Blocking: never.
class file_reads {
public:
  /// @param folders absolute paths without symbolic links. It reads only files
  ///   in or below them
  /// @param data_dir eventd's own, which is never read
  file_reads(net::io_context& context, std::vector<std::string> folders,
             const std::string& data_dir = {});

  /// Waits for a change or for the timeout, and then lists the folder.
  /// @param reader keeps files open for this reader if the folder is followed
  /// @errors `ec::invalid_request`: not allowed; `ec::not_found`,
  ///   `ec::overloaded`, `ec::io_error`, `ec::timeout`; the detail is for the
  ///   user
  task<result<actors::folder_listing>> await(actors::await_change what,
                                             std::string reader_id = {});

  /// A problem with the file is not an error: see `file_piece::problem`.
  /// @errors `ec::overloaded`, `ec::timeout`
  task<result<actors::file_piece>> read(actors::read_file what,
                                        std::string reader_id = {});

  /// Call this when a reader has ended. Its folder is followed for a while
  /// longer, because the reader restarts if its source was edited or its sink
  /// was away.
  void end(const std::string& reader_id);

  /// Stops following all folders.
  void close();

private:
  struct follower;
  using follower_ptr = std::shared_ptr<follower>;

  task<result<actors::folder_listing>> scan(actors::await_change what,
                                            follower_ptr by);
  follower_ptr follower_for(const std::string& reader_id,
                            const std::string& path);
  task<> follow(std::string reader_id, follower_ptr x);

  net::io_context& context_;
  const std::shared_ptr<const file_rules> rules_;
  const std::shared_ptr<open_logs> open_logs_;
  std::map<std::string, follower_ptr> followers_; ///< By reader.
  folder_watch watch_;
  slow_work work_;
};

} // namespace eventd::runtime
