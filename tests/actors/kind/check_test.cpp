// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/check.hpp"

#include <array>
#include <string>
#include <vector>

#include "tests/actors/kind/manifests.hpp"

namespace eventd::actors {

namespace {

namespace sample {

constexpr auto colours = std::to_array<std::string_view>({"red", "blue"});
constexpr schema colour{value_type::text, {}, nullptr, {}, colours};
constexpr schema number_or_text{value_type::number_or_text};
constexpr auto item_fields = std::to_array<field>({
  {"name", &schemas::text, "", 0, true},
  {"port", &number_or_text, ""},
});
constexpr schema item{value_type::object, item_fields};
constexpr schema items{value_type::list, {}, &item};
constexpr auto spec_fields = std::to_array<field>({
  {"text", &schemas::text, ""},
  {"count", &schemas::integer, ""},
  {"flag", &schemas::boolean, ""},
  {"colour", &colour, ""},
  {"items", &items, ""},
  {"labels", &schemas::text_map, ""},
  {"bytes", &schemas::bytes_map, ""},
  {"pause", &schemas::duration, ""},
  {"at", &schemas::time, ""},
  {"rest", &schemas::open_object, ""},
});
constexpr schema spec{value_type::object, spec_fields};
constexpr auto fields = std::to_array<field>({
  {"spec", &spec, ""},
  {"status", &spec, "", 0, false, true},
});
constexpr schema whole{value_type::object, fields};

} // namespace sample

json::object with_spec(const std::string& spec) {
  return tests::document(R"({"spec": {)" + spec + "}}");
}

} // namespace

TEST_CASE("a document of the right form passes", "[kind][check]") {
  for (const auto* spec :
       {"", R"("text": "x", "count": -7, "flag": false, "colour": "red")",
        R"("text": null, "count": null, "items": null, "labels": null)",
        R"("items": [{"name": "a", "port": 80}, {"name": "b", "port": "c"}])",
        R"("labels": {"a.b/c": "d", "e": null}, "bytes": {"k": "YW55"})",
        R"("bytes": {"k": "YW\n55\n", "empty": ""})",
        R"("pause": "PT1S", "at": "2019-04-01T12:00:00Z")",
        R"("rest": {"whatever": [{"there": 1.5}]})"}) {
    INFO(spec);
    CHECK(check(sample::whole, with_spec(spec)).has_value());
  }
  auto exported = tests::document(R"({"status": {"text": 1, "more": 2}})");
  CHECK(check(sample::whole, exported).has_value());
  CHECK(unknown_fields(sample::whole, exported).empty());
}

TEST_CASE(
  "the first wrong field is refused by its path, and told what to write",
  "[kind][check]") {
  struct row {
    const char* spec;
    const char* field;
    const char* words;
  };
  for (const auto& [spec, field, words] : std::vector<row>{
         {R"("text": 2026)", "spec.text",
          "must be a string, is a number; quote it"},
         {R"("text": {})", "spec.text", "must be a string, is an object"},
         {R"("count": "7")", "spec.count", "write it without quotes"},
         {R"("count": 1.5)", "spec.count", "with a fraction"},
         {R"("count": 2147483648)", "spec.count", "to 2147483647"},
         {R"("flag": "true")", "spec.flag", "write it without quotes"},
         {R"("colour": "green")", "spec.colour", "must be red or blue"},
         {R"("items": {})", "spec.items", "must be a list, is an object"},
         {R"("items": [{"name": "a"}, {"port": 1}])", "spec.items[1].name",
          "is required"},
         {R"("items": [{"name": ""}])", "spec.items[0].name", "is required"},
         {R"("items": [{"name": "a", "port": 1.5}])", "spec.items[0].port",
          "an integer or a string"},
         {R"("items": [null])", "spec.items[0]", "must be an object"},
         {R"("labels": {"a.b/c": true})", "spec.labels[a.b/c]", "quote it"},
         {R"("pause": "1s")", "spec.pause", "ISO 8601"},
         {R"("at": "yesterday")", "spec.at", "RFC 3339"},
         {R"("rest": [])", "spec.rest", "must be an object"},
       }) {
    INFO(spec);
    auto refused = check(sample::whole, with_spec(spec));
    tests::check_refused(refused, ec::invalid_resource, field);
    CHECK(refused.error().detail.find(words) != std::string::npos);
  }
}

TEST_CASE("a value that could be secret is not repeated", "[kind][check]") {
  auto refused = check(sample::whole, with_spec(R"("bytes": {"k": "p4ss!"})"));
  tests::check_refused(refused, ec::invalid_resource, "spec.bytes.k");
  CHECK(refused.error().detail.find("p4ss") == std::string::npos);
}

TEST_CASE("unknown fields are found at any depth, and dropped if asked",
          "[kind][check]") {
  auto given = tests::document(R"({"apiVersion": "v1", "kind": "K", "dat": 1,
    "metadata": {"name": "a", "label": {}, "labels": {"any": "x"}},
    "spec": {"txt": null, "text": "x", "rest": {"any": 1},
      "items": [{"name": "a", "nane": "b"}]}})");
  const std::vector<std::string> unknown{"metadata.label", "spec.items[0].nane",
                                         "spec.txt", "dat"};
  CHECK(unknown_fields(sample::whole, given) == unknown);
  CHECK(given.contains("dat"));
  CHECK(drop_unknown_fields(sample::whole, given) == unknown);
  CHECK(unknown_fields(sample::whole, given).empty());
  CHECK_FALSE(given.contains("dat"));
  CHECK(string_at(given, "spec.text") == "x");
}

} // namespace eventd::actors
