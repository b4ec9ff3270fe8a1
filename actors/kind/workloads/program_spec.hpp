// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/host/program_requests.hpp"
#include "actors/base/object/document.hpp"
#include "actors/kind/destination.hpp"

/// The container that a pod template describes. Whether it runs from its image
/// or as a program depends on the operator; see `runs_as_image`. Pure; never
/// blocks.
namespace eventd::actors {

/// The longest time between SIGTERM and SIGKILL, because the deletion of a
/// workload waits for it. A longer one counts as this.
inline constexpr int64_t grace_s_max = 300;

/// The most elements of `volumeMounts`. A container with more is not started.
inline constexpr size_t mounts_max = 32;

/// One element of `env` or `envFrom`.
struct program_variable {
  std::string name;              ///< For `envFrom`, the prefix of all names.
  std::string value;             ///< Used if there is no `from`.
  std::optional<reference> from; ///< A Secret or ConfigMap.
  std::string key;               ///< The key in `from`. If empty, all keys.
  bool is_optional = false;      ///< Left out if there is no such key.
  bool is_pod_name = false;      ///< Then `value` is the name of the workload.
  std::string field; ///< A `fieldPath` whose value `make_launch` looks up.
};

/// One file of a volume.
struct mount_item {
  std::string key;
  std::string path; ///< Relative.
  uint16_t mode = 0;
};

/// A Secret or ConfigMap that a container sees as files.
struct program_mount {
  reference from;
  bool is_optional = false;
  std::string path;     ///< Absolute, without a slash at the end.
  std::string sub_path; ///< If set, `path` is this one file of the volume.
  std::vector<mount_item> items; ///< If empty, all keys.
  uint16_t mode = 0644;          ///< `defaultMode`
};

struct program_port {
  std::string name;
  uint16_t number = 0;
};

/// The rules for a template differ a little between the kinds.
enum class program_use : uint8_t { server, job, source };

struct program_spec {
  program_use use = program_use::server;
  std::string name;                 ///< Of the container; never empty.
  std::string image;                ///< As the user wrote it; may be empty.
  std::vector<std::string> command; ///< Empty if only an image is given.
  std::vector<std::string> arguments;
  std::vector<program_variable> variables;
  std::string folder;              ///< `workingDir`; may be empty.
  uint64_t memory_bytes_max = 0;   ///< `resources.limits.memory`, or 0.
  std::vector<program_port> ports; ///< Only a server has any.
  program_probes probes;           ///< Only a server has any.
  int64_t grace_ms = 5'000;
  std::string user;        ///< "1000" or "1000:1000"; may be empty.
  std::string pull_policy; ///< May be empty.
  std::vector<std::string> pull_secrets;
  reference account;                 ///< Its ServiceAccount.
  std::vector<program_mount> mounts; ///< Each follows those that it lies in.
  std::vector<empty_dir> empty_dirs;
  /// The directory in which a job finds the file `event`.
  std::string event_folder = "/etc/jobsink-event";
  std::string overrides; ///< A source's `ceOverrides` as JSON.
  /// The program also gets its sink as the containers of 2019 did: in the
  /// argument `--sink=URL`, and in the variable SINK.
  bool is_old = false;

  /// If both ways to run are open, these name the first field that rules one
  /// out. They are like the errors of `read_program`.
  std::optional<failure> not_as_program;
  std::optional<failure> not_as_image;
  /// One for each value that works otherwise than in Kubernetes.
  std::vector<std::string> warnings;
};

/// Returns the only container of a pod, or an empty object. The forms of 2019
/// have it in the member `container`, or have its fields in the pod itself.
/// @param path is the path of the pod, and becomes that of the container
const json::object& container_in(const json::object& pod, std::string& path);

/// Reads the pod at `path`. It refuses the fields that would let a container
/// reach its node, and those without which it would not work as it should.
/// @errors `ec::invalid_resource` with the path of the first wrong field
result<program_spec> read_program(const json::object& document,
                                  const std::string& path, program_use use);

/// Turns an error of `read_program` into one whose `reason` is that of a
/// condition: PrivilegesRefused or TemplateRefused.
failure with_reason(failure why);

/// Returns the value of `K_CE_OVERRIDES`: {"extensions": {…}}.
std::string overrides_of(const json::object& document);

/// Returns why a container cannot have this variable, or an empty text if it
/// can. A program runs as eventd's own user, so it may have fewer than an
/// image.
std::string problem_of_variable(std::string_view name, bool as_image = false);

} // namespace eventd::actors
