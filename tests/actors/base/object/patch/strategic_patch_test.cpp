// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/strategic_patch.hpp"

#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/actors/base/object/patch/shape.hpp"

namespace eventd::actors {

namespace {

struct strategic_row {
  const char* target;
  const char* patch;
  const char* expected;
};

void check(const std::vector<strategic_row>& rows) {
  for (const auto& [target, patch, expected] : rows) {
    INFO(target << " and " << patch);
    auto value = boost::json::parse(target).get_object();
    auto done = apply_strategic_patch(
      value, boost::json::parse(patch).get_object(), tests::shape);
    INFO(boost::json::serialize(value));
    CHECK(done.has_value());
    CHECK(value == boost::json::parse(expected).get_object());
  }
}

constexpr auto two_ports
  = R"({"ports": [{"port": 80, "name": "a"}, {"port": 81}]})";

} // namespace

TEST_CASE("a strategic patch merges objects, and lists by their key",
          "[patch][strategic]") {
  check({
    {R"({"size": 1, "labels": {"a": "1", "b": "2"}})",
     R"({"size": null, "labels": {"a": null, "c": "3"}})",
     R"({"labels": {"b": "2", "c": "3"}})"},
    {two_ports, R"({"ports": [{"port": 81, "name": "b"}, {"port": 82}]})",
     R"({"ports": [{"port": 80, "name": "a"}, {"port": 81, "name": "b"},
                   {"port": 82}]})"},
    {two_ports, R"({"ports": [{"port": 80, "name": null}]})",
     R"({"ports": [{"port": 80}, {"port": 81}]})"},
    {"{}", R"({"ports": [{"port": 80, "name": null}]})",
     R"({"ports": [{"port": 80}]})"},
    {R"({"tags": ["a", "b"]})", R"({"tags": ["b", "c"]})",
     R"({"tags": ["a", "b", "c"]})"},
    {R"({"steps": ["a", "b"]})", R"({"steps": ["c"]})", R"({"steps": ["c"]})"},
    {R"({"other": [{"port": 1}]})", R"({"other": [{"port": 2}]})",
     R"({"other": [{"port": 2}]})"},
    {two_ports, R"({"ports": null})", "{}"},
    {two_ports, "{}", two_ports},
    {R"({"ports": 5})", R"({"ports": [{"port": 1}]})",
     R"({"ports": [{"port": 1}]})"},
  });
}

TEST_CASE("directives of a strategic patch delete, replace, retain and sort",
          "[patch][strategic]") {
  check({
    {two_ports, R"({"ports": [{"$patch": "delete", "port": 80}]})",
     R"({"ports": [{"port": 81}]})"},
    {two_ports, R"({"ports": [{"$patch": "delete", "port": 99}]})", two_ports},
    {two_ports, R"({"ports": [{"$patch": "replace"}, {"port": 82}]})",
     R"({"ports": [{"port": 82}]})"},
    {R"({"labels": {"a": "1"}})",
     R"({"labels": {"$patch": "replace", "b": "2"}})",
     R"({"labels": {"b": "2"}})"},
    {R"({"labels": {"a": "1"}})", R"({"labels": {"$patch": "delete"}})",
     R"({"labels": {}})"},
    {R"({"labels": {"a": "1", "b": "2"}})",
     R"({"labels": {"$retainKeys": ["b", "c"], "c": "3"}})",
     R"({"labels": {"b": "2", "c": "3"}})"},
    {R"({"tags": ["a", "b", "a"]})",
     R"({"$deleteFromPrimitiveList/tags": ["a"], "tags": ["c"]})",
     R"({"tags": ["b", "c"]})"},
    // As `kubectl apply` sends it: the user's order, plus what others added.
    {R"({"ports": [{"port": 80}, {"port": 99}]})",
     R"({"$setElementOrder/ports": [{"port": 81}, {"port": 80}],
         "ports": [{"port": 81}]})",
     R"({"ports": [{"port": 81}, {"port": 80}, {"port": 99}]})"},
    {R"({"tags": ["a", "x", "b"]})", R"({"$setElementOrder/tags": ["b", "a"]})",
     R"({"tags": ["x", "b", "a"]})"},
    {"{}", R"({"$setElementOrder/tags": ["b", "a"]})", "{}"},
  });
}

TEST_CASE("a strategic patch that cannot be understood is refused by its path",
          "[patch][strategic]") {
  struct row {
    const char* patch;
    const char* field;
  };
  for (const auto& [patch, field] : std::vector<row>{
         {R"({"ports": [{"name": "a"}]})", "ports"},
         {R"({"ports": ["a"]})", "ports"},
         {R"({"labels": {"$patch": "merge"}})", "labels"},
         {R"({"labels": {"$retainKeys": "a"}})", "labels"},
         {R"({"labels": {"$other": 1}})", "labels.$other"},
         {R"({"$setElementOrder/tags": "a"})", "$setElementOrder/tags"},
       }) {
    INFO(patch);
    auto value = boost::json::parse(two_ports).get_object();
    auto done = apply_strategic_patch(
      value, boost::json::parse(patch).get_object(), tests::shape);
    REQUIRE(done.has_error());
    CHECK(done.error() == ec::invalid_request);
    CHECK(done.error().field == field);
  }
}

} // namespace eventd::actors
