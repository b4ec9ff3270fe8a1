// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/program_spec.hpp"

/// What a workload asks for: a Knative Service, a Deployment, the job of a
/// JobSink, or the program of a ContainerSource. Pure; never blocks.
namespace eventd::actors {

/// The most instances of one workload. A larger number counts as this one.
inline constexpr uint32_t instances_max = 64;

enum class workload_shape : uint8_t {
  constant,  ///< It has `min` instances, which need not listen.
  on_demand, ///< It has as many instances as its requests need.
  job,       ///< Each event gets an instance of its own, which then ends.
};

/// How many instances a workload has.
struct scale_rules {
  uint32_t min = 1;
  uint32_t max = 1; ///< At least 1 and `min`. For jobs: how many run at a time.
  /// Whether a new template is started once to see that it works.
  bool proves = true;
  uint32_t concurrency = 0; ///< The most requests of one instance; 0: any.
  uint32_t target = 100;    ///< Each so many requests need another instance.
  int64_t idle_ms = 60'000; ///< How long a spare instance stays.

  friend bool operator==(const scale_rules&, const scale_rules&) = default;
};

/// How long a new instance must stay ready before it replaces one that works.
inline constexpr int64_t usual_trial_ms = 2'000;

/// The expressions of an EventTransform.
struct transform_spec {
  std::string expression;
  std::string reply; ///< May be empty.
};

struct workload_spec {
  workload_shape shape = workload_shape::constant;
  program_spec program;
  scale_rules scale;
  int64_t timeout_ms = 300'000; ///< For one request or event.
  bool has_own_timeout = false; ///< Then no sender can ask for a longer one.
  int64_t trial_ms = usual_trial_ms;
  std::optional<transform_spec> transform; ///< It runs instead of `program`.
  /// An instance that does not listen after so long counts as failed.
  int64_t progress_deadline_ms = 120'000;

  /// The name of each Pod is this and a random end: "hello-00001-deployment".
  std::string pod_stem;
  json::object labels;      ///< Of each Pod, with those that Knative adds.
  json::object annotations; ///< Of each Pod.
  json::object pod_spec;    ///< What each Pod shows as its `spec`.
};

/// What the operator allows. It must be the same on all nodes.
struct workload_policy {
  /// Each `--program-dir`, as it was given and as its real path.
  std::vector<std::string> program_dirs;
  bool runs_images = false;        ///< `--container-runtime` is set.
  std::vector<std::string> images; ///< `--allow-image`
  std::string domain = "example.com";
  bool runs_transforms = false; ///< `--transform-runtime` is set.
};

/// Returns the name with its registry, as Kubernetes reads it: "bash:5" means
/// "docker.io/library/bash:5". The runtime gets only this name, so that it
/// cannot look elsewhere. It is empty if the text names no image in a registry.
std::string full_image_name(std::string_view image);

/// Whether an `--allow-image` fits the image. A prefix names a registry, a path
/// in it, or one image, and fits only whole parts of a name. One with a tag or
/// digest fits only that. "*" fits each image that has a `full_image_name`.
bool is_allowed_image(const std::vector<std::string>& prefixes,
                      std::string_view image);

/// Whether the container runs from its image, rather than as a program.
bool runs_as_image(const workload_policy& allowed, const program_spec& x);

/// Checks that the operator allows the container. HOST checks again.
/// @errors `ec::invalid_resource`. Its `reason` is that of a condition,
///   and its detail names the flag that would allow it
result<void> check_allowed(const workload_policy& allowed,
                           const program_spec& x);

/// Returns the spec of a workload's template if the operator allows it.
/// @errors those of `read_workload` and `check_allowed`
result<workload_spec> allowed_workload(const resource_kind& kind,
                                       const json::object& document,
                                       const workload_policy& allowed);

} // namespace eventd::actors
