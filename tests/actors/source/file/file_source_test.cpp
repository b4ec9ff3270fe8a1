// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/kinds.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/document.hpp"
#include "actors/source/plan.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

/// Returns a FileSource whose spec has a sink and these members.
json::object file_source_with(const std::string& members) {
  auto made = parse_document(
    R"({"apiVersion": "eventd.dev/v1", "kind": "FileSource",
        "metadata": {"namespace": "shop", "name": "in", "uid": "u"},
        "spec": {"sink": {"uri": "http://sink"}, )"
    + members + "}}");
  REQUIRE(made.has_value());
  return *made;
}

} // namespace

TEST_CASE("a FileSource needs an absolute directory, and is admitted with it",
          "[source][files]") {
  for (const auto* good :
       {R"("directory": "/in")", R"("directory": "/in/", "pattern": "*.csv")",
        R"("directory": "/in", "mode": "Arrival", "content": true,
           "contentType": "text/csv", "settle": "PT0S")",
        R"("directory": "/in", "mode": "Lines", "encoding": "Shift_JIS")"}) {
    INFO(good);
    CHECK(admit(file_source_kind, file_source_with(good), nullptr).has_value());
  }
  struct row {
    const char* members;
    const char* field;
  };
  for (const auto& [bad, field] : std::initializer_list<row>{
         {R"("pattern": "*")", "spec.directory"},
         {R"("directory": "in")", "spec.directory"},
         {R"("directory": "/in/../etc")", "spec.directory"},
         {R"("directory": "/in", "pattern": "a/b")", "spec.pattern"},
         {R"("directory": "/in", "mode": "lines")", "spec.mode"},
         {R"("directory": "/in", "mode": "Lines", "content": true)",
          "spec.content"},
         {R"("directory": "/in", "encoding": "UTF-8")", "spec.encoding"},
         {R"("directory": "/in", "mode": "Lines", "encoding": "UTF-16")",
          "spec.encoding"},
         {R"("directory": "/in", "settle": "PT25H")", "spec.settle"},
         {R"("directory": "/in", "contentType": "csv")", "spec.contentType"},
         {R"("directory": "/in", "nodeName": "a")", "spec.nodeName"},
       }) {
    INFO(bad);
    auto admitted = admit(file_source_kind, file_source_with(bad), nullptr);
    REQUIRE_FALSE(admitted.has_value());
    CHECK(admitted.error().field == field);
  }
}

TEST_CASE("a FileSource says what its events look like", "[source][files]") {
  auto type_of = [](const char* members) {
    auto plan = file_source_kind.read_source(file_source_with(members), {});
    REQUIRE(plan.has_value());
    CHECK((*plan)->begin({}, 0).size() == 1);
    return (*plan)->attributes.at(0);
  };
  std::string source = "/apis/eventd.dev/v1/namespaces/shop/filesources/in";
  CHECK(type_of(R"("directory": "/in")")
        == std::pair{std::string{"dev.eventd.file.arrived"}, source});
  CHECK(type_of(R"("directory": "/in", "mode": "Lines")")
        == std::pair{std::string{"dev.eventd.file.line"}, source});
}
