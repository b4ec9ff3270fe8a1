// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/filter.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/base/filter/samples.hpp"

namespace eventd::actors {

namespace {

using filter_rows = std::vector<std::pair<std::string, std::string>>;

event_filter parsed_filter(std::string_view text) {
  return event_filter::parse(text).value();
}

} // namespace

TEST_CASE("a filter matches only if it is true without an error", "[filter]") {
  auto batch = tests::order_event(
    {{"flag", "true", attribute_type::boolean, {}}, {"word", "true", {}, {}}});
  for (const auto& x : {std::pair{"id = 7", filter_verdict::match},
                        {"id = 8", filter_verdict::no_match},
                        {"id = 8 OR id = 7", filter_verdict::match},
                        {"absent = 1 OR TRUE", filter_verdict::error},
                        {"absent = 1 OR FALSE", filter_verdict::unknown},
                        {"absent = 1 AND type > 1", filter_verdict::unknown},
                        {"data.a = 1", filter_verdict::unknown},
                        {"true", filter_verdict::match},
                        {"flag", filter_verdict::match},
                        {"word", filter_verdict::no_match}}) {
    INFO(x.first);
    auto filter = parsed_filter(x.first);
    auto after = [&](const char* other) {
      return event_filter::both(parsed_filter(other), filter).value();
    };
    CHECK(filter.evaluate(batch[0]) == x.second);
    CHECK(after("id > 0").evaluate(batch[0]) == x.second);
    CHECK(!after("id < 0").matches(batch[0]));
    CHECK(after("TRUE").text() == filter.text());
  }
}

TEST_CASE("a name is absent only if no event that mattered has it",
          "[filter]") {
  for (const auto& [sql, absent] :
       filter_rows{{"data.a = 1 OR data.b = 1 OR data.nil = 1", ""},
                   {"data.a = 7 OR data.bb = 1", "data.bb "},
                   {"type = 'order.paid' AND tenat = 'a'", "tenat "},
                   {"data.x = 1 AND type = 'other'", ""},
                   {"data.x = 1 AND FALSE", ""},
                   {"TYPEOF(data.x) = 'string'", "data.x "},
                   {"subject LIKE 'a%'", ""},
                   {"TRY(data.x = 1) OR data.a = 7", ""},
                   {"(EXISTS x AND x = 1) OR data.a = 7", ""}}) {
    name_census names;
    for (const auto* data : {R"({"a":1,"b":0})", R"({"a":2,"nil":null})", "{}"})
      parsed_filter(sql).evaluate(tests::order_event({}, data)[0], &names);
    std::string found;
    for (const auto& name : names.absent())
      found += name + ' ';
    INFO(sql);
    CHECK(found == absent);
  }
}

TEST_CASE("a filter knows Knative's names for schema and media type",
          "[filter]") {
  auto batch = tests::order_event(
    {{"dataschema", "urn:row", {}, {}},
     {"datacontenttype", "text/csv ; header=present", {}, {}}});
  CHECK(parsed_filter("schemaurl = 'urn:row' AND datamediatype = 'text/csv'")
          .matches(batch[0]));
  CHECK(attribute_text(batch[0], "datamediatype") == "text/csv");
}

TEST_CASE("a filter tells which attributes every match has", "[filter]") {
  for (const auto& x :
       filter_rows{{"a = 'x' AND (b > 1 AND c = '')", "a=x c= "},
                   {"a = 'x' AND b = 'y' OR c", ""},
                   {"id IN ('y', 'x') OR (a = '' AND id = 'x')", "id=x id=y "},
                   {"a IN ('01') AND id IN ('x', b)", ""},
                   {"NOT (a = 'x')", ""},
                   {"a = 1 AND '01' = b AND data.c = 'x'", ""}}) {
    std::string found;
    for (const auto& y : parsed_filter(x.first).required_attributes())
      for (const auto& text : y.values)
        found += y.name + '=' + text + ' ';
    CHECK(found == x.second);
  }
}

TEST_CASE("a wrong filter is refused with the position", "[filter]") {
  using tests::repeat_text;
  CHECK(event_filter::parse(repeat_text("a OR ", 800) + 'a').has_value());
  for (const auto& x : filter_rows{
         {"", "a value at position 1"},
         {"'é' == id", "a value at position 6"},
         {"id = AND", "a value at position 6"},
         {"id = 'a\\'", "no closing quote at position 6"},
         {"id = 1 id", "an operator at position 8"},
         {"(id = 1", "expected ) at position 8"},
         {"id LIKE 1", "a quoted string at position 9"},
         {"id NOT 1", "LIKE or IN at position 8"},
         {"id IN ()", "a value at position 8"},
         {"EXISTS 'id'", "an attribute at position 8"},
         {"my_id = 1", "letters and digits at position 1"},
         {"id = 18446744073709551616", "in quotes at position 6"},
         {"id = size(id)", "no function SIZE at position 6"},
         {"id = LEFT(id)", "LEFT with 1 argument at position 6"},
         {"data. = 1", "a member at position 7"},
         {"data[-1]", "a number at position 6"},
         {"1 + 1", "expected a condition"},
         {"id = '\xff'", "UTF-8"},
         {repeat_text("(", 4'000), "more than 64 deep"},
         {repeat_text("-", 4'000), "more than 64 deep"},
         {repeat_text("1+", 2'000), "more than 64 deep"},
         {repeat_text("a", 4'097), "at most 4096"},
         {"a IN(" + repeat_text("1,", 2'000) + "1)", "at most 4096"},
       }) {
    auto detail = event_filter::parse(x.first).error().detail;
    INFO(x.first << ": " << detail);
    CHECK(detail.find(x.second) != detail.npos);
  }
}

} // namespace eventd::actors
