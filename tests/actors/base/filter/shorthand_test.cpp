// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/shorthand.hpp"

#include <regex>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/filter/typed_filter.hpp"
#include "tests/actors/base/filter/samples.hpp"

namespace eventd::actors {

TEST_CASE("KEY=VALUE is replaced wherever it is a whole condition",
          "[filter]") {
  for (auto [typed, sql] :
       {std::pair{"data.no=0042", "data.no = '0042'"},
        {"data.no=2024-001", "data.no = '2024-001'"},
        {"data.no=42", "data.no = '42'"},
        {"data.order-id=a", "data['order-id'] = 'a'"},
        {"data.größe[0].a=b", "data['größe'][0]['a'] = 'b'"},
        {"in=a", "`in` = 'a'"},
        {"subject=1.0", "subject = '1.0'"},
        {"a=TRUE", "((TYPEOF(a) = 'boolean' AND a = TRUE) OR a = 'TRUE')"},
        {"type=a.b and (c=1+2 OR d=e)",
         "type = 'a.b' and (c = '1+2' OR d = 'e')"}})
    CHECK(sql_of_typed(typed).value() == sql);
  for (std::string sql :
       {"", "a = b", "a!=b", "a>=b", "1=1", "a+1=2", "a=1 + 2", "a=LOWER(b)",
        "a='b'", "a = 'x AND b=c AND y'", R"(a = 'it\'s OR b=c OR d')"})
    CHECK(sql_of_typed(sql).value() == sql);
  for (auto [typed, why] : {std::pair{"type=a_b.*", R"(type LIKE 'a\_b.%')"},
                            {"TRUE AND data.a=2*3", "no wildcards"},
                            {"order-id=7", "write data.order-id"}})
    CHECK(sql_of_typed(typed).error().detail.contains(why));
}

TEST_CASE("KEY=VALUE selects exactly that text or that number", "[filter]") {
  const std::regex json_number{R"(-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?)"};
  tests::text_generator generator;
  std::vector<std::string> values;
  while (values.size() < 120)
    values.push_back(generator.one_of({"", "", "", "-", "+", "0", "x"})
                     + generator.one_of({"0", "1", "42", "10", "100000"})
                     + generator.one_of({"", "", ".0", ".5", ".50", ".", "e1",
                                         "E+5", "-1", "/2", "%2"}));
  for (const auto& wanted : values) {
    auto filter = parse_typed_filter("data.v=" + wanted).value();
    auto verdict_on = [&](const std::string& json) {
      return filter.evaluate(
        tests::order_event({}, R"({"v":)" + json + '}')[0]);
    };
    auto expected = [](bool is_same) {
      return is_same ? filter_verdict::match : filter_verdict::no_match;
    };
    auto is_number = std::regex_match(wanted, json_number);
    for (const auto& stored : values) {
      INFO(wanted << " and " << stored);
      REQUIRE(verdict_on('"' + stored + '"') == expected(stored == wanted));
      if (std::regex_match(stored, json_number))
        REQUIRE(
          verdict_on(stored)
          == expected(is_number && std::stod(stored) == std::stod(wanted)));
    }
  }
}

} // namespace eventd::actors
