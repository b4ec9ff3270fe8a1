// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/source/outside_files.hpp"
#include "runtime/net/net.hpp"
#include "runtime/source/file_access.hpp"
#include "runtime/source/file_holder.hpp"
#include "runtime/source/folder_watch.hpp"
#include "runtime/source/slow_work.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Reads files for sources. A digest takes as long as it takes to read the
/// whole file. A file system that does not answer holds up only those who ask
/// for it. Threads: the context's. Blocking: never.
class file_door {
public:
  /// @param folders absolute, without symbolic links. Files are read only if
  ///   they are in one of these, or below
  /// @param data_dir eventd's own, which is never read
  file_door(net::io_context& context, std::vector<std::string> folders,
            const std::string& data_dir = {});

  /// @errors `ec::invalid_request`: not allowed; `ec::not_found`,
  ///   `ec::overloaded`, `ec::io_error`, `ec::timeout`; the detail is for the
  ///   user
  task<result<actors::folder_listing>> list(actors::list_folder what);

  /// The same, once something has changed, or after the wait.
  /// @param lane for whom files are kept open, if the folder is followed
  task<result<actors::folder_listing>> await(actors::await_change what,
                                             std::string lane = {});

  /// What is wrong with the file is no error: see `file_piece::problem`.
  /// @errors `ec::overloaded`, `ec::timeout`
  task<result<actors::file_piece>> read(actors::read_file what,
                                        std::string lane = {});

  /// The lane has ended. Its folder is still followed for a while, because it
  /// begins again if its source was edited or its sink was away.
  void end(const std::string& lane);

  /// Follows no folder any more.
  void close();

private:
  struct follower;
  using follower_ptr = std::shared_ptr<follower>;

  task<result<actors::folder_listing>> scan(actors::await_change what,
                                            follower_ptr by);
  follower_ptr follower_for(const std::string& lane, const std::string& path);
  task<> follow(std::string lane, follower_ptr x);

  net::io_context& context_;
  const std::shared_ptr<const file_rules> rules_;
  const std::shared_ptr<open_logs> open_logs_;
  std::map<std::string, follower_ptr> followers_; ///< By lane.
  folder_watch watch_;
  slow_work work_;
};

} // namespace eventd::runtime
