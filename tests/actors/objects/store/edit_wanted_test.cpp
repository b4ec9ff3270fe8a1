// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/objects/store/edit_wanted.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "tests/actors/objects/store/stored_world.hpp"

namespace eventd::actors {

using tests::check_done;
using tests::check_refused;
using tests::stored_world;

namespace {

constexpr auto json_patch = patch_kind::json;
constexpr auto merge_patch = patch_kind::merge;

/// Returns a store that holds the Subscription `prod/audit`.
stored_world subscribed() {
  stored_world made;
  check_done(
    made.ask(stored_world::with(object_verb::create, tests::subscription())));
  made.document->insert_or_assign("status", json::object{{"kept", true}});
  return made;
}

} // namespace

TEST_CASE("a patch changes what it names and leaves the rest alone",
          "[edit][patch]") {
  struct row {
    patch_kind how;
    const char* patch;
    const char* path;
    const char* value;
  };
  for (const auto& [how, patch, path, value] : std::vector<row>{
         {merge_patch, R"({"spec": {"subscriber": {"uri": "http://new/"}}})",
          "spec.subscriber.uri", "http://new/"},
         {merge_patch, R"({"metadata": {"labels": {"a": "x", "b": null}}})",
          "metadata.labels", R"({"a":"x"})"},
         {merge_patch, R"({"metadata": {"resourceVersion": "7",
                           "annotations": {"example.com/a": "x"}}})",
          "metadata.annotations", R"({"example.com/a":"x"})"},
         {json_patch,
          R"([{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
              {"op": "add", "path": "/metadata/labels", "value": {"a": "x"}}])",
          "metadata.labels.a", "x"},
         {json_patch, R"([{"op": "add", "path": "/spec/delivery",
                           "value": {"retry": 3}}])",
          "spec.delivery.retry", "3"},
         // Only the server writes these.
         {merge_patch, R"({"status": {"kept": false}, "spec": {"delivery": {}},
                           "metadata": {"generation": 70, "selfLink": "x",
                                        "creationTimestamp": null}})",
          "status.kept", "true"},
       }) {
    INFO(patch);
    auto x = subscribed();
    check_done(x.ask(stored_world::patch(how, patch)));
    CHECK(x.at(path) == value);
    CHECK(x.at("metadata.uid") == "u-1");
    CHECK(x.at("spec.channel.name") == "orders");
  }
}

TEST_CASE("a patch that cannot be carried out changes nothing",
          "[edit][patch]") {
  struct row {
    patch_kind how;
    const char* patch;
    ec code;
    const char* field;
  };
  constexpr auto invalid = ec::invalid_resource;
  for (const auto& [how, patch, code, field] : std::vector<row>{
         {merge_patch, R"({"metadata": {"resourceVersion": "6"}})",
          ec::conflict, "metadata.resourceVersion"},
         {merge_patch, R"({"metadata": {"uid": "other"}})", ec::conflict,
          "metadata.uid"},
         {merge_patch, R"({"metadata": {"name": "other"}})", invalid,
          "metadata.name"},
         {merge_patch, R"({"metadata": {"namespace": "dev"}})", invalid,
          "metadata.namespace"},
         {merge_patch, R"({"metadata": 5})", invalid, "metadata"},
         {merge_patch, R"({"kind": "Channel"})", invalid, "kind"},
         {merge_patch, R"({"spec": {"nane": 1}})", invalid, "spec.nane"},
         {merge_patch, R"({"spec": null})", invalid, "spec.channel"},
         {merge_patch, R"({"spec": {"channel": {"name": "other"}}})",
          ec::immutable_field, "spec.channel"},
         {merge_patch, "[]", ec::invalid_request, ""},
         {merge_patch, "{", ec::invalid_request, ""},
         {json_patch, "{}", ec::invalid_request, ""},
         {json_patch, R"([{"op": "add", "path": "", "value": 5}])", invalid,
          ""},
         {json_patch, R"([{"op": "test", "path": "/spec", "value": 5}])",
          invalid, "/spec"},
         {patch_kind::strategic, "{}", ec::unsupported_media, ""},
       }) {
    INFO(patch);
    auto x = subscribed();
    auto before = x.document;
    check_refused(x.ask(stored_world::patch(how, patch)), code, field);
    CHECK(x.document == before);
  }
  stored_world none;
  check_refused(none.ask(stored_world::patch(merge_patch, "{}")), ec::not_found,
                "");
}

TEST_CASE("apiVersion and kind may be missing, because the URL says them",
          "[edit]") {
  auto given = tests::subscription();
  given.erase("apiVersion");
  given["kind"] = nullptr;
  stored_world x;
  check_done(x.ask(stored_world::with(object_verb::create, given)));
  CHECK(x.at("apiVersion") == "messaging.knative.dev/v1");
  CHECK(x.at("kind") == "Subscription");
  given["kind"] = "Channel";
  check_refused(x.ask(stored_world::with(object_verb::replace, given)),
                ec::invalid_resource, "kind");
}

TEST_CASE("a name that YAML reads as a number needs quotes", "[edit]") {
  auto given = tests::subscription();
  given["metadata"].get_object()["name"] = 2026;
  stored_world x;
  auto refused = x.ask(stored_world::with(object_verb::create, given));
  check_refused(refused, ec::invalid_resource, "metadata.name");
  CHECK(refused.error().detail.find("quote it") != std::string::npos);
}

TEST_CASE("unknown fields are refused, or dropped with or without a warning",
          "[edit]") {
  auto given = tests::subscription(R"(, "nane": 1)");
  given["metadata"].get_object()["clusterName"] = "x";
  auto ask = [&](field_validation how) {
    auto request = stored_world::with(object_verb::create, given);
    request.validation = how;
    return stored_world{}.ask(request);
  };
  CHECK(ask(field_validation::strict).error() == ec::invalid_resource);
  auto warned = ask(field_validation::warn);
  check_done(warned);
  CHECK(warned->warnings.size() == 2);
  CHECK(std::find(warned->warnings.begin(), warned->warnings.end(),
                  "unknown field \"spec.nane\"")
        != warned->warnings.end());
  CHECK_FALSE(find_path(warned->document, "spec.nane"));
  auto silent = ask(field_validation::ignore);
  check_done(silent);
  CHECK(silent->warnings.empty());
  CHECK(silent->document == warned->document);
  // Each warning becomes a header, so their number is limited.
  for (int i = 0; i < 100; ++i)
    given["x" + std::to_string(i)] = i;
  warned = ask(field_validation::warn);
  check_done(warned);
  CHECK(warned->warnings.size() == 21);
  CHECK(warned->warnings.back() == "82 more unknown fields");
}

TEST_CASE("an export of another server can be applied again and again",
          "[edit]") {
  auto given = tests::subscription();
  for (auto& [key, x] : tests::document(R"({
         "uid": "old", "resourceVersion": "812", "generation": 9,
         "creationTimestamp": "2020-01-01T00:00:00Z",
         "managedFields": [{"manager": "x", "operation": "Update",
                            "fieldsV1": {"f:spec": {}}}]})"))
    given["metadata"].get_object()[key] = x;
  constexpr auto kubectl = "kubectl-client-side-apply";
  stored_world x;
  check_done(x.ask(stored_world::with(object_verb::create, given, kubectl)));
  auto managers = x.at("metadata.managedFields");
  check_done(x.ask(stored_world::patch(merge_patch, given, kubectl)),
             edit_action::none);
  CHECK(x.at("metadata.uid") == "u-1");
  CHECK(x.at("metadata.managedFields") == managers);
  // For other clients, the version is a precondition.
  check_refused(x.ask(stored_world::patch(merge_patch, given, "kubectl-edit")),
                ec::conflict, "metadata.resourceVersion");
}

TEST_CASE("an object that no node could read again is refused",
          "[edit][patch]") {
  stored_world x;
  check_done(x.ask(
    stored_world::with(object_verb::create, tests::subscription(), "me")));
  auto status = [](size_t depth) {
    std::string deep = "1";
    for (size_t i = 0; i < depth; ++i)
      deep = R"({"a":)" + deep + '}';
    auto made
      = stored_world::patch(merge_patch, R"({"status": )" + deep + '}', "me");
    made.subresource = "status";
    return made;
  };
  check_done(x.ask(status(50)));
  CHECK(parse_document(json::serialize(*x.document)).has_value());
  // Its entry in managedFields would be nested deeper than the field itself.
  check_refused(x.ask(status(62)), ec::invalid_resource, "");

  // Each patch is small enough, but the object that they build is not.
  for (auto name : {"a", "b", "c"}) {
    auto more = status(0);
    json::object large{{name, std::string(size_t{900} << 10, 'x')}};
    more.body = json::serialize(json::object{{"status", std::move(large)}});
    auto done = x.ask(more);
    CHECK(done.has_value() == (name != std::string_view{"c"}));
    if (!done)
      CHECK(done.error() == ec::payload_too_large);
  }
}

} // namespace eventd::actors
