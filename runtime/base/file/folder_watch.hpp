// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

/// Waits for changes in folders, with inotify. Where that reports nothing, as
/// on most network file systems, each wait takes its full time.
/// Threads: the context's, except for `add`. Blocking: never.
class folder_watch {
public:
  using clock = std::chrono::steady_clock;

  explicit folder_watch(net::io_context& context);

  /// Returns the inotify descriptor, for `add`.
  int descriptor() const;

  /// Starts to watch the folder that is open as `folder`.
  /// Threads: any.
  /// @param sees_writers also watches opens and closes, for `is_being_written`
  /// @returns the watch to pass to `listed`; -1 if the kernel cannot watch it
  static int add(int descriptor, int folder, bool sees_writers = false);

  /// Returns a number from 1 on that grows with each change in any folder.
  uint64_t version() const;

  /// Returns the version of the last change in this folder, or 0 without one.
  uint64_t changed(const std::string& path) const;

  /// True if a program has opened and written the file since the folder is
  /// watched, and has not closed it.
  bool is_being_written(const std::string& path, const std::string& name) const;

  /// Call this after listing the folder at `path`.
  /// @param watches what `add` has returned for it, and then for the folders
  ///   that its links lead to
  /// @param took how long the listing took. The next wait is longer after a
  ///   slow listing, so that listing cannot keep the machine busy
  void listed(const std::string& path, std::vector<int> watches,
              clock::duration took);

  /// Returns when something has changed in the folder after the version `seen`,
  /// or when the time is over.
  task<> wait(std::string path, uint64_t seen, clock::duration wait);

private:
  struct state;
  class waiter;

  static task<> read(std::shared_ptr<state> x);

  std::shared_ptr<state> state_; ///< Coroutines may keep it longer.
};

} // namespace eventd::runtime
