// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// The requests with which a WORKLOAD asks HOST to run programs and containers.
namespace eventd::actors {

/// How much memory an instance may use, unless its manifest sets a limit.
inline constexpr uint64_t memory_bytes_default = uint64_t{512} << 20;

/// A file that an instance finds when it starts.
struct program_file {
  /// Absolute, as a container sees it. A program finds it below a directory of
  /// its own instead.
  std::string path;
  std::string content;
  uint16_t mode = 0644; ///< The user of the instance can read it in any case.

  friend bool operator==(const program_file&, const program_file&) = default;
};

/// An empty directory in the memory of a container.
struct empty_dir {
  std::string path;
  uint64_t bytes_max = 0; ///< If 0, the container's limit of memory.
  bool is_read_only = false;

  friend bool operator==(const empty_dir&, const empty_dir&) = default;
};

/// A test that HOST repeats while an instance runs. It runs the `command`, or
/// else gets the `path`, or else only connects. The defaults are Kubernetes'.
struct program_probe {
  std::vector<std::string> command = {};
  std::string path = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
  uint16_t port = 0; ///< 0 means the `port` of the instance.
  int64_t delay_ms = 0;
  int64_t period_ms = 10'000;
  int64_t timeout_ms = 1'000;
  int64_t successes = 1; ///< So many in a row make an instance ready.
  int64_t failures = 3;  ///< So many in a row fail the probe.
  int64_t grace_ms = 0;  ///< If it ends the instance. 0: that of the instance.

  friend bool operator==(const program_probe&, const program_probe&) = default;
};

struct program_probes {
  std::optional<program_probe> startup;
  std::optional<program_probe> readiness;
  std::optional<program_probe> liveness;

  /// Returns those that are set.
  std::vector<const program_probe*> all() const {
    std::vector<const program_probe*> made;
    for (const auto* x : {&startup, &readiness, &liveness})
      if (*x)
        made.push_back(&**x);
    return made;
  }

  friend bool operator==(const program_probes&, const program_probes&)
    = default;
};

/// The build that the name of an image has meant at one time.
struct image_pin {
  std::string id;     ///< In the store of a node. If empty, nothing is pinned.
  std::string digest; ///< "example.com/shop@sha256:…"; may be empty.

  friend bool operator==(const image_pin&, const image_pin&) = default;
};

/// The ServiceAccount in whose name a container calls Services and publishes.
struct pod_account {
  std::string namespace_name;
  std::string name;
  /// Empty for "default", which needs no object, and if the object is missing.
  std::string uid;

  friend bool operator==(const pod_account&, const pod_account&) = default;
};

/// One of the `imagePullSecrets`.
struct pull_login {
  std::string secret; ///< Its name.
  std::string config; ///< docker's config.json. Empty if there is a `problem`.
  std::string problem;

  friend bool operator==(const pull_login&, const pull_login&) = default;
};

/// Starts a program or a container, without a shell. HOST answers with
/// `program_update` as soon as it runs, and `next_piece` waits for more, or
/// gets an empty update after its timeout. It ends with its reader. If the
/// reader had another one, the new one starts once that has ended.
///
/// If it cannot be started, the `reason` of the failure is Kubernetes':
/// ErrImagePull, CreateContainerError, RunContainerError or Unschedulable.
struct run_program {
  /// An absolute path, and arguments. For an image it replaces the entry point,
  /// and may be empty.
  std::vector<std::string> command;
  /// Each is "NAME=value". HOST adds PORT if there is a `port`. For a program
  /// it also adds `mark_variable`, and HOME, which is the real path of the
  /// working directory.
  std::vector<std::string> environment;
  /// The working directory. If empty, the directory that holds the program, or
  /// that of the image.
  std::string folder;
  uint64_t memory_bytes_max = 0; ///< If 0, the configured default applies.

  std::string image = {};                  ///< If empty, it is a program.
  std::string pull_policy = {};            ///< `imagePullPolicy`
  std::vector<std::string> arguments = {}; ///< They follow the command.
  std::string user = {}; ///< "1000" or "1000:1000"; only for an image.
  /// The port on which a container may listen; 0: none. HOST gives a program a
  /// free one instead, and replaces $(PORT) in its command.
  uint16_t port = 0;
  /// A probe of a program that names `port` goes to the free one, too.
  program_probes probes = {};
  std::string host_name = {}; ///< Of a container; may be empty.
  std::vector<empty_dir> empty_dirs = {};
  std::vector<program_file> files = {};
  /// Variables whose value is the path of one of the `files`, or of a directory
  /// of them. For a program, HOST changes them to where the files are.
  std::vector<std::string> path_variables = {};
  /// Variables that WORKLOAD sets to the name of the Pod.
  std::vector<std::string> name_variables = {};
  int64_t grace_ms = 5'000; ///< The time between SIGTERM and SIGKILL.
  /// If set, this build runs, whatever `image` means by now.
  image_pin pin = {};
  /// Without a `pin` and a `pull_policy`, HOST first tries to pull the image.
  bool refreshes_image = false;
  /// The program is eventd's own for an EventTransform, and has no `command`.
  bool is_transform = false;
  /// As in released versions, each process of a program has the whole limit.
  bool limits_each_process = false;
  /// HOST only finds the program or pulls the image, and then reports an `end`.
  bool is_dry_run = false;
  /// In these directories, a container sees only its `files`.
  std::vector<std::string> mounted_dirs = {};
  pod_account account = {};
  std::vector<pull_login> pull_logins = {};
  std::string notes = {}; ///< The first lines of a container's log.

  /// Whether it is ready only once `program_update::probe_problem` says so.
  bool awaits_probes() const { return probes.startup || probes.readiness; }

  friend bool operator==(const run_program&, const run_program&) = default;
};

/// Sends SIGTERM to what the reader runs, and later SIGKILL. The reader may
/// send this while it waits for other updates: that request then gets an empty
/// update. HOST answers this one like `next_piece`. A start that is in progress
/// is given up.
struct end_program {
  int64_t grace_ms = 5'000;
};

/// Each program gets a unique value in this variable. Child processes inherit
/// it, so HOST can find all that the program has started.
inline constexpr std::string_view mark_variable = "K_SOURCE_RUN";

struct program_update {
  /// The output of the program since the last update. It is UTF-8, and has
  /// no control characters except tabs and line ends.
  std::string output;
  /// Set when the program has ended: "exit code 1", "killed by signal 9".
  std::optional<std::string> end;
  int32_t exit_code = 0;         ///< With `end`; 128 plus a signal.
  bool is_out_of_memory = false; ///< With `end`: its limit has killed it.
  /// Set once, as soon as it listens on its port: "127.0.0.1:41234".
  std::string address = {};
  /// Set when the verdict of its probes for start and readiness changes: why it
  /// is not ready, or an empty text once it is.
  std::optional<std::string> probe_problem = {};
  image_pin pin = {}; ///< Of a container, in its first update.
  /// In its first update: how it differs from its manifest.
  std::string warning = {};
};

/// Cuts off the front of an output that is too long, at the end of a line if
/// there is one.
inline void keep_last_lines(std::string& output, size_t bytes_max) {
  if (output.size() <= bytes_max)
    return;
  auto begin = output.size() - bytes_max;
  auto line = output.find('\n', begin - 1) + 1;
  if (line != 0 && line != output.size())
    begin = line;
  while (begin < output.size() && (output[begin] & 0xc0) == 0x80)
    ++begin; // Do not cut inside a character.
  output.erase(0, begin);
}

} // namespace eventd::actors
