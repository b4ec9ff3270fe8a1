// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/paced_filter.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE("a costly verdict needs a job, and is the same as without one",
          "[filter]") {
  auto large = tests::one_event("1", R"({"n":1,"s":")"
                                       + std::string(1'100'000, 'a') + "\"}");
  auto small = tests::one_event("1", R"({"n":1})");
  const log_offset at{0};
  for (const auto* text :
       {"data LIKE '%a_a%'", "data LIKE '%b%'", "data.n = 1", "data.x = 1",
        "NOT TRY(data.n = 1)", "EXISTS data.n"}) {
    CAPTURE(text);
    auto filter = event_filter::parse(text).value();
    paced_filter paced{filter};
    CHECK(paced.verdict(small[0], at) == filter.evaluate(small[0]));
    CHECK_FALSE(paced.verdict(large[0], at).has_value());
    paced.learn(paced.job_for({large}, at).run());
    CHECK(paced.verdict(large[0], at) == filter.evaluate(large[0]));
    paced.forget();
    CHECK_FALSE(paced.verdict(large[0], at).has_value());
  }
}

TEST_CASE("a job tells its last error", "[filter]") {
  auto first = tests::one_event("1");
  auto last = first;
  last.first_offset = log_offset{1};
  paced_filter paced{event_filter::parse("1 / (LENGTH(id) - 1) = 1").value()};
  CHECK(paced.job_for({first, last}, {}).run().problem.starts_with("offset 1"));
}

TEST_CASE("many cheap verdicts use a turn up, too", "[filter]") {
  auto event = tests::one_event("1");
  paced_filter paced{event_filter::parse("1 = 2 OR 2 = 3").value()};
  size_t verdicts = 0;
  while (verdicts < filter_turn_steps && paced.verdict(event[0], {}))
    ++verdicts;
  CHECK(verdicts > 10'000);
  CHECK(verdicts < filter_turn_steps);
  paced.begin_turn();
  CHECK(paced.verdict(event[0], {}) == filter_verdict::no_match);
}

} // namespace eventd::actors
