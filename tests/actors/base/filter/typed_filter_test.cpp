// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/typed_filter.hpp"

#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

#include "tests/actors/base/filter/samples.hpp"

namespace eventd::actors {

using Catch::Matchers::EndsWith;

TEST_CASE("a typed filter takes what its user means", "[filter]") {
  using enum filter_verdict;
  auto batch = tests::order_event(
    {{"subject", "order-7", {}, {}},
     {"time", "2027-01-01T10:00:00+02:00", {}, {}},
     {"price", "149.99", {}, {}},
     {"own", "x", {}, {}},
     {"other", "x", {}, {}}},
    R"({"total":"149.99","round":"100.00","id":820982911946154508,"in":"EUR",)"
    R"("text":"820982911946154508","low":-9007199254740993,"far":8.5e17})");
  for (auto [typed, verdict] : {std::pair{"subject=order-7", match},
                                {"subject=order-8", no_match},
                                {"type=order.paid", match},
                                {"data.in=EUR", match},
                                {"data.in=USD", no_match},
                                {"TRUE AND (data.in=EUR)", match},
                                {"TRUE AND (subject=order-8)", no_match},
                                {"own=other", no_match},
                                {"own = other", match},
                                {"own=x", match},
                                {"data.total > 100", match},
                                {"100 > data.total", no_match},
                                {"data.round = 100", match},
                                {"data.round IN (5, 100)", match},
                                {"data.text IN (820982911946154508)", match},
                                {"data.in > 100", error},
                                {"price > 100", error},
                                {"price > 100.0", match},
                                {"data.id=820982911946154508", match},
                                {"data.id=820982911946154509", no_match},
                                {"data.text=820982911946154509", no_match},
                                {"data.id < 820982911946154509", match},
                                {"data.id IN (820982911946154507)", no_match},
                                {"data.low < -9007199254740992", match},
                                {"data.far = 850000000000000000", match},
                                {"time > '2027-01-01T07:59:59Z'", match},
                                {"time > '2027-01-01 08:00 UTC'", no_match},
                                {"subject > '2027-01-01T08:00:00Z'", error}}) {
    INFO(typed);
    auto filter = parse_typed_filter(typed).value();
    CHECK(filter.evaluate(batch[0]) == verdict);
    CHECK(event_filter::parse(filter.text()).value() == filter);
    CHECK(typed_filter_warnings(typed).empty());
  }
}

TEST_CASE("a likely mistake in a filter gets the right spelling", "[filter]") {
  for (auto [sql, ending] :
       {std::pair{"NOT type = 'x'", "write NOT (type = 'x')"},
        {"NOT type LIKE 'x%'", "write NOT (type LIKE 'x%')"},
        {"subject = Order-4711", "subject = 'Order-4711'"},
        {"a = 1 AND data.currency != EUR", "data.currency != 'EUR'"},
        {"TRY(NOT type = 'x')", "write NOT (type = 'x')"},
        {"data.no = 2024-101", "data.no = '2024-101'"},
        {"type LIKE 'a*'", "write % instead"},
        {"eventdoffset IN (3, 5)", "from, to and partition instead"},
        {"time > '2027-01-01'", "such as '2026-01-31T12:00:00Z'"}}) {
    INFO(sql);
    auto warnings = filter_warnings(sql);
    REQUIRE(warnings.size() == 1);
    CHECK_THAT(warnings[0], EndsWith(ending));
  }
  for (const auto* sql : {"NOT flag = TRUE", "data.tenant = tenant", "a = b",
                          "subject = id", "size > '10'"})
    CHECK(filter_warnings(sql).empty());
  for (auto [typed, ending] :
       {std::pair{"type = order.paid", "type = 'order.paid'"},
        {"subject=a b", "subject = 'a b'"},
        {"type = order.*", "type LIKE 'order.%'"},
        {"subject IN (-042)", "to compare it as a string"},
        {"data.no = 0042", "to compare it as a string"},
        {"data.no IN (1, 2024-001)", "to compare it as a string"}})
    CHECK_THAT(parse_typed_filter(typed).error().detail, EndsWith(ending));
}

TEST_CASE("an id, subject or type that differs rules an event out",
          "[filter]") {
  auto batch = tests::order_event({});
  for (auto [sql, is_out] : {std::pair{"data.a > 1 AND type = 'other'", true},
                             {"subject = 'a'", true},
                             {"data.a > 1 AND type = 'order.paid'", false},
                             {"subject != 'a'", false},
                             {"tenant = 'a'", false}})
    CHECK(event_filter::parse(sql).value().rules_out(batch[0]) == is_out);
}

} // namespace eventd::actors
