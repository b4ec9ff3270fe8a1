// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/evaluation.hpp"

#include <array>

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/base/filter/samples.hpp"

// The numbers in the names are sections of CloudEvents SQL 1.0.
namespace eventd::actors::cesql {

namespace {

constexpr auto order_data = R"({"n": 100, "total": 100.5, "a.b": true,
  "nil": null, "big": 9007199254740993, "items": [0, {"and_so": "\u00e9"}]})";

/// Returns the value, with quotes if it is a string, or the kind of the error.
std::string outcome_of(std::string_view text,
                       std::string_view data = order_data) {
  constexpr std::array errors{"",        "math",     "cast",
                              "missing", "function", "generic",
                              "null",    "not JSON", "not stored"};
  auto batch
    = tests::order_event({{"hops", "3", attribute_type::integer, {}},
                          {"urgent", "true", attribute_type::boolean, {}},
                          {"header", "a", attribute_type::header, {}},
                          {"2nd", "b", {}, {}},
                          {"in", "c", {}, {}}},
                         data);
  auto root = parse(text);
  if (!root)
    return root.error().detail;
  auto event = batch[0];
  evaluation run{event};
  auto x = run.of(*root);
  if (run.missed_in_or)
    return "missing";
  if (run.error != error_kind::none)
    return errors.at(static_cast<size_t>(run.error));
  REQUIRE((root->reads_event() || x.is == root->is));
  std::string out{run.cast(x, type::string).text};
  return x.is == type::string ? '\'' + out + '\'' : out;
}

void check_outcomes(std::initializer_list<std::array<const char*, 2>> rows) {
  for (const auto& row : rows) {
    INFO(row[0]);
    CHECK(outcome_of(row[0]) == row[1]);
  }
}

/// Each `#` of a form is replaced with another expression.
std::string random_expression(tests::text_generator& generator, int depth) {
  if (depth == 0)
    return generator.one_of({"0", "2", "-1", "-2147483648", "1.5", "TRUE",
                             "false", "''", "'ü''s'", "'4'", "id", "hops",
                             "urgent", "absent", "data.n", "data['a.b']",
                             "EXISTS `in`"});
  auto form = generator.one_of({"# AND #",
                                "# or #",
                                "# XOR #",
                                "# = #",
                                "# <> #",
                                "# <= #",
                                "# + #",
                                "#-#",
                                "# * #",
                                "# / #",
                                "# % #",
                                "NOT #",
                                "-#",
                                "# LIKE '%_'",
                                "# NOT IN (#, #)",
                                "ABS(#)",
                                "TRY(#)",
                                "LENGTH(#)",
                                "UPPER(#)",
                                "TRIM(#)",
                                "RIGHT(#, #)",
                                "SUBSTRING(#, #, #)",
                                "CONCAT_WS(#, #, #)"});
  std::string out;
  for (auto c : form)
    out += c == '#' ? random_expression(generator, generator.next() % depth)
                    : std::string{c};
  return generator.next() % 2 ? '(' + out + ')' : out;
}

} // namespace

TEST_CASE("CESQL reads literals and attributes with their types (2.2, 3.2)",
          "[filter]") {
  check_outcomes({
    {"tRuE", "true"},
    {"False", "false"},
    {"007", "7"},
    {"+5", "5"},
    {"2147483647", "2147483647"},
    {"-2147483648", "-2147483648"},
    {"''", "''"},
    {"'it''s'", "'it's'"},
    {R"('it\'s')", "'it's'"},
    {R"("a\"b'")", R"('a"b'')"},
    {R"('a\n\\')", R"('a\n\\')"},
    {"id", "'7'"},
    {"TYPE", "'order.paid'"},
    {"source", "'/shop'"},
    {"specversion", "'1.0'"},
    {"hops", "3"},
    {"urgent", "true"},
    {"2nd", "'b'"},
    {"`in`", "'c'"},
    {"absent", "missing"},
    {"absent != 'a'", "missing"},
    {"1 / absent", "missing"},
    {"absent / 0", "missing"},
    {"header", "missing"},
  });
}

TEST_CASE("CESQL computes with booleans (3.4.1, 3.4.2)", "[filter]") {
  check_outcomes({
    {"NOT urgent", "false"},
    {"NOT FALSE", "true"},
    {"urgent = TRUE", "true"},
    {"urgent != TRUE", "false"},
    {"urgent <> FALSE", "true"},
    {"urgent AND TRUE", "true"},
    {"urgent AND FALSE", "false"},
    {"FALSE AND absent", "false"},
    {"urgent AND absent", "missing"},
    {"FALSE OR urgent", "true"},
    {"FALSE OR FALSE", "false"},
    {"urgent OR absent", "true"},
    {"absent OR urgent", "missing"},
    {"urgent XOR TRUE", "false"},
    {"urgent XOR FALSE", "true"},
    {"FALSE XOR FALSE", "false"},
    {"urgent XOR absent", "missing"},
  });
}

TEST_CASE("CESQL computes with integers of 32 bits (3.4.1, 3.4.2, 3.5.2)",
          "[filter]") {
  check_outcomes({
    {"-hops", "-3"},           {"--3", "3"},
    {"hops = 3", "true"},      {"hops != 3", "false"},
    {"hops <> 4", "true"},     {"hops < 3", "false"},
    {"hops < 4", "true"},      {"hops <= 3", "true"},
    {"hops <= 2", "false"},    {"hops > 3", "false"},
    {"hops > 2", "true"},      {"hops >= 3", "true"},
    {"hops >= 4", "false"},    {"hops * -4", "-12"},
    {"-7 / 2", "-3"},          {"7 / 0", "math"},
    {"-7 % 4", "-3"},          {"7 % -4", "3"},
    {"7 % 0", "math"},         {"hops+4", "7"},
    {"hops-4", "-1"},          {"2147483647 + 1", "math"},
    {"65536 * 65536", "math"}, {"-2147483648 / -1", "math"},
    {"-2147483648 % -1", "0"}, {"ABS(-6)", "6"},
    {"ABS(6)", "6"},           {"ABS(-2147483648)", "math"},
  });
}

TEST_CASE("CESQL compares texts, patterns and sets (3.4.2 to 3.4.5)",
          "[filter]") {
  check_outcomes({
    {"type = 'order.paid'", "true"},    {"type = 'Order.paid'", "false"},
    {"type != 'order.%'", "true"},      {"id <> '7'", "false"},
    {"type LIKE 'order.%'", "true"},    {"type LIKE 'ORDER.%'", "false"},
    {"type LIKE '%r_p%'", "true"},      {"type NOT LIKE '%paid'", "false"},
    {R"('5%' LIKE '_\%')", "true"},     {"hops LIKE '_'", "true"},
    {"absent NOT LIKE 'a'", "missing"}, {"EXISTS id", "true"},
    {"EXISTS specversion", "true"},     {"EXISTS absent", "false"},
    {"NOT EXISTS absent", "true"},      {"absent = EXISTS id", "missing"},
    {"hops IN (1, 1 + 2)", "true"},     {"hops IN (4)", "false"},
    {"hops NOT IN (4, 5)", "true"},     {"hops IN ('03')", "true"},
    {"'03' IN (hops)", "false"},        {"hops IN ('x')", "cast"},
  });
}

TEST_CASE("the string functions of CESQL count characters (3.5.1)",
          "[filter]") {
  check_outcomes({
    {"LENGTH('añ€')", "3"},
    {"length ('')", "0"},
    {"CONCAT()", "''"},
    {"CONCAT(id, 1, TRUE, UPPER('x'), id)", "'71trueX7'"},
    {"CONCAT_WS('-')", "''"},
    {"CONCAT_WS(0, '', 'a', 1)", "'0a01'"},
    {"LOWER('ÄBΩ1𐐀')", "'äbω1𐐨'"},
    {"UPPER('äbω€')", "'ÄBΩ€'"},
    {"TRIM('\t\u3000a b\u00a0 ')", "'a b'"},
    {"TRIM(' \x1f')", "'\x1f'"},
    {"TRIM('  ')", "''"},
    {"LEFT('añ€', 2)", "'añ'"},
    {"LEFT(id, 9)", "'7'"},
    {"LEFT(id, -1)", "function"},
    {"RIGHT('añ€', 2)", "'ñ€'"},
    {"RIGHT(id, 9)", "'7'"},
    {"RIGHT(id, -1)", "function"},
    {"SUBSTRING('añ€', 3)", "'€'"},
    {"SUBSTRING('añ€', -3)", "'añ€'"},
    {"SUBSTRING('añ€', 0)", "''"},
    {"SUBSTRING('añ€', 4)", "function"},
    {"SUBSTRING('añ€', -4)", "function"},
    {"SUBSTRING('añ€', 2, 1)", "'ñ'"},
    {"SUBSTRING('añ€', -2, 9)", "'ñ€'"},
    {"SUBSTRING('añ€', 0, 1)", "''"},
    {"SUBSTRING('añ€', 1, -1)", "function"},
  });
}

TEST_CASE("CESQL goes by precedence, and then from left to right (3.6)",
          "[filter]") {
  check_outcomes({
    {"2 + 3 * 4", "14"},
    {"(2 + 3) * 4", "20"},
    {"9 - 3 - 2", "4"},
    {"12 / 2 * 3", "18"},
    {"3 = 1 + 2", "true"},
    {"5 * 2 IN (2)", "5"},
    {"-hops LIKE '-3'", "true"},
    {"NOT type = 'a'", "cast"},
    {"FALSE AND FALSE = FALSE", "false"},
    {"TRUE OR TRUE AND FALSE", "false"},
    {"FALSE AND TRUE OR TRUE", "true"},
  });
}

TEST_CASE("CESQL casts between all its types (3.7)", "[filter]") {
  check_outcomes({
    {"STRING(-012)", "'-12'"},
    {"STRING(-0)", "'0'"},
    {"STRING(1000000)", "'1000000'"},
    {"STRING(FALSE)", "'false'"},
    {"BOOL(0)", "false"},
    {"BOOL(-2)", "true"},
    {"BOOL('tRUE')", "true"},
    {"BOOL('False')", "false"},
    {"BOOL('1')", "cast"},
    {"INT('+12')", "12"},
    {"INT('-12')", "-12"},
    {"INT('+-1')", "cast"},
    {"INT('')", "cast"},
    {"INT(' 1')", "cast"},
    {"INT('1.0')", "cast"},
    {"INT('1e3')", "cast"},
    {"INT('2147483648')", "cast"},
    {"INT(urgent)", "1"},
    {"INT(FALSE)", "0"},
    {"'07' = 7", "true"},
    {"7 = '07'", "false"},
    {"'True' = urgent", "true"},
    {"urgent = 'True'", "false"},
    {"hops = TRUE", "true"},
    {"TRUE = hops", "false"},
    {"id < '10'", "true"},
    {"'a' < 'b'", "cast"},
    {"id + urgent", "8"},
    {"NOT hops", "false"},
    {"LENGTH(-10)", "3"},
  });
}

TEST_CASE("a filter reads JSON data by its path", "[filter]") {
  check_outcomes({
    {"data.n", "100"},
    {"data.N", "null"},
    {"data.items[1].and_so", "'é'"},
    {"data['a.b']", "true"},
    {"data.items[2]", "null"},
    {"data.items.0", "null"},
    {"data[0]", "null"},
    {"data.n.n", "null"},
    {"data.nil", "null"},
    {"data.items", "cast"},
    {"EXISTS data.items", "true"},
    {"EXISTS data.nil", "false"},
    {"data.total > 100", "true"},
    {"data.total < 100.75", "true"},
    {"data.total = 100", "false"},
    {"data.total = 100.50", "true"},
    {"data.n IN (0.5, 100)", "true"},
    {"data.total + 1", "cast"},
    {"data.big > 5000000000.0", "true"},
    {"STRING(data.big)", "'9007199254740993'"},
    {"'19.99' < 20.0", "true"},
    {"data LIKE '%items%'", "true"},
    {"TRY(data.x = 1) OR urgent", "true"},
    {"TRY(data.n = 100)", "true"},
    {"TRY('true')", "false"},
  });
}

TEST_CASE("a missing field is unknown, as NULL is in SQL", "[filter]") {
  check_outcomes({
    {"data.x = 1 OR TRUE", "true"},
    {"data.x = 1 OR FALSE", "null"},
    {"data.nil = 1 AND FALSE", "false"},
    {"data.nil = 1 AND TRUE", "null"},
    {"NOT (data.x = 1)", "null"},
    {"NOT (data.x = 1 AND FALSE)", "true"},
    {"data.x = 1 XOR TRUE", "null"},
    {"LOWER(data.x) != 'a'", "null"},
    {"100 IN (data.x, data.n)", "true"},
    {"7 NOT IN (data.x, data.n)", "null"},
    {"data.x = 1 OR type > 1", "cast"},
    {"TRY(data.x = 1 OR TRUE)", "true"},
    {"TRY(absent = 1 OR TRUE)", "false"},
    {"eventdoffset > 1", "not stored"},
  });
}

TEST_CASE("TYPEOF names the types of JSON", "[filter]") {
  check_outcomes({
    {"TYPEOF(data.n)", "'number'"},
    {"TYPEOF(data.total)", "'number'"},
    {"TYPEOF(data.items[1].and_so)", "'string'"},
    {"TYPEOF(data['a.b'])", "'boolean'"},
    {"TYPEOF(data.items)", "'array'"},
    {"TYPEOF(data.items[1])", "'object'"},
    {"TYPEOF(data.nil)", "'null'"},
    {"TYPEOF(data.x)", "'null'"},
    {"TYPEOF(id)", "'string'"},
    {"TYPEOF(hops)", "'number'"},
    {"TYPEOF(absent)", "missing"},
  });
}

TEST_CASE("data that is not JSON has no members", "[filter]") {
  for (const auto* data : {"", "n", R"({"n": 1)", "\xff"}) {
    CHECK(outcome_of("data.n") == "100");
    CHECK(outcome_of("data.n", data) == (*data == '\0' ? "null" : "not JSON"));
    CHECK(outcome_of("EXISTS data.n", data) == "false");
    CHECK(outcome_of("id", data) == "'7'");
  }
}

TEST_CASE("an evaluation that costs too much ends with an error", "[filter]") {
  const std::string data(400'000, 'a');
  auto slow = "data LIKE '%" + tests::repeat_text("a_", 500) + "b%'";
  CHECK(outcome_of("data LIKE '%a_b%'", data) == "false");
  CHECK(outcome_of("NOT TRY(" + slow + ')', data) == "generic");
  CHECK(outcome_of("LENGTH(CONCAT(data, data))", data) == "800000");
  CHECK(outcome_of("CONCAT(data, data, data)", data) == "generic");
}

TEST_CASE("random expressions print, evaluate and short-circuit", "[filter]") {
  tests::text_generator generator;
  for (int i = 0; i < 2'000; ++i) {
    auto text = '(' + random_expression(generator, 5) + ')';
    INFO(text);
    auto root = parse(text).value();
    REQUIRE((parse(print(root)).value() == root));
    REQUIRE(outcome_of(print(root)) == outcome_of(text));
    REQUIRE(outcome_of("FALSE AND " + text) == "false");
    REQUIRE(outcome_of("TRUE OR " + text) == "true");
    REQUIRE(outcome_of("TRUE AND " + text) == outcome_of("BOOL" + text));
  }
}

} // namespace eventd::actors::cesql
