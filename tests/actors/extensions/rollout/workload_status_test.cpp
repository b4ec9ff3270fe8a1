// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/workload_status.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/kind/service_address.hpp"
#include "tests/actors/extensions/rollout/rollout_bench.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(rollout_bench,
                 "a Service is ready once its template has proved itself",
                 "[rollout]") {
  write("/opt/a");
  CHECK(service_address(stored, {}).uri
        == "http://shop.prod.svc.cluster.local");
  CHECK(string_at(stored, "status.url") == "http://shop.prod.example.com");
  CHECK(settle({pod_of_revision(1, "Unhealthy")}) == "Unknown Deploying");
  CHECK(settle({pod_of_revision(1, "ErrImagePull")}) == "False ErrImagePull");
  CHECK(settle({pod_of_revision(1)}) == "True ");
  CHECK(settle({pod_of_revision(1, "ReadinessProbeFailed")})
        == "False ReadinessProbeFailed");
  CHECK(settle({pod_of_revision(1, "ContainerCreating")}) == "True ");
  CHECK(settle({pod_of_revision(1), pod_of_revision(1, "CrashLoopBackOff")},
               "ConfigurationsReady")
        == "True CrashLoopBackOff");
  write("/opt/b");
  CHECK(settle({pod_of_revision(1), pod_of_revision(2, "CrashLoopBackOff")})
        == "False CrashLoopBackOff");
  CHECK(string_at(stored, "status.latestCreatedRevisionName") == "shop-00002");
  CHECK(string_at(stored, "status.latestReadyRevisionName") == "shop-00001");
}

TEST_CASE_METHOD(
  rollout_bench,
  "a Service that is not started has an address only if it had one",
  "[rollout]") {
  write("/opt/a", template_author::lacks_right);
  CHECK(settle() == "False AuthorNotAllowed");
  auto why = service_address(stored, {});
  CHECK(why.reason == "AddressUnknown");
  CHECK(why.message.find("eventd.dev/url") != std::string::npos);
  CHECK(why.message.find("ContainerSources") != std::string::npos);
  write_and_prove("/opt/b");
  write("/opt/c", template_author::lacks_right);
  CHECK(settle() == "False AuthorNotAllowed");
  CHECK(service_address(stored, {}).ok());
}

TEST_CASE_METHOD(rollout_bench,
                 "a Deployment counts its Pods as kubectl rollout needs it",
                 "[rollout]") {
  kind = &deployment_kind;
  write("/opt/a");
  CHECK(settle({}, "Available") == "False MinimumReplicasUnavailable");
  CHECK(settle({pod_of_revision(1)}, "Progressing")
        == "True NewReplicaSetAvailable");
  write("/opt/b");
  std::vector both{pod_of_revision(1), pod_of_revision(2, "CrashLoopBackOff")};
  CHECK(settle(both, "Available") == "True MinimumReplicasAvailable");
  CHECK(settle(both, "Progressing") == "False CrashLoopBackOff");
  CHECK(number_at(stored, "status.replicas") == 2);
  CHECK(number_at(stored, "status.updatedReplicas") == 1);
  CHECK(number_at(stored, "status.availableReplicas") == 1);
  now_ms += 120'000;
  CHECK(settle(both, "Progressing") == "False ProgressDeadlineExceeded");
}

TEST_CASE_METHOD(rollout_bench, "a revision says that it waits for older nodes",
                 "[rollout]") {
  stores_objects = false;
  write_and_prove("/opt/a");
  route(R"([{"revisionName": "shop-00001"}])");
  write("/opt/b");
  CHECK(settle({pod_of_revision(2)}) == "Unknown NodeTooOld");
  CHECK(number_at(stored, "status.eventd.readyRevision") == 1);
  stores_objects = true;
  CHECK(settle({pod_of_revision(2)}) == "True ");
  CHECK(shares() == "1:100 ");
}

TEST_CASE("a workload says that its revision cannot be stored", "[rollout]") {
  rollout_bench service;
  rollout_bench deployment;
  deployment.kind = &deployment_kind;
  for (auto* x : {&service, &deployment}) {
    x->write_and_prove("/opt/a");
    x->problem = "there are too many objects";
  }
  CHECK(service.settle() == "Unknown NotStored");
  CHECK(deployment.settle({}, "Progressing") == "False ReplicaSetCreateError");
}

TEST_CASE_METHOD(rollout_bench, "a Service says that old Pods still serve",
                 "[rollout]") {
  write_and_prove("/opt/a");
  write("/opt/b");
  auto pod = pod_of_revision(2);
  pod.percent = 10;
  CHECK(settle({pod}) == "Unknown TrafficNotMigrated");
  pod.percent = 100;
  CHECK(settle({pod}) == "True ");
  pod.is_outdated = true;
  CHECK(settle({pod}, "ConfigurationsReady") == "True ReplacingPods");
}

TEST_CASE_METHOD(rollout_bench,
                 "a full node fails a revision only while no Pod has room",
                 "[rollout]") {
  write("/opt/a");
  auto waiting = pod_of_revision(1, "Unschedulable");
  CHECK(settle({waiting}) == "False Unschedulable");
  CHECK(settle({waiting, pod_of_revision(1, "ContainerCreating")})
        == "Unknown Deploying");
}

} // namespace eventd::actors
