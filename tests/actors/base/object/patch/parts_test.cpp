// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/parts.hpp"

#include <string>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/actors/base/object/patch/shape.hpp"

namespace eventd::actors {

namespace {

using boost::json::parse;

std::string text(const std::vector<std::string>& paths) {
  std::string made;
  for (const auto& path : paths)
    made += (made.empty() ? "" : " ") + path;
  return made;
}

} // namespace

TEST_CASE("a value that cannot be split is one field", "[patch][parts]") {
  struct row {
    const char* document;
    const char* fields;
  };
  for (const auto& [document, expected] : std::vector<row>{
         {R"({"size": 1, "labels": {"a": "x"}})", ".labels.a .size"},
         {R"({"ports": [{"port": 80}]})",
          ".ports[port=80] .ports[port=80].port"},
         {R"({"tags": ["a"]})", R"(.tags[="a"])"},
         // Single values: a list without a key, an empty one, or an unknown
         // one.
         {R"({"steps": ["a"]})", ".steps"},
         {R"({"ports": [{"name": "a"}]})", ".ports"},
         {R"({"ports": [{"port": 1}, {"port": 1}]})", ".ports"},
         {R"({"labels": {}, "tags": []})", ".labels .tags"},
         {R"({"other": {"list": [{"port": 1}]}})", ".other.list"},
       }) {
    INFO(document);
    CHECK(text(paths_of(fields_of(tests::shape, parse(document)))) == expected);
  }
}

TEST_CASE("a comparison tells set fields from those that are gone",
          "[patch][parts]") {
  struct row {
    const char* was;
    const char* is;
    const char* set;
    const char* gone;
  };
  for (const auto& [was, is, set, gone] : std::vector<row>{
         {R"({"size": 1})", R"({"size": 1})", "", ""},
         {R"({"size": 1})", R"({"size": 2})", ".size", ""},
         {R"({"size": 1})", R"({"steps": ["a"]})", ".steps", ".size"},
         {R"({"ports": [{"port": 80, "name": "a"}]})",
          R"({"ports": [{"port": 80}, {"port": 81}]})",
          ".ports[port=81] .ports[port=81].port", ".ports[port=80].name"},
         {R"({"tags": ["a", "b"]})", R"({"tags": ["b", "a"]})", "", ""},
         {R"({"labels": {}})", R"({"labels": {"a": "x"}})", ".labels.a", ""},
         {R"({"labels": {"a": "x"}})", R"({"labels": {}})", "", ".labels.a"},
         {R"({"labels": "x"})", R"({"labels": {"a": "x"}})", ".labels.a",
          ".labels"},
       }) {
    INFO(was << " becomes " << is);
    auto made = compare(tests::shape, parse(was), parse(is));
    CHECK(text(paths_of(made.set)) == set);
    CHECK(text(paths_of(made.gone)) == gone);
  }
}

TEST_CASE("a merge sets the given fields, and changes nothing else",
          "[patch][parts]") {
  struct row {
    const char* x;
    const char* more;
    const char* expected;
  };
  for (const auto& [x, more, expected] : std::vector<row>{
         {R"({"size": 1, "labels": {"a": "x"}})", R"({"labels": {"b": "y"}})",
          R"({"size": 1, "labels": {"a": "x", "b": "y"}})"},
         {R"({"ports": [{"port": 1}, {"port": 2}]})",
          R"({"ports": [{"port": 3}, {"port": 2, "name": "b"}]})",
          R"({"ports": [{"port": 1}, {"port": 2, "name": "b"}, {"port": 3}]})"},
         {R"({"steps": ["a"]})", R"({"steps": ["b"]})", R"({"steps": ["b"]})"},
         {R"({"steps": ["a"]})", R"({"steps": []})", R"({"steps": []})"},
         {R"({"labels": {"a": "x"}})", R"({"labels": {}})",
          R"({"labels": {"a": "x"}})"},
         {R"({"labels": {}})", R"({"labels": {"a": "x"}})",
          R"({"labels": {"a": "x"}})"},
         {R"({"labels": 5})", R"({"labels": {"a": "x"}})",
          R"({"labels": {"a": "x"}})"},
       }) {
    INFO(x << " with " << more);
    CHECK(merged(tests::shape, parse(x), parse(more)) == parse(expected));
  }
}

TEST_CASE("pruning removes a field, unless another manager keeps it",
          "[patch][parts]") {
  struct row {
    const char* x;
    const char* gone;
    const char* expected;
  };
  constexpr auto port = R"({"ports": [{"port": 1, "name": "a"}]})";
  for (const auto& [x, gone, expected] : std::vector<row>{
         {R"({"size": 1, "labels": {"a": "x"}})", R"({"size": 1})",
          R"({"labels": {"a": "x"}})"},
         {R"({"size": 1, "labels": {"a": "x"}})", R"({"labels": {"a": "x"}})",
          R"({"size": 1})"},
         {port, R"({"ports": [{"port": 1}]})", "{}"},
         {R"({"ports": [{"port": 1, "name": "a"}, {"port": 2}]})", port,
          R"({"ports": [{"port": 2}]})"},
         {R"({"tags": ["a", "b"]})", R"({"tags": ["a"]})",
          R"({"tags": ["b"]})"},
         {R"({"size": 1})", R"({"labels": {"a": "x"}})", R"({"size": 1})"},
       }) {
    INFO(x << " without " << gone);
    auto all = fields_of(tests::shape, parse(gone));
    CHECK(pruned(tests::shape, parse(x), all, {}) == parse(expected));
  }
  // Somebody else has set the port's name, so the port and its number stay.
  auto all = fields_of(tests::shape, parse(R"({"ports": [{"port": 1}]})"));
  auto name = fields_of(tests::shape, parse(port));
  name.remove(all);
  CHECK(pruned(tests::shape, parse(port), all, name) == parse(port));
}

} // namespace eventd::actors
