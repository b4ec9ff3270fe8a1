// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/json_patch.hpp"

#include <string>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

namespace json = boost::json;

/// A document, a patch, and the result, which is null if the patch is refused.
struct json_patch_row {
  const char* document;
  const char* patch;
  const char* expected;
  ec code = ec::invalid_resource;
};

void check(const json_patch_row& row) {
  INFO(row.document << " and " << row.patch);
  auto document = json::parse(row.document);
  auto done = apply_json_patch(document, json::parse(row.patch));
  if (row.expected) {
    CHECK(done.has_value());
    CHECK(document == json::parse(row.expected));
  } else {
    REQUIRE(done.has_error());
    CHECK(name_of(done.error().code) == name_of(row.code));
    CHECK(done.error().detail.starts_with("operation 0 of the patch"));
  }
}

} // namespace

TEST_CASE("a JSON patch does what the examples of RFC 6902 do",
          "[patch][json]") {
  for (const auto& row : std::vector<json_patch_row>{
         {R"({"foo": "bar"})",
          R"([{"op": "add", "path": "/baz", "value": "qux"}])",
          R"({"baz": "qux", "foo": "bar"})"},
         {R"({"foo": ["bar", "baz"]})",
          R"([{"op": "add", "path": "/foo/1", "value": "qux"}])",
          R"({"foo": ["bar", "qux", "baz"]})"},
         {R"({"baz": "qux", "foo": "bar"})",
          R"([{"op": "remove", "path": "/baz"}])", R"({"foo": "bar"})"},
         {R"({"foo": ["bar", "qux", "baz"]})",
          R"([{"op": "remove", "path": "/foo/1"}])",
          R"({"foo": ["bar", "baz"]})"},
         {R"({"baz": "qux", "foo": "bar"})",
          R"([{"op": "replace", "path": "/baz", "value": "boo"}])",
          R"({"baz": "boo", "foo": "bar"})"},
         {R"({"foo": {"bar": "baz", "waldo": "fred"},
              "qux": {"corge": "grault"}})",
          R"([{"op": "move", "from": "/foo/waldo", "path": "/qux/thud"}])",
          R"({"foo": {"bar": "baz"},
              "qux": {"corge": "grault", "thud": "fred"}})"},
         {R"({"foo": ["all", "grass", "cows", "eat"]})",
          R"([{"op": "move", "from": "/foo/1", "path": "/foo/3"}])",
          R"({"foo": ["all", "cows", "eat", "grass"]})"},
         {R"({"baz": "qux", "foo": ["a", 2, "c"]})",
          R"([{"op": "test", "path": "/baz", "value": "qux"},
              {"op": "test", "path": "/foo/1", "value": 2}])",
          R"({"baz": "qux", "foo": ["a", 2, "c"]})"},
         {R"({"baz": "qux"})",
          R"([{"op": "test", "path": "/baz", "value": "bar"}])", nullptr},
         {R"({"foo": "bar"})",
          R"([{"op": "add", "path": "/child", "value": {"grandchild": {}}}])",
          R"({"foo": "bar", "child": {"grandchild": {}}})"},
         {R"({"foo": "bar"})",
          R"([{"op": "add", "path": "/baz", "value": "qux", "xyz": 123}])",
          R"({"foo": "bar", "baz": "qux"})"},
         {R"({"foo": "bar"})",
          R"([{"op": "add", "path": "/baz/bat", "value": "qux"}])", nullptr},
         {R"({"/": 9, "~1": 10})",
          R"([{"op": "test", "path": "/~01", "value": 10}])",
          R"({"/": 9, "~1": 10})"},
         {R"({"/": 9, "~1": 10})",
          R"([{"op": "test", "path": "/~01", "value": "10"}])", nullptr},
         {R"({"foo": ["bar"]})",
          R"([{"op": "add", "path": "/foo/-", "value": ["abc", "def"]}])",
          R"({"foo": ["bar", ["abc", "def"]]})"},
       })
    check(row);
}

TEST_CASE("a JSON patch that does not fit is refused", "[patch][json]") {
  constexpr auto bad = ec::invalid_request;
  for (const auto& row : std::vector<json_patch_row>{
         // Paths that the document does not have.
         {"{}", R"([{"op": "remove", "path": "/a"}])", nullptr},
         {"{}", R"([{"op": "replace", "path": "/a/b", "value": 1}])", nullptr},
         {"[]", R"([{"op": "replace", "path": "/0", "value": 1}])", nullptr},
         {"[1]", R"([{"op": "remove", "path": "/-2"}])", nullptr},
         {"{}", R"([{"op": "copy", "from": "/a", "path": "/b"}])", nullptr},
         {"{}", R"([{"op": "test", "path": "/a", "value": 1}])", nullptr},
         {"{}", R"([{"op": "test", "path": "/a/b", "value": null}])", nullptr},
         {R"({"a": 1})", R"([{"op": "add", "path": "/a/b", "value": 1}])",
          nullptr},
         {R"({"a": [1]})", R"([{"op": "add", "path": "/a/2", "value": 1}])",
          nullptr},
         {R"({"a": [1]})", R"([{"op": "remove", "path": "/a/-"}])", nullptr},
         {R"({"a": [1, 2]})", R"([{"op": "remove", "path": "/a/01"}])",
          nullptr},
         {R"({"a": {}})", R"([{"op": "move", "from": "/a", "path": "/a/b"}])",
          nullptr},
         {"{}", R"([{"op": "remove", "path": ""}])", nullptr},
         // Malformed patches.
         {"{}", R"([{"op": "add", "path": "/a"}])", nullptr, bad},
         {"{}", R"([{"op": "merge", "path": "/a", "value": 1}])", nullptr, bad},
         {"{}", R"([{"op": "add", "value": 1}])", nullptr, bad},
         {"{}", R"([{"op": "add", "path": "a", "value": 1}])", nullptr, bad},
         {"{}", R"([{"op": "add", "path": "/~2", "value": 1}])", nullptr, bad},
         {"{}", R"([{"op": "move", "path": "/a"}])", nullptr, bad},
         {"{}", R"([1])", nullptr, bad},
       })
    check(row);
  json::value document;
  CHECK(apply_json_patch(document, json::object{}).error()
        == ec::invalid_request);
}

TEST_CASE("a JSON patch may do what kube-apiserver allows beyond the RFC",
          "[patch][json]") {
  for (const auto& row : std::vector<json_patch_row>{
         {"{}", R"([{"op": "replace", "path": "/a", "value": 1}])",
          R"({"a": 1})"},
         {"{}", R"([{"op": "test", "path": "/a", "value": null}])", "{}"},
         {"[1, 2]", R"([{"op": "remove", "path": "/-1"}])", "[1]"},
         {"[1, 2]", R"([{"op": "add", "path": "/-1", "value": 3}])",
          "[1, 2, 3]"},
         {"[[1], 2]", R"([{"op": "replace", "path": "/-2/0", "value": 3}])",
          "[[3], 2]"},
       })
    check(row);
}

TEST_CASE("a JSON patch reads null and numbers as values", "[patch][json]") {
  check({R"({"a": null})", R"([{"op": "test", "path": "/a", "value": null}])",
         R"({"a": null})"});
  check({R"({"a": 1})", R"([{"op": "test", "path": "/a", "value": 1.0}])",
         R"({"a": 1})"});
  check({R"({"a": 1})", R"([{"op": "add", "path": "/a", "value": null}])",
         R"({"a": null})"});
  check({R"({"a": 1})", R"([{"op": "add", "path": "", "value": {"b": 2}}])",
         R"({"b": 2})"});
  check({R"({"a": 1})", R"([{"op": "move", "from": "/a", "path": "/a"}])",
         R"({"a": 1})"});
}

TEST_CASE("no error shows a value of the document", "[patch][json]") {
  auto document = json::parse(R"({"data": {"password": "hunter2"}})");
  auto done = apply_json_patch(
    document,
    json::parse(R"([{"op": "test", "path": "/data/password", "value": "x"}])"));
  REQUIRE(done.has_error());
  CHECK(done.error().field == "/data/password");
  CHECK(done.error().detail.find("hunter2") == std::string::npos);
}

TEST_CASE("a JSON patch cannot make an object too deep, too large or too slow",
          "[patch][json]") {
  auto repeated = [](const char* operation, size_t times) {
    json::array made;
    for (size_t i = 0; i < times; ++i)
      made.push_back(json::parse(operation));
    return made;
  };
  // Each copy doubles the document, and makes it a level deeper.
  auto copies
    = repeated(R"({"op": "copy", "from": "/a", "path": "/a/b"})", 100);
  json::value document = json::parse(R"({"a": {"text": "x"}})");
  CHECK(apply_json_patch(document, copies).error() == ec::invalid_resource);

  auto wide = repeated(R"({"op": "copy", "from": "/a", "path": "/a/-"})", 40);
  document = json::parse(R"({"a": ["x"]})");
  CHECK(apply_json_patch(document, wide).has_error());

  auto large = json::object{{"a", std::string(size_t{1} << 20, 'x')},
                            {"b", json::array{}}};
  document = large;
  CHECK(
    apply_json_patch(
      document, repeated(R"({"op": "copy", "from": "/a", "path": "/b/-"})", 10))
      .has_value());
  document = large;
  CHECK(
    apply_json_patch(
      document, repeated(R"({"op": "copy", "from": "/a", "path": "/b/-"})", 20))
      .error()
    == ec::invalid_request);

  document = json::object{{"a", json::array(500'000)}};
  CHECK(apply_json_patch(document,
                         repeated(R"({"op": "remove", "path": "/a/0"})", 1'000))
          .error()
        == ec::invalid_request);

  document = json::object{{"a", 1}};
  auto test = R"({"op": "test", "path": "/a", "value": 1})";
  CHECK(apply_json_patch(document, repeated(test, 10'000)).has_value());
  CHECK(apply_json_patch(document, repeated(test, 10'001)).error()
        == ec::invalid_request);
}

} // namespace eventd::actors
