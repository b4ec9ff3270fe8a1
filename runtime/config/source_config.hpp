// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// Of each flag. Each path that a source uses is compared with all of them.
inline constexpr size_t source_dirs_max = 100;

/// What sources may use of this machine. By default, that is nothing: whoever
/// can create objects must not be able to run programs and read files.
struct source_config {
  /// Programs may be run from these directories, and from those below them.
  /// Absolute, without symbolic links.
  std::vector<std::string> program_dirs;
  std::vector<std::string> file_dirs; ///< The same for files that are read.
  /// Says how to reach the Kubernetes API; empty: the flag is not set. May be a
  /// symbolic link, which Kubernetes changes when it renews a mounted file.
  std::string kubeconfig;
};

/// Adds `--program-dir`, `--file-dir` and `--kubeconfig`, which write into `x`.
/// @pre `x` outlives `app`
void add_source_options(CLI::App& app, source_config& x);

/// Checks what the options wrote, and follows symbolic links in directories.
/// Blocks: it asks the file system.
/// @errors `ec::invalid_config`, naming the flag
result<void> check_source_config(source_config& x);

} // namespace eventd::runtime
