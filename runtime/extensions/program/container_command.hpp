// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/base/host/program_requests.hpp"
#include "storage/model/error.hpp"

/// Turns a request into the command line of podman or docker. Text of a
/// manifest is either checked, or follows the image, or is in a file. Pure.
namespace eventd::runtime {

/// The label of each container. Its value stands for the data directory.
inline constexpr const char* node_label = "dev.eventd.node";

/// How many processes and threads a container may have.
inline constexpr size_t container_tasks_max = 1'024;

/// How many variables of a container may have line ends, or be very long. Each
/// costs a call of podman.
inline constexpr size_t container_secrets_max = 16;

/// The abilities of the container runtime on this machine.
struct runtime_facts {
  bool is_podman = true;
  std::string network = "bridge";
  bool limits_memory = true;
  bool limits_tasks = true;
  std::vector<std::string> options = {}; ///< Each container needs them.
};

/// Returns the `--format` with which `info` prints what `facts_of` needs.
/// @param version the output of `--version`
std::string facts_format(std::string_view version);
runtime_facts facts_of(std::string_view version, std::string_view info);

/// What a container gets from eventd, rather than from its manifest.
struct container_setting {
  runtime_facts runtime;
  std::string node;      ///< The value of `node_label`.
  std::string name;      ///< Of the container.
  std::string directory; ///< Its private one.
  uint16_t host_port = 0;
  uint64_t memory_bytes = 0;
  std::map<uint16_t, uint16_t> probe_ports = {}; ///< See `instance`.
  std::string image_id = {}; ///< If set, it runs instead of the name.
  bool has_sandbox = false;
};

struct container_command {
  std::vector<std::string> create; ///< The arguments for the runtime.
  /// What must be in the private directory.
  std::vector<actors::program_file> files;
  /// The first `secrets` of the `files` must become secrets of podman, with the
  /// names of `secret_name`. They hold what a file of variables cannot.
  size_t secrets = 0;
};

std::string secret_name(const std::string& container, size_t index);

/// @errors `ec::invalid_request`
result<container_command> make_container_command(const actors::run_program& x,
                                                 const container_setting& in);

/// An image without any file.
inline constexpr const char* sandbox_image = "localhost/eventd-sandbox";

/// The `setup_inbox` lies here, below the private directory.
inline constexpr const char* setup_directory = "/network/";

std::string sandbox_name(const std::string& container);

/// Returns the arguments that start a sandbox: a container that runs
/// `set_up_pod_network`, and whose network the real one then joins. docker
/// needs it, because it makes a network only with the first process, and as
/// root.
/// @param own_files eventd's loader, its program, and then its libraries
std::vector<std::string>
make_sandbox_command(const actors::run_program& x, const container_setting& in,
                     const std::vector<std::string>& own_files);

} // namespace eventd::runtime
