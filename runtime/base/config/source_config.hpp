// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::actors {
struct workload_policy;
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

  /// The `program_dirs` as the operator has written them.
  std::vector<std::string> given_program_dirs;
  /// The absolute path of podman or docker. If empty, no image runs.
  std::string container_runtime;
  std::vector<std::string> allowed_images; ///< How their names may begin.
  std::string domain = "example.com";      ///< The end of each Service's host.
  /// The absolute path of Node. If empty, no EventTransform runs.
  std::string transform_runtime;
  /// Where containers reach their sinks, and its two parts.
  std::string sink_listen = "0.0.0.0:0";
  std::string sink_host = "0.0.0.0";
  uint16_t sink_port = 0;
};

/// What workloads may run. The caller includes workload_spec.hpp.
actors::workload_policy policy_of(const source_config& x);

/// Adds the options for sources and workloads, which write into `x`.
/// @pre `x` outlives `app`
void add_source_options(CLI::App& app, source_config& x);

/// Checks the values of the options, and resolves symbolic links in the
/// directories. Looks for the container runtime in `$PATH`. Blocks while it
/// asks the file system.
/// @errors `ec::invalid_config`, naming the flag
result<void> check_source_config(source_config& x);

} // namespace eventd::runtime
