// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "runtime/base/threads/file_thread.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Returns the whole text of a file as UTF-8. Blocks.
/// @errors `ec::invalid_config`, naming the file
result<std::string> read_setting_file(const std::string& path);

/// Finds out which files have changed. It compares their content, because a
/// file can be replaced and keep its time. Threads: one at a time.
class file_changes {
public:
  using texts = std::vector<std::string>;

  /// Calls `take` with the texts of files that belong together, unless it has
  /// accepted the same ones last time. Blocks.
  /// @errors `ec::invalid_config`, naming the files
  result<void> follow(const texts& paths,
                      const std::function<result<void>(const texts&)>& take);

private:
  std::map<texts, std::vector<size_t>> taken_; ///< Hashes, by paths.
};

/// Calls `refresh` every second, on a thread of its own. It logs each problem
/// once, and also a disk that does not answer.
class file_watch {
public:
  /// @param what names the files in the log: "the keys and tokens"
  file_watch(std::string what, std::function<result<void>()> refresh);
  /// Waits until `refresh` has returned.
  ~file_watch();
  file_watch(const file_watch&) = delete;
  file_watch& operator=(const file_watch&) = delete;

private:
  void run(const std::stop_token& stop);
  void refresh_and_report();

  const std::string what_;
  const std::function<result<void>()> refresh_;
  std::string problem_;
  file_thread reader_;
  std::jthread timer_;
};

} // namespace eventd::runtime
