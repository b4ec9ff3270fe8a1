// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/kinds.hpp"

#include "actors/source/plan.hpp"
#include "tests/actors/kind/admission.hpp"

namespace eventd::actors {

using tests::object_of;

TEST_CASE("a ContainerSource needs a program and a sink",
          "[kind][source][container]") {
  tests::check_accepted(
    container_source_kind,
    {R"("spec": {"sink": {"uri": "http://a"}, "template": {"spec":
        {"containers": [{"command": ["/a"], "name": "a"}],
         "dnsPolicy": "Default"}}})",
     R"("spec": {"sink": {"uri": "http://a"}, "template": {"spec":
        {"containers": [{"image": "a"}]}}})"});
  tests::check_refused(
    container_source_kind,
    {{R"("spec": {"sink": {"uri": "http://a"}})", "spec.template"},
     {R"("spec": {"template": {"spec": {"containers": [{"image": "a"}]}}})",
      "spec.sink"},
     {R"("spec": {"sink": {"uri": "http://a"}, "template": {"spec":
        {"containers": [{"comand": ["/a"]}]}}})",
      "spec.template.spec.containers[0].comand"},
     {R"("spec": {"sink": {"uri": "http://a"}, "template": {"spec":
        {"containers": [{"name": "a"}]}}})",
      "spec.template.spec.containers[0].command"}});
  tests::check_accepted(
    old_container_source_kind,
    {R"("spec": {"image": "a", "args": ["--period=1"], "sink":
        {"apiVersion": "eventing.knative.dev/v1alpha1", "kind": "Channel",
         "name": "orders"}})"});
}

TEST_CASE("a SinkBinding says what to set by hand",
          "[kind][source][container]") {
  constexpr const char* good = R"("spec": {"sink": {"uri": "http://a"},
    "subject": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "b"}})";
  tests::check_accepted(sink_binding_kind, {good});
  tests::check_refused(
    sink_binding_kind,
    {{R"("spec": {"sink": {"uri": "http://a"}, "subject":
        {"apiVersion": "apps/v1", "kind": "Deployment"}})",
      "spec.subject"},
     {R"("spec": {"sink": {"uri": "http://a"}, "subject": {"apiVersion":
        "apps/v1", "kind": "Deployment", "name": "b", "namespace": "c"}})",
      "spec.subject.namespace"}});

  source_context in;
  in.sink_url = "http://a";
  auto made
    = sink_binding_kind.read_source(object_of(sink_binding_kind, good), in);
  REQUIRE(!made);
  CHECK(made.error().reason == "SubjectNotRun");
  CHECK(made.error().detail
        == "eventd does not run Deployment b: create it here, or start it "
           "yourself with K_SINK=http://a");
  made = sink_binding_kind.read_source(
    object_of(sink_binding_kind,
              R"("spec": {"subject": {"apiVersion": "sources.knative.dev/v1",
                 "kind": "ContainerSource", "name": "b"}})"),
    in);
  REQUIRE(!made);
  CHECK(made.error().reason == "SubjectHasSink");
  in.runs_subject = [](const json::object&) { return true; };
  made = sink_binding_kind.read_source(object_of(sink_binding_kind, good), in);
  REQUIRE(made.has_value());
  CHECK((*made)->begin({}, 0).empty());
}

} // namespace eventd::actors
