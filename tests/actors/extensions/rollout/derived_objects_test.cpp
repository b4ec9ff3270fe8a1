// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/derived_objects.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/actors/extensions/rollout/rollout_bench.hpp"

namespace eventd::actors {

TEST_CASE("derived objects fit their schemas, and do not change by themselves",
          "[rollout]") {
  for (const auto* each : {&knative_service_kind, &deployment_kind}) {
    rollout_bench bench;
    bench.kind = each;
    bench.write_and_prove("/opt/a");
    bench.write("/opt/b");
    auto before = bench.objects;
    CHECK(before.size() == (each == &deployment_kind ? 2 : 4));
    for (const auto& [key, x] : before)
      CHECK(admit(*kind_of_key(key), x, nullptr).has_value());
    bench.now_ms += 5'000;
    bench.settle();
    CHECK(bench.objects == before);
  }
}

TEST_CASE("a ReplicaSet counts no Pod on trial as ready, so that Helm waits",
          "[rollout]") {
  rollout_bench bench;
  bench.kind = &deployment_kind;
  bench.write("/opt/a");
  bench.settle({pod_of_revision(1, "", trial_state::pending)});
  CHECK(number_at(bench.object_of(1), "status.readyReplicas") == 0);
  bench.settle({pod_of_revision(1)});
  CHECK(number_at(bench.object_of(1), "status.readyReplicas") == 1);
}

} // namespace eventd::actors
