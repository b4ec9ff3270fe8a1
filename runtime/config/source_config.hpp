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

/// The limit for each flag. Each path that a source uses is compared with all
/// directories.
inline constexpr size_t source_dirs_max = 100;

/// What sources may use on this machine. By default they may use nothing,
/// because the right to create objects must not include running programs and
/// reading files.
struct source_config {
  /// Sources may run programs in and below these directories. The paths are
  /// absolute, without symbolic links.
  std::vector<std::string> program_dirs;
  std::vector<std::string> file_dirs; ///< The same for reading files.
  /// The file that says how to reach the Kubernetes API; may be empty. It may
  /// be a symbolic link, which Kubernetes changes when it renews a mounted
  /// file.
  std::string kubeconfig;
};

/// Adds `--program-dir`, `--file-dir` and `--kubeconfig`, which write into `x`.
/// @pre `x` outlives `app`
void add_source_options(CLI::App& app, source_config& x);

/// Checks the values of the options, and resolves symbolic links in the
/// directories. Blocks while it asks the file system.
/// @errors `ec::invalid_config`, naming the flag
result<void> check_source_config(source_config& x);

} // namespace eventd::runtime
