// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/pod.hpp"

#include "actors/kind/workloads/workloads.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

namespace {

pod_frame frame_of_shop() {
  return {&knative_service_kind,
          "prod",
          "shop",
          "uid-1",
          "user-container",
          "example.com/shop",
          {{"app", "shop"}},
          {},
          {},
          2};
}

std::string cell_of_pod(const json::object& pod, size_t index) {
  return pod_kind.columns[index].text(pod);
}

} // namespace

TEST_CASE("a Pod shows its state as Kubernetes does, and gives it back",
          "[kind][pod]") {
  const pod_exit killed{137, "OOMKilled", 2'000, 3'000};
  struct row {
    pod_phase phase;
    bool is_ready;
    const char* reason;
    std::optional<pod_exit> last_exit;
    const char* shown_phase;
    const char* shown_status;
  };
  using p = pod_phase;
  for (const auto& x : std::vector<row>{
         {p::waiting, false, "", {}, "Pending", "ContainerCreating"},
         {p::waiting, false, "ErrImagePull", {}, "Pending", "ErrImagePull"},
         {p::waiting, false, "Unschedulable", {}, "Pending", "Pending"},
         {p::waiting, false, "CrashLoopBackOff", killed, "Running",
          "CrashLoopBackOff"},
         {p::running, false, "Unhealthy", {}, "Running", "Running"},
         {p::running, true, "", killed, "Running", "Running"},
         {p::stopping, false, "", {}, "Running", "Terminating"},
         {p::succeeded, false, "", pod_exit{0, "Completed", 2'000, 3'000},
          "Succeeded", "Completed"},
         {p::failed, false, "", killed, "Failed", "OOMKilled"}}) {
    INFO(x.shown_status);
    auto runs = x.phase == p::running || x.phase == p::stopping;
    pod_state state{"shop-x", 3,     x.phase,          x.is_ready,
                    2,        1'000, runs ? 4'000 : 0, 5'000,
                    x.reason, "why", x.last_exit};
    auto pod = pod_document(frame_of_shop(), state);
    CHECK(string_at(pod, "status.phase") == x.shown_phase);
    CHECK(cell_of_pod(pod, 1) == (x.is_ready ? "1/1" : "0/1"));
    CHECK(cell_of_pod(pod, 2) == x.shown_status);
    CHECK((state_of_pod(pod) == state));
    CHECK(workload_of(pod) == knative_service_kind.key("prod", "shop"));
  }
}

TEST_CASE("the uid of a Pod depends on its name and its owner", "[kind][pod]") {
  auto uid = [](const char* owner, const char* name) {
    auto frame = frame_of_shop();
    frame.owner_uid = owner;
    pod_state state;
    state.name = name;
    return std::string{string_at(pod_document(frame, state), "metadata.uid")};
  };
  CHECK(uid("a", "x").size() == 36);
  CHECK(uid("a", "x") == uid("a", "x"));
  CHECK(uid("a", "x") != uid("a", "y"));
  CHECK(uid("a", "x") != uid("b", "x"));
  CHECK(workload_of({}).empty());
}

} // namespace eventd::actors
