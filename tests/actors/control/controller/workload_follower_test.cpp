// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/workload_follower.hpp"

#include "tests/actors/extensions/rollout/rollout_bench.hpp"

namespace eventd::actors {

TEST_CASE("a Pod gets an Event for a new problem, and none for a normal start",
          "[controller][workloads]") {
  pod_frame frame;
  frame.owner_kind = &deployment_kind;
  auto event_of = [&](const char* before, const char* now) {
    auto x = pod_incident(pod_of_revision(1, before),
                          pod_document(frame, pod_of_revision(1, now)));
    return x ? x->reason : "none";
  };
  CHECK(event_of("", "ContainerCreating") == "none");
  CHECK(event_of("ContainerCreating", "") == "none");
  CHECK(event_of("ErrImagePull", "ErrImagePull") == "none");
  CHECK(event_of("", "ErrImagePull") == "Failed");
  CHECK(event_of("ErrImagePull", "ImagePullBackOff") == "BackOff");
  CHECK(event_of("", "CrashLoopBackOff") == "BackOff");
  CHECK(event_of("", "Unhealthy") == "Unhealthy");
  CHECK(event_of("", "Unschedulable") == "FailedScheduling");
}

} // namespace eventd::actors
