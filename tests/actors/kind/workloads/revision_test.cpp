// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/revision.hpp"

#include "tests/actors/kind/workloads/revisions.hpp"

namespace eventd::actors {

using tests::written_workload;

namespace {

/// Returns the program that would start, or the reason why none does.
std::string start_of_service(const json::object& x,
                             const service_map& services = {}) {
  auto spec = startable(knative_service_kind, x, tests::allows_opt, services);
  return spec ? spec->program.command.at(0) : spec.error().reason;
}

} // namespace

TEST_CASE("a template starts only if its last author may run programs",
          "[kind][revision]") {
  const auto& kind = knative_service_kind;
  using by = template_author;
  auto first = written_workload(kind, "/opt/a");
  CHECK(start_of_service(first) == "/opt/a");
  CHECK(start_of_service(first, {{"prod/shop", "http://a"}})
        == "RunsElsewhere");
  CHECK(start_of_service(written_workload(kind, "/bin/a")) != "/bin/a");

  auto same = written_workload(kind, "/opt/a", &first, by::lacks_right);
  CHECK(revision_of(same) == 1);
  CHECK(start_of_service(same) == "/opt/a");

  auto other = written_workload(kind, "/opt/b", &first, by::lacks_right);
  CHECK(revision_of(other) == 2);
  CHECK(start_of_service(other) == "AuthorNotAllowed");
  CHECK(start_of_service(written_workload(kind, "/opt/b", &other))
        == "AuthorNotAllowed");
  CHECK(start_of_service(written_workload(kind, "/opt/c", &other)) == "/opt/c");
  CHECK(
    start_of_service(written_workload(kind, "/opt/b", &first, by::node_too_old))
    == "NodeTooOld");

  first.erase("status"); // As an earlier release has stored it.
  CHECK(start_of_service(written_workload(kind, "/opt/a", &first))
        == "AuthorUnknown");
  CHECK(start_of_service(written_workload(kind, "/opt/b", &first)) == "/opt/b");
}

TEST_CASE("the last ready template outlives any that have not been ready",
          "[kind][revision]") {
  const auto& kind = knative_service_kind;
  auto first = written_workload(kind, "/opt/a");
  CHECK(!with_ready_template(written_workload(kind, "/opt/b", &first)));
  first["status"].get_object()["eventd"].get_object()["readyRevision"] = 1;
  CHECK(!with_ready_template(first));
  auto second = written_workload(kind, "/opt/b", &first);
  auto third
    = written_workload(kind, "/opt/c", &second, template_author::lacks_right);
  auto ready = with_ready_template(third).value_or(json::object{});
  CHECK(revision_of(ready) == 1);
  CHECK(start_of_service(ready) == "/opt/a");
}

TEST_CASE("replicas and traffic are not a part of the template",
          "[kind][revision]") {
  for (auto [kind, member] : {std::pair{&deployment_kind, "replicas"},
                              std::pair{&knative_service_kind, "traffic"}}) {
    auto old = written_workload(*kind, "/opt/a");
    auto next = old;
    next["spec"].get_object()[member] = 2;
    note_template(next, &old, template_author::lacks_right);
    CHECK(template_notes(next) == template_notes(old));
  }
}

} // namespace eventd::actors
