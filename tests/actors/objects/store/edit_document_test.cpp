// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_document.hpp"

#include <string>
#include <vector>

#include "tests/actors/objects/store/stored_world.hpp"

namespace eventd::actors {

using tests::check_done;
using tests::check_refused;
using tests::stored_world;

namespace {

/// Returns a Subscription with these finalizers.
json::object guarded(json::array finalizers) {
  auto made = tests::subscription();
  made["metadata"].get_object()["finalizers"] = std::move(finalizers);
  return made;
}

object_request finalizers(const char* list) {
  return stored_world::patch(patch_kind::merge,
                             R"({"metadata": {"finalizers": )"
                               + std::string{list} + "}}");
}

} // namespace

TEST_CASE("an object with finalizers is removed with the last of them",
          "[edit][finalizers]") {
  stored_world x;
  auto given = guarded({"example.com/a", "example.com/b"});
  check_done(x.ask(stored_world::with(object_verb::create, given)));
  check_done(x.ask(stored_world::with(object_verb::remove)));
  CHECK(is_deleting(*x.document));
  CHECK(x.at("metadata.deletionTimestamp") == "1970-01-01T00:00:02Z");
  // A second removal waits, too.
  check_done(x.ask(stored_world::with(object_verb::remove)), edit_action::none);
  check_done(x.ask(finalizers(R"(["example.com/b"])")));
  check_refused(x.ask(finalizers(R"(["example.com/b", "example.com/c"])")),
                ec::invalid_resource, "metadata.finalizers");
  check_refused(x.ask(stored_world::patch(patch_kind::manifest, given)),
                ec::conflict, "");
  auto last = x.ask(finalizers("null"));
  check_done(last, edit_action::remove);
  CHECK(is_deleting(last->document));
  CHECK_FALSE(x.document.has_value());
}

TEST_CASE("an object that is being removed cannot be changed", "[edit]") {
  stored_world x;
  check_done(
    x.ask(stored_world::with(object_verb::create, tests::subscription())));
  x.document = x.ask(stored_world::with(object_verb::remove))->document;
  check_refused(x.ask(finalizers(R"(["example.com/a"])")), ec::conflict, "");
  check_done(x.ask(stored_world::with(object_verb::remove)),
             edit_action::remove);
}

TEST_CASE("finalizers of Knative are dropped, because nobody takes them away",
          "[edit][finalizers]") {
  stored_world x;
  auto given = guarded({"subscriptions.messaging.knative.dev", "knative.dev/x",
                        "example.com/a", "notknative.dev/b"});
  check_done(x.ask(stored_world::with(object_verb::create, given)));
  CHECK(x.at("metadata.finalizers")
        == R"(["example.com/a","notknative.dev/b"])");
  check_done(x.ask(stored_world::patch(patch_kind::manifest, given)),
             edit_action::none);
  // A patch can set them, as `kubectl apply` does; a removal drops them.
  check_done(x.ask(finalizers(R"(["subscriptions.messaging.knative.dev"])")));
  check_done(x.ask(stored_world::with(object_verb::remove)),
             edit_action::remove);
}

TEST_CASE("a manifest leaves finalizers and owners alone that it does not name",
          "[edit][finalizers]") {
  auto given = guarded({"example.com/a"});
  auto& owners = given["metadata"].get_object()["ownerReferences"];
  owners = tests::document(R"({"x": [
    {"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "uid": "u",
     "controller": true},
    {"kind": "Broker", "name": "b", "uid": "x"}]})")
             .at("x");
  stored_world x;
  check_done(x.ask(stored_world::with(object_verb::create, given)));
  // An incomplete owner reference is dropped.
  CHECK(find_path(*x.document, "metadata.ownerReferences")->get_array().size()
        == 1);
  CHECK_FALSE(is_old_protocol_safe(*x.document));
  auto bare = tests::subscription();
  check_done(x.ask(stored_world::patch(patch_kind::manifest, bare)),
             edit_action::none);
  auto cleared = guarded({});
  check_done(x.ask(stored_world::patch(patch_kind::manifest, cleared)));
  CHECK(x.at("metadata.finalizers") == "");
  CHECK(x.at("metadata.ownerReferences") != "");
  // A replacement removes whatever it does not name.
  check_done(x.ask(stored_world::with(object_verb::replace, bare)));
  CHECK(x.at("metadata.ownerReferences") == "");
  CHECK(is_old_protocol_safe(*x.document));
}

TEST_CASE("what an older node cannot read in a spec has a name", "[edit]") {
  auto form_in = [](const std::string& kind, const std::string& spec) {
    return newer_form_in(
      tests::document(R"({"metadata": {"namespace": "a"}, "kind": ")" + kind
                      + R"(", "spec": )" + spec + '}'));
  };
  for (const auto* spec :
       {R"({"subscriber": {"ref": {"namespace": "b"}}})",
        R"({"subscriber": {"dnsName": "b"}})",
        R"({"filter": {"sourceAndType": {}}})",
        R"({"filters": [{"not": {"sql": "a", "any": []}}]})"})
    CHECK_FALSE(form_in("Trigger", spec).empty());
  for (const auto* spec : {R"({"subscriber": {"ref": {"namespace": "a"}}})",
                           R"({"filter": {}, "filters": []})",
                           R"({"filters": [{"not": {"sql": "a"}}]})"})
    CHECK(form_in("Trigger", spec).empty());
  CHECK_FALSE(form_in("Subscription", R"({"reply": {}})").empty());
}

TEST_CASE("a removal can be bound to one object and one version", "[edit]") {
  stored_world x;
  check_done(
    x.ask(stored_world::with(object_verb::create, tests::subscription())));
  auto request = stored_world::with(object_verb::remove);
  request.uid = "other";
  check_refused(x.ask(request), ec::conflict, "metadata.uid");
  request.uid = "u-1";
  request.version_wanted = "1";
  check_refused(x.ask(request), ec::conflict, "metadata.resourceVersion");
  request.version_wanted = std::to_string(x.version);
  check_done(x.ask(request), edit_action::remove);
}

TEST_CASE("only a request for the status changes it, and nothing else",
          "[edit][status]") {
  stored_world x;
  auto given = tests::subscription();
  given["status"] = json::object{{"a", 1}};
  check_done(x.ask(stored_world::with(object_verb::create, given, "me")));
  CHECK(x.at("status") == "");
  (*x.document)["status"] = json::object{{"eventd", json::object{{"id", 5}}}};

  given["status"] = json::object{{"a", 2}, {"eventd", 6}};
  given["spec"].get_object()["subscriber"] = json::object{{"uri", "http://x/"}};
  auto request = stored_world::with(object_verb::replace, given);
  request.subresource = "status";
  check_done(x.ask(request));
  CHECK(x.at("status") == R"({"a":2,"eventd":{"id":5}})");
  CHECK(x.at("spec.subscriber.uri") == "http://sink/");
  CHECK(x.at("metadata.generation") == "1");

  auto patch
    = stored_world::patch(patch_kind::merge, R"({"status": {"a": null}})");
  check_done(x.ask(patch), edit_action::none);
  patch.subresource = "status";
  check_done(x.ask(patch));
  CHECK(x.at("status") == R"({"eventd":{"id":5}})");
  // The managed fields are not a part of the status.
  patch.body = R"({"metadata": {"managedFields": [{}]}})";
  check_done(x.ask(patch), edit_action::none);
  CHECK(x.at("metadata.managedFields") != "");
  patch.body = R"({"status": 5})";
  check_refused(x.ask(patch), ec::invalid_resource, "status");
  patch.subresource = "scale";
  check_refused(x.ask(patch), ec::not_found, "");
  patch.subresource = "status";
  patch.patch = patch_kind::apply;
  patch.body = json::serialize(given);
  check_refused(stored_world{}.ask(patch), ec::not_found, "");
}

TEST_CASE("an object of the whole cluster has no namespace", "[edit]") {
  const auto* kind
    = kind_of_manifest("rbac.authorization.k8s.io/v1", "ClusterRole");
  REQUIRE(kind);
  stored_world x{*kind};
  auto request = stored_world::with(object_verb::create, tests::document(R"({
      "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
      "metadata": {"name": "audit", "namespace": "dev"},
      "rules": [{"apiGroups": [""], "resources": ["secrets"],
                 "verbs": ["get"]}]})"));
  check_done(x.ask(request));
  CHECK(x.at("metadata.name") == "audit");
  CHECK(x.at("metadata.namespace") == "");
  CHECK(x.at("spec") == "");
  CHECK(prepare(*kind, request, "")->namespace_name == "");
  check_done(
    x.ask(stored_world::patch(patch_kind::strategic, R"({"rules": null})")));
  CHECK(x.at("rules") == "");
  CHECK(x.at("metadata.generation") == "2");
}

TEST_CASE("a Secret takes texts by every kind of change", "[edit]") {
  const auto* kind = kind_of_manifest("v1", "Secret");
  REQUIRE(kind);
  constexpr auto given = R"({"apiVersion": "v1", "kind": "Secret",
    "metadata": {"name": "audit"}, "stringData": {"a": "x"}})";
  for (auto how : {patch_kind::manifest, patch_kind::apply, patch_kind::merge,
                   patch_kind::strategic}) {
    stored_world x{*kind};
    auto first = tests::document(given);
    first.erase("stringData");
    first["type"] = "example.com/mine";
    check_done(x.ask(stored_world::with(object_verb::create, first, "ann")));
    auto body = tests::document(given);
    if (how == patch_kind::manifest)
      body["type"] = "example.com/mine";
    check_done(x.ask(stored_world::patch(how, body, "bob")));
    CHECK(x.at("data") == R"({"a":"eA=="})");
    CHECK(x.at("stringData") == "");
    // Leaving a field out does not reset it to its default.
    CHECK(x.at("type") == "example.com/mine");
    check_done(x.ask(stored_world::patch(how, body, "bob")), edit_action::none);
  }
}

TEST_CASE("ports of a Service are changed one by one", "[edit]") {
  const auto* kind = kind_of_manifest("v1", "Service");
  REQUIRE(kind);
  auto service = [](const char* ports) {
    return tests::document(R"({"apiVersion": "v1", "kind": "Service",
      "metadata": {"name": "audit"}, "spec": {"ports": )"
                           + std::string{ports} + "}}");
  };
  stored_world x{*kind};
  auto apply = [&](const char* who, const char* ports) {
    return x.ask(stored_world::patch(patch_kind::apply, service(ports), who));
  };
  check_done(apply("ann", R"([{"port": 80, "name": "web"}])"));
  check_done(apply("bob", R"([{"port": 443, "name": "tls"}])"));
  check_refused(apply("bob", R"([{"port": 80, "name": "x"}])"), ec::conflict,
                "spec.ports[port=80].name");
  check_done(x.ask(stored_world::patch(
    patch_kind::strategic,
    R"({"spec": {"ports": [{"$patch": "delete", "port": 80}]}})")));
  CHECK(x.at("spec.ports") == R"([{"port":443,"name":"tls"}])");
}

} // namespace eventd::actors
