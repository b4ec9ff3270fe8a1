// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/rollout/rollout.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/actors/extensions/rollout/rollout_bench.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(
  rollout_bench,
  "a revision gets traffic after its trial, and loses it if it fails soon",
  "[rollout]") {
  auto crashing = pod_of_revision(2, "CrashLoopBackOff", trial_state::failed);
  write_and_prove("/opt/a");
  write("/opt/b");
  CHECK(settle({pod_of_revision(2, "", trial_state::pending)})
        == "Unknown Deploying");
  CHECK(shares() == "1:100 ");
  CHECK(settle({pod_of_revision(2)}) == "True ");
  CHECK(shares() == "2:100 ");
  CHECK(settle({crashing}) == "False CrashLoopBackOff");
  CHECK(shares() == "2:100 "); // The old one may not start either.
  CHECK(settle({pod_of_revision(1)}) == "False CrashLoopBackOff");
  CHECK(shares() == "1:100 ");
  CHECK(trial_ms_of(past(), past().present(), {}) == 60'000);
  route(R"([{"revisionName": "shop-00002"}])");
  CHECK(trial_ms_of(past(), past().present(), {}) == usual_trial_ms);
  route("[]");
  settle({pod_of_revision(2)});
  now_ms += probation_ms;
  CHECK(settle({crashing, pod_of_revision(1)}) == "False CrashLoopBackOff");
  CHECK(shares() == "2:100 ");
}

TEST_CASE_METHOD(rollout_bench, "traffic moves only to revisions that run",
                 "[rollout]") {
  write_and_prove("/opt/a");
  write_and_prove("/opt/b");
  write("/opt/c", template_author::lacks_right);
  auto split
    = [&](const std::string& name, const std::vector<pod_state>& pods) {
        route(R"([{"percent": 90}, {"percent": 10, "revisionName": ")" + name
              + "\"}]");
        auto verdict = settle(pods, "RoutesReady");
        return shares() + verdict;
      };
  CHECK(split("shop-00009", {}) == "2:100 False RevisionMissing");
  CHECK(split("shop-00003", {}) == "2:100 False AuthorNotAllowed");
  CHECK(split("shop-00001", {}) == "2:100 Unknown TrafficNotMigrated");
  CHECK(split("shop-00001", {pod_of_revision(1, "ErrImagePull")})
        == "2:100 False ErrImagePull");
  CHECK(split("shop-00001", {pod_of_revision(1)}) == "2:90 1:10 True ");
  CHECK(split("shop-00001", {}) == "2:90 1:10 True ");
  // The tag of a bad revision does not hold up the way back.
  route(R"([{"revisionName": "shop-00001", "percent": 100},
            {"revisionName": "shop-00003", "tag": "new"}])");
  settle({pod_of_revision(1)});
  CHECK(shares() == "1:100 3:0 ");
}

TEST_CASE_METHOD(rollout_bench,
                 "a revision keeps the first build that it has run",
                 "[rollout]") {
  write("/opt/a");
  auto pod = pod_of_revision(1);
  for (const auto* id : {"first", "second"}) {
    pod.pin = {id, "a@sha256:1"};
    settle({pod});
  }
  write("/opt/b");
  CHECK(past().find(1)->pin == image_pin{"first", "a@sha256:1"});
  CHECK(past().present().pin.id.empty());
}

TEST_CASE_METHOD(rollout_bench, "traffic waits for the min-scale of a revision",
                 "[rollout]") {
  write_and_prove("/opt/a");
  write_template(tests::document(
    tests::template_with(R"("command": ["/opt/b"])", "",
                         R"("autoscaling.knative.dev/min-scale": "2")")));
  CHECK(settle({pod_of_revision(2)}) == "Unknown TrafficNotMigrated");
  auto crashing = pod_of_revision(2, "CrashLoopBackOff", trial_state::failed);
  crashing.percent = 0;
  CHECK(settle({pod_of_revision(2), crashing}) == "False CrashLoopBackOff");
  CHECK(shares() == "1:100 ");
  auto second = pod_of_revision(2, GENERATE("", "Unschedulable"));
  CHECK(settle({pod_of_revision(2), second}) == "True ");
}

TEST_CASE_METHOD(
  rollout_bench,
  "it goes back past all new revisions that fail, but no further",
  "[rollout]") {
  write_and_prove("/opt/a");
  write_and_prove("/opt/b");
  now_ms += probation_ms;
  write_and_prove("/opt/c");
  for (int i = 0; i < 12; ++i)
    write("/refused/" + std::to_string(i));
  write_and_prove("/opt/d");
  for (uint64_t number : {16, 3, 2})
    settle({pod_of_revision(number, "CrashLoopBackOff", trial_state::failed)});
  CHECK(number_at(stored, "status.eventd.readyRevision") == 2);
}

TEST_CASE("it goes back one step, also without an object for that",
          "[rollout]") {
  for (const auto* kind : {&knative_service_kind, &deployment_kind}) {
    rollout_bench bench;
    bench.kind = kind;
    for (uint64_t number : {1, 2, 3}) {
      auto pod = tests::document(tests::template_with(
        R"("command": ["/opt/)" + std::to_string(number) + "\"]"));
      pod["metadata"].get_object()["name"] = "shop-always";
      bench.write_template(pod);
      if (kind == &deployment_kind)
        bench.stored["spec"].get_object()["revisionHistoryLimit"] = 0;
      bench.settle({pod_of_revision(number)});
    }
    CHECK(bench.objects.size() == (kind == &deployment_kind ? 1 : 3));
    for (uint64_t number : {3, 2})
      bench.settle(
        {pod_of_revision(number, "CrashLoopBackOff", trial_state::failed)});
    CHECK(number_at(bench.stored, "status.eventd.readyRevision") == 2);
  }
}

} // namespace eventd::actors
