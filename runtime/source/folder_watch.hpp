// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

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
  /// @returns what `listed` wants; -1: the system cannot tell. Threads: any
  static int add(int descriptor, int folder);

  /// Grows with each change in any folder. At least 1.
  uint64_t version() const;

  /// Call it when the folder at `path` was listed.
  /// @param watch what `add` has answered
  /// @param took how long that took. A folder is not listed again at once if
  ///   that would keep the machine busy
  void listed(const std::string& path, int watch, clock::duration took);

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
