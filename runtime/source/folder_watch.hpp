// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "runtime/net/net.hpp"

namespace eventd::runtime {

/// Waits for changes in folders. The system tells of them (inotify) if it can;
/// if not, as on most network file systems, each wait takes its full time.
/// Threads: the context's, but for `add`. Blocking: never.
class folder_watch {
public:
  using clock = std::chrono::steady_clock;

  explicit folder_watch(net::io_context& context);

  /// What `add` needs.
  int descriptor() const;

  /// Has the system tell of changes in the folder that is open as `folder`.
  /// @param sees_writers also of opens and closes, for `is_being_written`
  /// @returns what `listed` wants; -1: the system cannot tell. Threads: any
  static int add(int descriptor, int folder, bool sees_writers = false);

  /// Grows with each change in any folder. At least 1.
  uint64_t version() const;

  /// The version of the last change in this folder; 0: there was none.
  uint64_t changed(const std::string& path) const;

  /// True if a program has opened and written the file since the folder is
  /// watched, and has not closed it.
  bool is_being_written(const std::string& path, const std::string& name) const;

  /// Call it when the folder at `path` was listed.
  /// @param watches what `add` has returned for it, and then for the folders
  ///   that its links lead to
  /// @param took how long that took. A folder is not listed again at once if
  ///   that would keep the machine busy
  void listed(const std::string& path, std::vector<int> watches,
              clock::duration took);

  /// Returns when something has changed in the folder after the version `seen`,
  /// or after the wait.
  task<> wait(std::string path, uint64_t seen, clock::duration wait);

private:
  struct state;
  class waiter;

  static task<> read(std::shared_ptr<state> x);

  std::shared_ptr<state> state_; ///< Outlives this object in coroutines.
};

} // namespace eventd::runtime
