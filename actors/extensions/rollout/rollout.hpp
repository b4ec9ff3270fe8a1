// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <vector>

#include "actors/extensions/rollout/history.hpp"
#include "actors/kind/workloads/pod.hpp"

/// Decides which revisions are ready, and which get the traffic. Pure.
namespace eventd::actors {

/// If a revision fails so soon after it has proved itself, the one before it
/// comes back. A later failure is hardly caused by the change.
inline constexpr int64_t probation_ms = 600'000;

/// What the Pods of one revision add up to. Those that stop do not count.
struct pod_summary {
  uint32_t all = 0;
  uint32_t ready = 0;  ///< Without those on trial, until the revision is ready.
  uint32_t passed = 0; ///< They are ready, and have passed their trial.
  uint32_t without_room = 0;
  uint32_t outdated = 0;
  uint32_t percent = 100;  ///< The least that one of them notes.
  bool has_failed = false; ///< One has failed its trial.
  const pod_state* failing = nullptr;
  const pod_state* late = nullptr; ///< Its port is not open yet.
};

pod_summary summary_of(const revision& x, std::span<const pod_state> pods);

/// Whether it must not become ready yet. An older node would give it all the
/// traffic, although that names another revision.
bool awaits_upgrade(const history& past, const revision& x);

/// Returns how long an instance must stay ready to prove its revision.
int64_t trial_ms_of(const history& past, const revision& x,
                    const workload_spec& spec);

/// Looks up the revisions in `spec.traffic`, and finds those that would get
/// more than they have. A target without a share never holds up the others.
/// @param latest stands for `latestRevision`; may be null
/// @returns nothing if a revision with a share is missing or may not start
std::optional<traffic_move> move_with(const history& past,
                                      const revision* latest);

/// Returns the moves that `advance` may make, the furthest first. The last one
/// awaits nothing. Before any is made, requests wait for the first revision.
std::vector<traffic_move> moves_of(const history& past);

/// Notes what the Pods have shown, and moves the traffic if it is safe.
/// @param now_ms since 1970
void advance(history& past, std::span<const pod_state> pods, int64_t now_ms);

} // namespace eventd::actors
