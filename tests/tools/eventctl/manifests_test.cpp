// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/manifests.hpp"

#include <filesystem>
#include <fstream>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::eventctl;

TEST_CASE("a file of several documents gives them in order",
          "[eventctl][manifest]") {
  auto x = read_manifests("apiVersion: messaging.knative.dev/v1\n"
                          "kind: Channel\nmetadata: {name: a, namespace: n}\n"
                          "---\n---\n"
                          "apiVersion: messaging.knative.dev/v1\n"
                          "kind: Subscription\nmetadata: {name: b}\n",
                          "x.yaml");
  REQUIRE(x.has_value());
  REQUIRE(x->size() == 2);
  CHECK((*x)[0].ns == "n");
  CHECK((*x)[0].qualified() == "channel.messaging.knative.dev/a");
  CHECK((*x)[1].ns.empty());
  CHECK((*x)[1].qualified() == "subscription.messaging.knative.dev/b");
}

TEST_CASE("a List counts as its items", "[eventctl][manifest]") {
  auto x = read_manifests(
    R"({"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1",)"
    R"("kind":"Secret","metadata":{"name":"s"}}]})",
    "x.json");
  REQUIRE(x.has_value());
  CHECK((*x)[0].name == "s");
  for (auto none : {"kind: List\nitems: []\n", "", "---\n"})
    CHECK(read_manifests(none, "x.yaml")->empty());
}

TEST_CASE("a field is found by its line, a missing one by its object's",
          "[eventctl][manifest]") {
  auto x = read_manifests("# Two documents, of which one is empty.\n---\n---\n"
                          "apiVersion: v1\nkind: Channel\n"
                          "metadata:\n  name: a\n  annotations:\n"
                          "    example.com/a: b\n    eventd.dev/start: x\n"
                          "spec:\n  delivery: {retry: x}\n"
                          "---\nkind: List\nitems:\n"
                          "- {apiVersion: v1, kind: K, metadata: {name: b}}\n"
                          "- apiVersion: v1\n  kind: K\n  metadata: {name: c}\n"
                          "  spec: 1\n",
                          "x.yaml");
  REQUIRE(x.has_value());
  REQUIRE(x->size() == 3);
  struct row {
    size_t manifest;
    const char* field;
    int line;
  };
  for (auto [i, field, line] : std::initializer_list<row>{
         {0, "", 4},
         {0, "spec", 11},
         {0, "spec.delivery.retry", 12},
         {0, "spec.channel", 11},
         {0, "metadata.annotations[eventd.dev/start]", 10},
         {0, "metadata.labels.a", 6},
         {1, "metadata.name", 16},
         {2, "", 17},
         {2, "spec.x", 20},
       }) {
    INFO(field);
    CHECK(place_of((*x)[i], field)
          == "x.yaml: line " + std::to_string(line) + ": ");
  }
  auto json = read_manifests("{\n\t\"apiVersion\": \"v1\", \"kind\": \"K\",\n"
                             "\t\"metadata\": {\n\t\t\"name\": \"a\"}}",
                             "x.json");
  REQUIRE(json.has_value());
  CHECK(place_of(json->front(), "metadata.name") == "x.json: line 4: ");
  CHECK(place_of({}, "spec").empty());
}

TEST_CASE("a document without a name is refused by file and line",
          "[eventctl][manifest]") {
  auto x = read_manifests("apiVersion: v1\nkind: Channel\n", "x.yaml");
  REQUIRE_FALSE(x.has_value());
  CHECK(x.error().detail == "x.yaml: line 1: metadata.name is missing");
  CHECK_FALSE(read_manifests("a: [", "x.yaml").has_value());
}

TEST_CASE("a text that YAML reads as a number or boolean is reported",
          "[eventctl][manifest]") {
  struct row {
    const char* metadata;
    const char* words; ///< Empty if it is accepted.
  };
  for (auto& [metadata, words] : std::initializer_list<row>{
         {"{name: 2026}", "metadata.name must be text, but YAML reads this as "
                          "a number: write quotes around it"},
         {"{name: '2026'}", ""},
         {"{name: a, namespace: 0x10}", "metadata.namespace must be text"},
         {"{name: a, labels: {b.c/d: true}}",
          "metadata.labels[b.c/d] must be text, but YAML reads this as a "
          "boolean"},
         {"{name: a, annotations: {e: 1.10}}", "metadata.annotations[e]"},
         {"{name: a, annotations: {e: null}}", ""},
       }) {
    INFO(metadata);
    auto x = read_manifests(
      "apiVersion: v1\nkind: K\nmetadata: " + std::string{metadata}, "x.yaml");
    REQUIRE(x.has_value() == (*words == '\0'));
    if (!x)
      CHECK(x.error().detail.find("x.yaml: line 3: " + std::string{words})
            == 0);
  }
}

TEST_CASE("a field that a merge key brings is found where it stands",
          "[eventctl][manifest]") {
  auto x = read_manifests("apiVersion: v1\nkind: A\nmetadata: {name: a}\n"
                          "spec:\n  one: &one\n    retry: 1\n"
                          "  two: {<<: *one}\n  three: {<<: [{a: 1}, *one]}\n",
                          "x.yaml");
  REQUIRE(x.has_value());
  for (auto field : {"spec.two.retry", "spec.three.retry"})
    CHECK(place_of(x->front(), field) == "x.yaml: line 6: ");
  CHECK(place_of(x->front(), "spec.two.other") == "x.yaml: line 7: ");
}

TEST_CASE(
  "a folder is read in the order of names, and its subfolders only if asked",
  "[eventctl][manifest]") {
  tests::temp_dir dir;
  auto folder = std::filesystem::path{dir.path()};
  std::filesystem::create_directories(folder / "more.yaml");
  auto write = [&](const char* file, const std::string& name) {
    std::ofstream{folder / file}
      << "apiVersion: v1\nkind: K\nmetadata: {name: " << name << "}\n";
  };
  write("b.yml", "b");
  write("a.yaml", "a");
  write("notes.txt", "[");
  write("more.yaml/c.json", "c");
  std::ofstream{folder / "empty.yaml"} << "# Nothing yet.\n";
  auto names = [&](bool recursive) {
    auto all = load_manifests({{folder.string()}, recursive});
    REQUIRE(all.has_value());
    std::string out;
    for (auto& x : *all)
      out += x.name;
    return out;
  };
  CHECK(names(false) == "ab");
  CHECK(names(true) == "abc");
  auto none = load_manifests({{(folder / "empty.yaml").string()}, false});
  REQUIRE_FALSE(none.has_value());
  CHECK(none.error().detail.ends_with("empty.yaml: contains no resource"));
  CHECK(load_manifests({{(folder / "gone").string()}, false}).error()
        == ec::not_found);
}
