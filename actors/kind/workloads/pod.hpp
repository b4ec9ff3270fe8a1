// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/base/host/program_requests.hpp"
#include "actors/kind/kind.hpp"

/// A Pod shows one instance of a workload. The node that runs the instance
/// writes it. Pure; never blocks.
namespace eventd::actors {

extern const resource_kind pod_kind;

/// The `subresource` of the change with which a node writes a whole Pod. No
/// route leads to it.
inline constexpr std::string_view pod_by_node = "node";

enum class pod_phase : uint8_t {
  waiting, ///< Its process has not started yet, or waits to start again.
  running,
  stopping,  ///< It gets no more requests, and ends soon.
  succeeded, ///< Only for jobs.
  failed,    ///< Only for jobs.
};

/// What an instance says about its template.
enum class trial_state : uint8_t {
  passed, ///< It has stayed ready long enough. Older nodes know only this.
  pending,
  failed, ///< It has failed in a way that is hardly an accident.
};

/// How a process has ended. Times are in ms since 1970.
struct pod_exit {
  int32_t code = 0;   ///< 128 plus the signal, if one has killed it.
  std::string reason; ///< "Completed", "Error" or "OOMKilled".
  int64_t started_ms = 0;
  int64_t ended_ms = 0;

  friend bool operator==(const pod_exit&, const pod_exit&) = default;
};

/// The part of a Pod that changes.
struct pod_state {
  std::string name;
  uint64_t revision = 1;
  pod_phase phase = pod_phase::waiting;
  bool is_ready = false;
  uint32_t restarts = 0;
  int64_t created_ms = 0;
  int64_t started_ms = 0; ///< Of the present process; 0 while it is waiting.
  int64_t changed_ms = 0; ///< When `is_ready` has last changed.
  /// Why it is not ready, in Kubernetes' words. While it is waiting:
  /// ContainerCreating, CrashLoopBackOff, ErrImagePull, ImagePullBackOff,
  /// CreateContainerConfigError, CreateContainerError, RunContainerError or
  /// Unschedulable. While it runs: none, or Unhealthy if its port has not
  /// opened for some seconds, and later ProgressDeadlineExceeded. After a crash
  /// it keeps CrashLoopBackOff until it is ready again. If it has been ready,
  /// it may have ReadinessProbeFailed.
  std::string reason;
  std::string message; ///< One sentence. It may quote the last output.
  std::optional<pod_exit> last_exit;
  trial_state trial = trial_state::passed;
  image_pin pin = {};       ///< What it runs, if that is an image.
  std::string warning = {}; ///< See `program_update`.
  /// How much of the traffic its revision takes without the help of another.
  uint32_t percent = 100;
  bool is_outdated = false; ///< A newer instance is going to replace it.

  bool lacks_room() const { return reason == "Unschedulable"; }
  bool has_passed() const { return is_ready && trial == trial_state::passed; }

  friend bool operator==(const pod_state&, const pod_state&) = default;
};

/// The part of a Pod that stays as it is.
struct pod_frame {
  const resource_kind* owner_kind = nullptr;
  std::string namespace_name;
  std::string owner_name;
  std::string owner_uid;
  std::string container; ///< The name of its only container.
  std::string image;     ///< Or the program, if it has no image.
  json::object labels;
  json::object annotations;
  json::object spec;
  uint64_t node = 0;
};

/// Returns the whole Pod. Equal arguments give an equal document.
json::object pod_document(const pod_frame& frame, const pod_state& x);

/// Reads what `pod_document` has written. Times are cut to whole seconds.
pod_state state_of_pod(const json::object& pod);

/// Returns the one element of `status.containerStatuses`.
const json::object& container_status_of(const json::object& pod);

/// Returns the answer to a user who tries to write a derived object.
failure is_not_written(const resource_kind& kind);

/// Returns the key of the workload that a Pod or another derived object belongs
/// to, or an empty text.
std::string workload_of(const json::object& pod);

} // namespace eventd::actors
