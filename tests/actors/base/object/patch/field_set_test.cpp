// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/field_set.hpp"

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

field_set fields(const char* text) {
  auto made = from_fields_v1(boost::json::parse(text));
  REQUIRE(made.has_value());
  return *made;
}

constexpr auto some_fields = R"({"f:size": {}, "f:tags": {"v:\"a\"": {}},
  "f:ports": {"k:{\"port\":80}": {".": {}, "f:name": {}}}})";

} // namespace

TEST_CASE("a field set is written as Kubernetes does", "[patch][fields]") {
  CHECK(to_fields_v1(fields(some_fields))
        == boost::json::parse(some_fields).get_object());
  CHECK(paths_of(fields(some_fields))
        == std::vector<std::string>{".ports[port=80]", ".ports[port=80].name",
                                    ".size", ".tags[=\"a\"]"});
  for (auto text : {"1", R"({"size": {}})", R"({"f:size": 1})"}) {
    INFO(text);
    CHECK_FALSE(from_fields_v1(boost::json::parse(text)).has_value());
  }
}

TEST_CASE("fields are added, removed and compared one by one",
          "[patch][fields]") {
  auto all = fields(some_fields);
  auto ports
    = fields(R"({"f:ports": {"k:{\"port\":80}": {"f:name": {}}}, "f:x": {}})");
  CHECK(
    to_fields_v1(common(all, ports))
    == boost::json::parse(R"({"f:ports": {"k:{\"port\":80}": {"f:name": {}}}})")
         .get_object());
  all.remove(ports);
  CHECK(all == fields(R"({"f:size": {}, "f:tags": {"v:\"a\"": {}},
    "f:ports": {"k:{\"port\":80}": {}}})"));
  all.add(ports);
  all.remove(fields(R"({"f:x": {}})"));
  CHECK(all == fields(some_fields));
  all.remove(fields(some_fields));
  CHECK(all.empty());
}

} // namespace eventd::actors
