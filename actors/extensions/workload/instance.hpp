// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "actors/base/host/program_requests.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "storage/model/error.hpp"

/// One instance of a workload, and how it starts again. Pure; never blocks.
namespace eventd::actors {

/// One template of a workload, with its Secrets and its sink filled in.
struct blueprint {
  uint64_t revision = 1;
  std::string pod_stem;
  pod_frame frame;
  result<run_program> launch; ///< The failure says what it lacks.
  /// Its instances are ready only once they listen. Otherwise it is enough that
  /// they keep running.
  bool needs_port = false;
  /// If set, all its instances run one build of the image. It is empty until
  /// that is known.
  std::optional<image_pin> pin = {};

  /// Whether both start the same instances.
  bool is_like(const blueprint& other) const;
};

using blueprint_ptr = std::shared_ptr<const blueprint>;

/// A time of the steady clock, and the same moment in ms since 1970.
struct moment {
  int64_t ms = 0;
  int64_t wall_ms = 0;
};

enum class process_stage : uint8_t {
  none,
  starting,
  running,
  failing, ///< It has closed its port. Its end counts as a crash.
  ending,  ///< eventd no longer needs it.
};

struct instance {
  pod_state pod;
  blueprint_ptr from;
  process_stage process = process_stage::none;
  std::string address;   ///< Empty until it listens.
  int64_t due_ms = 0;    ///< When its next process starts.
  int64_t begun_ms = 0;  ///< When the present one has started.
  uint32_t failures = 0; ///< In a row.
  uint32_t busy = 0;     ///< The requests that it has.
  uint64_t last_request = 0;
  int64_t changed_ms = 0;      ///< When `pod.is_ready` has last changed.
  int64_t last_life_ms = 0;    ///< How long its last process was ready.
  bool has_answered = false;   ///< Any of its processes has.
  bool has_been_ready = false; ///< The present process has.
  /// What its probes say; empty if they succeed. None before their verdict.
  std::optional<std::string> probe_problem;
  /// Since when all requests have found its port closed.
  std::optional<int64_t> closed_ms;
  /// Set once it gets no more requests: when it ends even if it has some.
  std::optional<int64_t> drain_end_ms;
  bool is_deleted = false; ///< A user has deleted its Pod.
  bool is_dry_run = false; ///< See `run_program`.

  // Only for jobs:
  std::string identity = {}; ///< Of its event.
  std::string event = {};    ///< As JSON.
  int64_t asked_ms = 0;      ///< When a delivery has last asked for it.
  bool is_claimed = false;   ///< A delivery has got its result.

  bool is_finished() const {
    return pod.phase == pod_phase::succeeded || pod.phase == pod_phase::failed;
  }

  /// Whether it counts for the number of instances.
  bool is_active() const { return !drain_end_ms && !is_finished(); }

  /// Whether it is not ready for a reason that waiting will hardly mend.
  bool is_broken() const;

  /// Takes what HOST has said, but for the end of the process.
  void take(const program_update& update, moment now);

  /// Its process has ended by itself, and starts again after a pause.
  /// @param last_line of its output
  void crash(const program_update& update, const std::string& last_line,
             moment now);

  /// Its process could not be started, which is tried again after a pause.
  void fail(const failure& why, moment now);

  /// Notes the end of its process.
  void note_exit(const program_update& update, moment now);

  /// Brings `is_ready` and the reason up to date.
  /// @returns when to call it again at the latest, if ever
  std::optional<int64_t> check(int64_t progress_deadline_ms, moment now);

  /// The same for `pod.trial`.
  std::optional<int64_t> check_trial(int64_t trial_ms, moment now);

  void set_ready(bool is_ready, moment now);
};

/// Returns the last line that is not empty, cut to what a condition can show.
std::string last_line_of(std::string output);

} // namespace eventd::actors
