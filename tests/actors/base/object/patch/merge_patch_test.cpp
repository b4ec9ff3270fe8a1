// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/json_patch.hpp"

#include <vector>

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a merge patch does what the examples of RFC 7396 do",
          "[patch][merge]") {
  struct row {
    const char* target;
    const char* patch;
    const char* expected;
  };
  for (const auto& [target, patch, expected] : std::vector<row>{
         {R"({"a":"b"})", R"({"a":"c"})", R"({"a":"c"})"},
         {R"({"a":"b"})", R"({"b":"c"})", R"({"a":"b","b":"c"})"},
         {R"({"a":"b"})", R"({"a":null})", "{}"},
         {R"({"a":"b","b":"c"})", R"({"a":null})", R"({"b":"c"})"},
         {R"({"a":["b"]})", R"({"a":"c"})", R"({"a":"c"})"},
         {R"({"a":"c"})", R"({"a":["b"]})", R"({"a":["b"]})"},
         {R"({"a":{"b":"c"}})", R"({"a":{"b":"d","c":null}})",
          R"({"a":{"b":"d"}})"},
         {R"({"a":[{"b":"c"}]})", R"({"a":[1]})", R"({"a":[1]})"},
         {R"(["a","b"])", R"(["c","d"])", R"(["c","d"])"},
         {R"({"a":"b"})", R"(["c"])", R"(["c"])"},
         {R"({"a":"foo"})", "null", "null"},
         {R"({"a":"foo"})", R"("bar")", R"("bar")"},
         {R"({"e":null})", R"({"a":1})", R"({"e":null,"a":1})"},
         {"[1,2]", R"({"a":"b","c":null})", R"({"a":"b"})"},
         {"{}", R"({"a":{"bb":{"ccc":null}}})", R"({"a":{"bb":{}}})"},
       }) {
    INFO(target << " and " << patch);
    auto value = boost::json::parse(target);
    apply_merge_patch(value, boost::json::parse(patch));
    CHECK(value == boost::json::parse(expected));
  }
}

} // namespace eventd::actors
