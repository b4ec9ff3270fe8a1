// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/cloudevents/json_fields.hpp"

#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::cloudevents {

TEST_CASE("the first bad field of an object is reported", "[cloudevents]") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {R"({"id":"a","n":9,"on":null})", ""},
    {R"({"n":0})", "id is required"},
    {R"({"id":1})", "id must be a string"},
    {R"({"id":"a","n":10})", "n must be a whole number from 1 to 9"},
    {R"({"id":"a","on":1})", "on must be true or false"},
    {R"({"id":"a","id":"b"})", "id is not a field here, or is given twice"},
  };
  for (const auto& [text, problem] : rows) {
    json_fields in{text};
    in.need("id");
    in.text("id");
    in.number("n", 1, 9);
    in.flag("on");
    auto ok = in.done();
    CHECK((ok ? "" : ok.error().detail) == problem);
  }
}

} // namespace eventd::runtime::cloudevents
