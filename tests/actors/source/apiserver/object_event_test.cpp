// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/apiserver/object_event.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

namespace eventd::actors {

namespace {

/// A pod as Kubernetes lists it, without apiVersion and kind.
const auto web_pod = *parse_document(R"({
  "metadata": {"name": "web-1", "namespace": "shop", "uid": "6c5d",
               "resourceVersion": "41", "ownerReferences": [
    {"apiVersion": "v1", "kind": "Node", "name": "n"},
    {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web",
     "controller": true}]},
  "spec": {"nodeName": "n"}})");

event_pattern pattern_of(event_form form) {
  event_pattern made;
  made.form = form;
  made.source = "https://10.96.0.1:443";
  made.api_version = "v1";
  made.kind = "Pod";
  return made;
}

using attribute_rows = std::vector<std::pair<std::string, std::string>>;

} // namespace

TEST_CASE("an event about an object is the one that Knative makes",
          "[source][apiserver][event]") {
  auto x = event_of(pattern_of(event_form::reference), change_type::update,
                    web_pod, 1'700'000'000'000);
  REQUIRE(x);
  CHECK(x->type == "dev.knative.apiserver.ref.update");
  CHECK(x->source == "https://10.96.0.1:443");
  CHECK(x->attributes
        == attribute_rows{{"subject", "/apis/v1/namespaces/shop/pods/web-1"},
                          {"time", "2023-11-14T22:13:20.000Z"},
                          {"datacontenttype", "application/json"},
                          {"apiversion", "v1"},
                          {"kind", "Pod"},
                          {"name", "web-1"},
                          {"namespace", "shop"}});
  CHECK(x->data
        == R"({"kind":"Pod","namespace":"shop","name":"web-1",)"
           R"("apiVersion":"v1"})");
  x = event_of(pattern_of(event_form::resource), change_type::add, web_pod, 0);
  CHECK(x->type == "dev.knative.apiserver.resource.add");
  CHECK(x->data.starts_with(R"({"apiVersion":"v1","kind":"Pod","metadata":{)"));
  CHECK(x->data.ends_with(R"("spec":{"nodeName":"n"}})"));
}

TEST_CASE("with `controller`, an event refers to what controls the object",
          "[source][apiserver][event]") {
  auto pattern = pattern_of(event_form::reference);
  pattern.to_controller = true;
  auto x = event_of(pattern, change_type::add, web_pod, 0);
  CHECK(x->data
        == R"({"kind":"ReplicaSet","namespace":"shop","name":"web",)"
           R"("apiVersion":"apps/v1"})");
}

TEST_CASE("each change has an id of its own, and always the same",
          "[source][apiserver][event]") {
  auto id = [](event_form form, change_type change, bool is_selective = false) {
    auto pattern = pattern_of(form);
    pattern.is_selective = is_selective;
    return event_of(pattern, change, web_pod, 0)->id;
  };
  CHECK(id(event_form::resource, change_type::add) == "6c5d.41");
  CHECK(id(event_form::resource, change_type::update) == "6c5d.41");
  CHECK(id(event_form::resource, change_type::remove) == "6c5d.deleted");
  // An object can leave a selection more than once.
  CHECK(id(event_form::resource, change_type::remove, true)
        == "6c5d.deleted.41");
  CHECK(id(event_form::reference, change_type::add) == "6c5d.41.ref");
}

TEST_CASE("an Event of Kubernetes is sent in the form of 2019",
          "[source][apiserver][event]") {
  auto object = *parse_document(R"({"metadata": {"uid": "dbb7",
    "creationTimestamp": "2019-03-14T21:48:09Z"}, "count": 2,
    "involvedObject": {"apiVersion": "v1", "kind": "Pod", "name": "busybox",
                       "namespace": "default"}})");
  auto pattern = pattern_of(event_form::kubernetes_event);
  pattern.kind = "Event";
  for (auto change : {change_type::add, change_type::update}) {
    auto x = event_of(pattern, change, object, 5);
    REQUIRE(x);
    CHECK(x->id == "dbb7");
    CHECK(x->type == "dev.knative.k8s.event");
    CHECK(x->source == "/apis/v1/namespaces/default/pods/busybox");
    CHECK(x->attributes
          == attribute_rows{{"time", "2019-03-14T21:48:09Z"},
                            {"datacontenttype", "application/json"}});
  }
  CHECK_FALSE(event_of(pattern, change_type::remove, object, 5));
  object["involvedObject"].as_object()["apiVersion"] = "serving.knative.dev";
  CHECK(event_of(pattern, change_type::add, object, 5)->source
        == "/apis/serving.knative.dev/versionUnknown/namespaces/default/pods/"
           "busybox");
}

TEST_CASE("only the controller of an object is its owner",
          "[source][apiserver][event]") {
  CHECK(wanted_owner{}.owns(web_pod));
  CHECK(wanted_owner{"apps/v1", "ReplicaSet"}.owns(web_pod));
  CHECK(wanted_owner{"", "ReplicaSet"}.owns(web_pod));
  CHECK_FALSE(wanted_owner{"apps/v1", "DaemonSet"}.owns(web_pod));
  CHECK_FALSE(wanted_owner{"v1", "Node"}.owns(web_pod));
  CHECK_FALSE(wanted_owner{"apps/v1", ""}.owns({}));
}

TEST_CASE("the path of an object has the plural that Knative guesses",
          "[source][apiserver][event]") {
  for (const auto& [kind, plural] :
       std::vector<std::pair<std::string, std::string>>{
         {"Pod", "pods"},
         {"Ingress", "ingresses"},
         {"NetworkPolicy", "networkpolicies"},
         {"Endpoints", "endpoints"}})
    CHECK(path_of_object("apps/v1", kind, "a", "b")
          == "/apis/apps/v1/namespaces/a/" + plural + "/b");
}

} // namespace eventd::actors
