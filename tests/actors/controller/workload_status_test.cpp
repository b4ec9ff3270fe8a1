// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/controller/workload_status.hpp"

#include "actors/kind/service_address.hpp"
#include "tests/actors/kind/workloads/revisions.hpp"

namespace eventd::actors {

using tests::written_workload;

namespace {

/// An empty reason means that it is ready.
pod_state pod_with_reason(uint64_t revision, const std::string& reason = "") {
  pod_state made;
  made.name = "shop-x";
  made.revision = revision;
  made.is_ready = reason.empty();
  made.phase = made.is_ready ? pod_phase::running : pod_phase::waiting;
  made.reason = reason;
  return made;
}

/// Stores the status, and returns the status and reason of one condition.
std::string settle_workload(json::object& x, const std::vector<pod_state>& pods,
                            const char* type = "Ready") {
  auto is_service = string_at(x, "kind") == "Service";
  const service_map services;
  status_frame in{is_service ? knative_service_kind : deployment_kind,
                  object_at(x, "status"), 1, 0};
  workload_facts facts{x, pods, tests::allows_opt, services};
  auto status = is_service ? knative_service_status(in, facts)
                           : deployment_status(in, facts);
  x["status"] = status;
  const auto& found = stored_condition(status, type);
  return std::string{string_at(found, "status")} + ' '
         + std::string{string_at(found, "reason")};
}

} // namespace

TEST_CASE("a Service is ready once its template has proved itself",
          "[controller][workloads]") {
  auto x = written_workload(knative_service_kind, "/opt/a");
  CHECK(settle_workload(x, {}) == "Unknown Deploying");
  CHECK(service_address(x, {}).uri == "http://shop.prod.svc.cluster.local");
  CHECK(string_at(x, "status.url") == "http://shop.prod.example.com");
  CHECK(settle_workload(x, {pod_with_reason(1, "Unhealthy")})
        == "Unknown Deploying");
  CHECK(settle_workload(x, {pod_with_reason(1, "ErrImagePull")})
        == "False ErrImagePull");
  CHECK(settle_workload(x, {pod_with_reason(1)}) == "True ");
  CHECK(settle_workload(x, {}) == "True ");
  CHECK(settle_workload(x, {pod_with_reason(1, "ContainerCreating")})
        == "True ");

  auto next = written_workload(knative_service_kind, "/opt/b", &x);
  CHECK(settle_workload(
          next, {pod_with_reason(1), pod_with_reason(2, "CrashLoopBackOff")})
        == "False CrashLoopBackOff");
  CHECK(string_at(next, "status.latestCreatedRevisionName") == "shop-00002");
  CHECK(string_at(next, "status.latestReadyRevisionName") == "shop-00001");
  CHECK(with_ready_template(next).has_value());
  CHECK(settle_workload(next, {pod_with_reason(2)}) == "True ");
  CHECK(!with_ready_template(next));
}

TEST_CASE("a Service that is not started has an address only if it had one",
          "[controller][workloads]") {
  const auto& kind = knative_service_kind;
  auto x
    = written_workload(kind, "/opt/a", nullptr, template_author::lacks_right);
  CHECK(settle_workload(x, {}) == "False AuthorNotAllowed");
  auto why = service_address(x, {});
  CHECK(why.reason == "AddressUnknown");
  CHECK(why.message.find("eventd.dev/url") != std::string::npos);
  CHECK(why.message.find("ContainerSources") != std::string::npos);

  auto good = written_workload(kind, "/opt/b", &x);
  settle_workload(good, {pod_with_reason(2)});
  auto bad
    = written_workload(kind, "/opt/c", &good, template_author::lacks_right);
  CHECK(settle_workload(bad, {}) == "False AuthorNotAllowed");
  CHECK(service_address(bad, {}).ok());
}

TEST_CASE("a Deployment counts its Pods as kubectl rollout needs it",
          "[controller][workloads]") {
  auto x = written_workload(deployment_kind, "/opt/a");
  CHECK(settle_workload(x, {}, "Available")
        == "False MinimumReplicasUnavailable");
  CHECK(settle_workload(x, {pod_with_reason(1)}, "Progressing")
        == "True NewReplicaSetAvailable");
  auto next = written_workload(deployment_kind, "/opt/b", &x);
  std::vector both{pod_with_reason(1), pod_with_reason(2, "CrashLoopBackOff")};
  CHECK(settle_workload(next, both, "Available")
        == "True MinimumReplicasAvailable");
  CHECK(settle_workload(next, both, "Progressing") == "False CrashLoopBackOff");
  CHECK(number_at(next, "status.replicas") == 2);
  CHECK(number_at(next, "status.updatedReplicas") == 1);
  CHECK(number_at(next, "status.availableReplicas") == 1);
}

TEST_CASE("a Pod gets an Event for a new problem, and none for a normal start",
          "[controller][workloads]") {
  pod_frame frame;
  frame.owner_kind = &deployment_kind;
  auto event_of = [&](const char* before, const char* now) {
    auto x = pod_incident(pod_with_reason(1, before),
                          pod_document(frame, pod_with_reason(1, now)));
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
