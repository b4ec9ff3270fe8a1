// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/dialects.hpp"

#include <array>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/actors/base/filter/samples.hpp"

namespace eventd::actors {

namespace {

using dialect_rows = std::initializer_list<std::array<const char*, 2>>;

std::string awkward_text(tests::text_generator& generator) {
  std::string out;
  for (auto n = 1 + generator.next() % 3; n > 0; --n)
    out += generator.one_of({"\\", "\\", "'", "%", "é"});
  return out;
}

/// One condition in two dialects, and whether the event must match it.
struct dialect_sample {
  json::object filter;
  std::string cesql;
  bool matches = false;
};

/// The event has the awkward texts as the attributes `not` and `other`. That
/// lets the CESQL be written without quoting them.
dialect_sample random_leaf(tests::text_generator& generator,
                           const std::string& has, const std::string& other) {
  auto dialect = generator.one_of({"exact", "prefix", "suffix"});
  auto name = generator.one_of({"not", "not", "other", "absent"});
  const auto& text = name == "not" ? has : other;
  dialect_sample made{{}, '`' + name + '`', text == other};
  made.filter[dialect].emplace_object()[name] = other;
  if (dialect == "prefix") {
    made.cesql = "SUBSTRING(" + made.cesql + ", 1, LENGTH(other))";
    made.matches = text.starts_with(other);
  } else if (dialect == "suffix") {
    made.cesql = "SUBSTRING(" + made.cesql + ", -LENGTH(other))";
    made.matches = text.ends_with(other);
  }
  made.matches = made.matches && name != "absent";
  made.cesql += " = other";
  if (generator.next() % 4 == 0)
    made.filter = {{"cesql", made.cesql}};
  made.cesql = "TRY(" + made.cesql + ')';
  return made;
}

dialect_sample random_dialect(tests::text_generator& generator,
                              const std::string& has, const std::string& other,
                              int depth) {
  auto dialect = generator.one_of({"all", "any", "not", ""});
  if (depth == 0 || dialect.empty())
    return random_leaf(generator, has, other);
  auto a = random_dialect(generator, has, other, depth - 1);
  if (dialect == "not")
    return {{{"not", a.filter}}, "NOT " + a.cesql, !a.matches};
  auto b = random_dialect(generator, has, other, depth - 1);
  bool is_all = dialect == "all";
  return {{{dialect, json::array{a.filter, b.filter}}},
          '(' + a.cesql + (is_all ? " AND " : " OR ") + b.cesql + ')',
          is_all ? a.matches && b.matches : a.matches || b.matches};
}

} // namespace

TEST_CASE("every dialect of a Trigger becomes CESQL", "[filter]") {
  for (
    const auto& x : dialect_rows{
      {R"({"filter": {"attributes": {}}, "filters": []})", "TRUE"},
      {R"({"filter": {"attributes": {"type": "a", "b": ""}}, "filters": []})",
       "EXISTS b AND type = 'a'"},
      {R"({"filter": {"attributes": {"type": "a"}},
              "filters": [{"exact": {"b": "c"}}]})",
       "EXISTS b AND b = 'c'"},
      {R"({"filters": [{"prefix": {"id": "é"}}, {"sql": "a or b"}]})",
       "LEFT(id, 1) = 'é' AND (a OR b)"},
      {R"({"filters": [{"not": {"cesql": "a=1"}}]})", "NOT TRY(a = 1)"},
    })
    CHECK(filter_of_spec(parse_document(x[0]).value()).value().text() == x[1]);
}

TEST_CASE("a wrong dialect is refused with its path", "[filter]") {
  for (const auto& x : dialect_rows{
         {R"({"exact": {"a": "b"}})", ": must be a list"},
         {"[1]", "[0]: must be an object"},
         {"[{}]", "[0]: must have one of"},
         {R"([{"exakt": {}}])", "[0].exakt"},
         {R"([{"exact": {}, "suffix": {}}])", "[0]: multiple dialects"},
         {R"([{"exact": {"a": ""}}])", "[0].exact.a: must not be empty"},
         {R"([{"exact": {"a": 1}}])", "[0].exact.a: must be a string"},
         {R"([{"prefix": {"A": "b"}}])", "[0].prefix.A: the name"},
         {R"([{"any": []}])", "[0].any: must not be empty"},
         {R"([{"all": [{"not": {"cesql": "a ="}}]}])",
          "[0].all[0].not.cesql: expected a value at position 4"},
       }) {
    auto why = filter_of_spec({{"filters", parse_json(x[0]).value()}}).error();
    INFO(x[0] << ": " << why.detail);
    CHECK(why.detail.starts_with(std::string{"spec.filters"} + x[1]));
  }
}

TEST_CASE("the dialects agree with CESQL and with their definition",
          "[filter]") {
  tests::text_generator generator;
  for (int i = 0; i < 2'000; ++i) {
    auto has = awkward_text(generator);
    auto other = awkward_text(generator);
    auto batch
      = tests::order_event({{"not", has, {}, {}}, {"other", other, {}, {}}});
    auto x = random_dialect(generator, has, other, 3);
    json::object spec;
    spec["filters"].emplace_array().push_back(x.filter);
    INFO(json::serialize(spec) << " on " << has);
    auto filter = filter_of_spec(spec).value();
    REQUIRE(filter.matches(batch[0]) == x.matches);
    REQUIRE(event_filter::parse(x.cesql).value().matches(batch[0])
            == x.matches);
    for (const auto& y : filter.required_attributes())
      REQUIRE(
        (!x.matches || attribute_text(batch[0], y.name) == y.values.at(0)));
  }
}

} // namespace eventd::actors
