// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_managers.hpp"

#include <string>

#include "tests/actors/objects/store/stored_world.hpp"

namespace eventd::actors {

using tests::check_done;
using tests::check_refused;
using tests::stored_world;

namespace {

/// Returns the Subscription `prod/audit`, with more fields in its spec.
json::object manifest(const std::string& more = "") {
  auto made = tests::subscription(more);
  made["metadata"].get_object().erase("uid");
  return made;
}

object_request applied(const json::object& body,
                       std::string manager = "kubectl", bool force = false) {
  auto made = stored_world::patch(patch_kind::apply, body, std::move(manager));
  made.force = force;
  return made;
}

/// Returns a text such as "kubectl:Apply edit:Update".
std::string managers(const stored_world& x) {
  std::string made;
  auto* list = find_path(*x.document, "metadata.managedFields");
  if (list)
    for (const auto& one : list->get_array())
      made += (made.empty() ? "" : " ")
              + std::string{one.at("manager").as_string()} + ':'
              + std::string{one.at("operation").as_string()};
  return made;
}

constexpr auto retry_3 = R"(, "delivery": {"retry": 3})";
constexpr auto retry_5 = R"(, "delivery": {"retry": 5})";

} // namespace

TEST_CASE("an object has no managers until a request names one",
          "[edit][managers]") {
  stored_world x;
  check_done(x.ask(stored_world::with(object_verb::create, manifest())));
  CHECK(managers(x) == "");
  check_done(
    x.ask(stored_world::patch(patch_kind::manifest, manifest(retry_3))));
  // As in Kubernetes, changing one field does not start the tracking.
  check_done(x.ask(stored_world::patch(
    patch_kind::merge, R"({"metadata": {"labels": {"a": "x"}}})", "edit")));
  CHECK(managers(x) == "");
  // An apply without a manager is what `eventctl apply` sends.
  check_done(x.ask(applied(manifest(), "")));
  CHECK(managers(x) == "");
  CHECK(x.at("metadata.labels") == "");
}

TEST_CASE("server-side apply creates an object, and the same again does "
          "nothing",
          "[edit][managers]") {
  stored_world x;
  auto made = x.ask(applied(manifest(retry_3)));
  check_done(made);
  CHECK(made->created);
  CHECK(managers(x) == "kubectl:Apply");
  CHECK(x.at("metadata.managedFields").find("f:retry") != std::string::npos);
  check_done(x.ask(applied(manifest(retry_3))), edit_action::none);
  check_done(x.ask(applied(manifest())));
  CHECK(x.at("spec.delivery") == "");
  CHECK(x.at("spec.subscriber.uri") == "http://sink/");
  CHECK(x.at("metadata.generation") == "2");
}

TEST_CASE(
  "a field that another manager has set is a conflict, until it is forced",
  "[edit][managers]") {
  stored_world x;
  check_done(x.ask(applied(manifest(retry_3), "ann")));
  check_refused(x.ask(applied(manifest(retry_5), "bob")), ec::conflict,
                "spec.delivery.retry");
  CHECK(x.at("spec.delivery.retry") == "3");
  check_done(x.ask(applied(manifest(retry_5), "bob", true)));
  CHECK(x.at("spec.delivery.retry") == "5");
  check_refused(x.ask(applied(manifest(retry_3), "ann")), ec::conflict,
                "spec.delivery.retry");
  // ann leaves the field to bob.
  check_done(x.ask(applied(manifest(), "ann")), edit_action::none);
  CHECK(x.at("spec.delivery.retry") == "5");
}

TEST_CASE("each finalizer and owner has managers of its own",
          "[edit][managers]") {
  auto with = [](const char* finalizer, const char* owner) {
    auto made = manifest();
    auto& meta = made["metadata"].get_object();
    meta["finalizers"] = json::array{finalizer};
    meta["ownerReferences"] = json::array{json::object{{"apiVersion", "v1"},
                                                       {"kind", "ConfigMap"},
                                                       {"name", owner},
                                                       {"uid", owner}}};
    return made;
  };
  stored_world x;
  check_done(x.ask(applied(with("example.com/a", "a"), "ann")));
  check_done(x.ask(applied(with("example.com/b", "b"), "bob")));
  CHECK(x.at("metadata.finalizers") == R"(["example.com/a","example.com/b"])");
  check_done(x.ask(applied(manifest(), "ann")));
  CHECK(x.at("metadata.finalizers") == R"(["example.com/b"])");
  auto owners = find_path(*x.document, "metadata.ownerReferences")->get_array();
  REQUIRE(owners.size() == 1);
  CHECK(owners[0].at("name") == "b");
}

TEST_CASE("fields from before the first apply belong to before-first-apply",
          "[edit][managers]") {
  stored_world x;
  check_done(x.ask(stored_world::with(object_verb::create, manifest(retry_3))));
  auto refused = x.ask(applied(manifest(retry_5)));
  check_refused(refused, ec::conflict, "spec.delivery.retry");
  CHECK(refused.error().detail.find("\"before-first-apply\"")
        != std::string::npos);
  check_done(x.ask(applied(manifest(retry_3))));
  CHECK(managers(x) == "before-first-apply:Update kubectl:Apply");
}

TEST_CASE("a user changes from kubectl apply to kubectl apply --server-side",
          "[edit][managers]") {
  auto first = manifest(retry_3);
  first["metadata"].get_object()["annotations"]
    = json::object{{"kubectl.kubernetes.io/last-applied-configuration",
                    json::serialize(manifest(retry_3))}};
  stored_world x;
  check_done(x.ask(stored_world::with(object_verb::create, first,
                                      "kubectl-client-side-apply")));
  SECTION("the first change is no conflict") {
    check_refused(x.ask(applied(manifest(retry_5), "other")), ec::conflict,
                  "spec.delivery.retry");
    check_done(x.ask(applied(manifest(retry_5))));
    CHECK(x.at("spec.delivery.retry") == "5");
    // The annotation stays current, for users who return to client-side apply.
    auto& annotations = object_at(*x.document, "metadata.annotations");
    auto& kept
      = annotations.at("kubectl.kubernetes.io/last-applied-configuration");
    auto last = parse_document(kept.as_string());
    REQUIRE(last.has_value());
    CHECK(*last == manifest(retry_5));
  }
  SECTION("what somebody else has changed since is one") {
    check_done(x.ask(stored_world::patch(
      patch_kind::merge, R"({"spec": {"delivery": {"retry": 4}}})", "edit")));
    check_refused(x.ask(applied(manifest(retry_5))), ec::conflict,
                  "spec.delivery.retry");
  }
  SECTION("kubectl makes one manager of two by itself") {
    check_done(x.ask(applied(manifest(retry_3))));
    auto all = find_path(*x.document, "metadata.managedFields")->get_array();
    auto list = json::array{all.back()};
    REQUIRE(list[0].at("manager") == "kubectl");
    json::array patch{json::object{{"op", "replace"},
                                   {"path", "/metadata/managedFields"},
                                   {"value", list}},
                      json::object{{"op", "replace"},
                                   {"path", "/metadata/resourceVersion"},
                                   {"value", std::to_string(x.version)}}};
    check_done(x.ask(stored_world::patch(patch_kind::json,
                                         json::serialize(patch), "kubectl")));
    CHECK(managers(x) == "kubectl:Apply");
  }
}

TEST_CASE("a client can turn off the tracking of managers, but not by accident",
          "[edit][managers]") {
  stored_world x;
  check_done(x.ask(applied(manifest())));
  auto before = managers(x);
  for (auto list : {R"("x")", "null", R"([{"manager": "x"}])"}) {
    check_done(x.ask(stored_world::patch(patch_kind::merge,
                                         R"({"metadata": {"managedFields": )"
                                           + std::string{list} + "}}")),
               edit_action::none);
    CHECK(managers(x) == before);
  }
  check_done(x.ask(stored_world::patch(
    patch_kind::merge, R"({"metadata": {"managedFields": [{}]}})")));
  CHECK(managers(x) == "");
}

TEST_CASE("a client without a name becomes the manager called unknown",
          "[edit][managers]") {
  stored_world x;
  check_done(x.ask(applied(manifest(retry_3))));
  check_done(
    x.ask(stored_world::patch(patch_kind::manifest, manifest(retry_5))));
  CHECK(managers(x) == "unknown:Update kubectl:Apply");
  auto refused = x.ask(applied(manifest(retry_3)));
  check_refused(refused, ec::conflict, "spec.delivery.retry");
  CHECK(refused.error().detail.find("\"unknown\"") != std::string::npos);
}

TEST_CASE("null in an applied manifest is a field that is not applied",
          "[edit][managers]") {
  stored_world x;
  check_done(x.ask(applied(manifest(retry_3), "ann")));
  auto given = manifest(R"(, "delivery": {"retry": null}, "reply": null)");
  given["metadata"].get_object()["creationTimestamp"] = nullptr;
  check_done(x.ask(applied(given, "bob")));
  CHECK(x.at("spec.delivery.retry") == "3");
  CHECK(x.at("spec.reply") == "");
}

} // namespace eventd::actors
