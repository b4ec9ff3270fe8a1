// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/object_options.hpp"

#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "runtime/node/route_list.hpp"

using namespace eventd;
using namespace eventd::runtime;

/// Named, because the files of a folder may be compiled as one.
namespace options_test {

using actors::object_verb;
using actors::patch_kind;

const std::string channels
  = "/apis/messaging.knative.dev/v1/namespaces/prod/channels";
const std::string orders = channels + "/orders";

result<read_options> read(const std::string& query,
                          std::string_view accept = "") {
  auto target = channels + "?" + query;
  auto found = all_routes().route("GET", target, "x");
  return read_options_of(found.request, accept);
}

result<actors::object_request> asked(std::string_view method,
                                     std::string_view target,
                                     std::string_view type = "",
                                     std::string_view body = "") {
  auto found = all_routes().route(method, target, "x");
  REQUIRE(found.request.kind != nullptr);
  return change_of(found.request, type, body);
}

failure refused(std::string_view method, std::string_view target,
                std::string_view type = "", std::string_view body = "") {
  auto made = asked(method, target, type, body);
  REQUIRE(made.has_error());
  return made.error();
}

TEST_CASE("a read understands what real clients ask for", "[api][options]") {
  auto list = read("limit=500&labelSelector=app+in+%28a%2Cb%29&"
                   "fieldSelector=metadata.name%3Dorders&resourceVersion=0&"
                   "timeout=32s&pretty=true");
  REQUIRE(list.has_value());
  CHECK(list->limit == 500);
  CHECK(list->select.name() == "orders");
  CHECK_FALSE(list->fresh);
  auto watch = read("watch=True&allowWatchBookmarks=true&resourceVersion=7&"
                    "timeoutSeconds=300");
  REQUIRE(watch.has_value());
  CHECK(watch->watch);
  CHECK(watch->bookmarks);
  CHECK(watch->version == uint64_t{7});
  CHECK(watch->timeout_s == 300);
  auto page = read("continue=100%3Aprod%2Forders");
  REQUIRE(page.has_value());
  CHECK(page->page_version == uint64_t{100});
  CHECK(page->after == "prod/orders");
}

TEST_CASE("kubectl gets a Table, and everybody else the objects",
          "[api][options]") {
  const std::string table = "application/json;as=Table;v=v1;g=meta.k8s.io";
  CHECK(read("", table + ",application/json")->is_table);
  for (const char* accept :
       {"", "*/*", "application/json",
        "application/json;as=Table;v=v1beta1;g=meta.k8s.io"}) {
    INFO(accept);
    CHECK_FALSE(read("", accept)->is_table);
  }
}

TEST_CASE("a parameter of another request has no effect, and an unknown one is "
          "refused by name",
          "[api][options]") {
  CHECK(read("fieldManager=me&fieldValidation=Strict&dryRun=All").has_value());
  CHECK(asked("DELETE", orders + "?limit=5&watch=1").has_value());
  for (const auto& [query, field] :
       std::vector<std::pair<const char*, const char*>>{
         {"labelSelctor=a", "labelSelctor"},
         {"filter=x", "filter"},
         {"limit=many", "limit"},
         {"continue=x", "continue"},
         {"resourceVersion=new", "resourceVersion"}}) {
    INFO(query);
    auto x = read(query);
    REQUIRE(x.has_error());
    CHECK(x.error() == ec::invalid_request);
    CHECK(x.error().field == field);
  }
  CHECK(read("labelSelector=%zz").has_error());
  for (const char* query :
       {"dryRun=Some", "dryRun", "fieldValidation=Loose", "labelSelctor=a"}) {
    INFO(query);
    CHECK(refused("DELETE", orders + "?" + query) == ec::invalid_request);
  }
}

TEST_CASE("method, path and content type say what changes", "[api][options]") {
  struct row {
    const char* method;
    std::string target;
    const char* type;
    object_verb verb;
    patch_kind patch = patch_kind::manifest;
  };
  const auto managed = orders + "?fieldManager=me";
  for (const auto& x : std::vector<row>{
         {"POST", channels, "application/json", object_verb::create},
         {"PUT", orders, "application/yaml", object_verb::replace},
         {"PATCH", orders, "application/apply-patch+yaml", object_verb::patch},
         {"PATCH", managed, "application/apply-patch+yaml", object_verb::patch,
          patch_kind::apply},
         {"PATCH", orders, "application/merge-patch+json", object_verb::patch,
          patch_kind::merge},
         {"PATCH", orders, "application/json-patch+json", object_verb::patch,
          patch_kind::json},
       }) {
    INFO(x.method << ' ' << x.type);
    auto made = asked(x.method, x.target, x.type, "{}");
    REQUIRE(made.has_value());
    CHECK(made->verb == x.verb);
    CHECK(made->patch == x.patch);
    CHECK(made->group == "messaging.knative.dev");
    CHECK(made->version == "v1");
    CHECK(made->plural == "channels");
    CHECK(made->namespace_name == "prod");
    CHECK(made->name == (x.verb == object_verb::create ? "" : "orders"));
    CHECK(made->body == "{}");
  }
}

TEST_CASE("a body is read by its content type, or guessed, and becomes JSON",
          "[api][options]") {
  struct row {
    const char* type;
    const char* body;
  };
  for (const auto& [type, body] : std::vector<row>{
         {"application/json", R"({"a": "1"})"},
         {"Application/JSON; charset=utf-8", R"({"a": "1"})"},
         {"application/yaml", "a: '1'"},
         {"text/yaml", "a: '1'"},
         {"application/yaml", R"({"a": "1"})"},
         {"", R"({"a": "1"})"},
         {"", "a: '1'"},
       }) {
    INFO(type << ": " << body);
    auto made = asked("POST", channels, type, body);
    REQUIRE(made.has_value());
    CHECK(made->body == R"({"a":"1"})");
  }
}

TEST_CASE("what kubectl create sends as protobuf is an object, too",
          "[api][options]") {
  using std::string_literals::operator""s;
  // A Namespace "a": the type's name, then metadata with a name.
  auto body = "k8s\0\x0a\x0f\x0a\x02v1\x12\x09Namespace"
              "\x12\x05\x0a\x03\x0a\x01"s
              + "a";
  auto made = asked("POST", "/api/v1/namespaces",
                    "application/vnd.kubernetes.protobuf", body);
  REQUIRE(made.has_value());
  CHECK(made->body.starts_with('{'));
  CHECK(made->body.find(R"("name":"a")") != std::string::npos);
}

TEST_CASE("a body of another type, or not of one document, is refused",
          "[api][options]") {
  CHECK(refused("POST", channels, "text/plain", "a: 1")
        == ec::unsupported_media);
  CHECK(refused("POST", channels, "application/json", "a: 1")
        == ec::invalid_request);
  for (const char* body : {"", "a: 1\n---\nb: 2\n"})
    CHECK(refused("POST", channels, "application/yaml", body)
            .detail.find("one document")
          != std::string::npos);
  CHECK(refused("POST", channels, "application/yaml", "a: 1\na: 2").field
        == "2:1");
  for (const char* type : {"application/json", ""}) {
    INFO(type);
    auto why = refused("PATCH", orders, type, "{}");
    CHECK(why == ec::unsupported_media);
    CHECK(why.field == "Content-Type");
    CHECK(why.detail.find("application/apply-patch+yaml") != std::string::npos);
  }
}

TEST_CASE("a removal takes its options from the query and from the body",
          "[api][options]") {
  auto bare = asked("DELETE", orders + "?dryRun=All");
  REQUIRE(bare.has_value());
  CHECK(bare->verb == object_verb::remove);
  CHECK(bare->dry_run);
  CHECK(bare->dependents == actors::propagation::background);
  auto made = asked("DELETE", orders, "application/json",
                    R"({"kind":"DeleteOptions","apiVersion":"v1",)"
                    R"("propagationPolicy":"Foreground","dryRun":["All"],)"
                    R"("gracePeriodSeconds":0,"preconditions":)"
                    R"({"uid":"u-1","resourceVersion":"7"}})");
  REQUIRE(made.has_value());
  CHECK(made->dry_run);
  CHECK(made->dependents == actors::propagation::foreground);
  CHECK(made->uid == "u-1");
  CHECK(made->version_wanted == "7");
}

} // namespace options_test
