// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/read_query.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("an empty query reads from the earliest event without waiting",
          "[gateway][read_query]") {
  auto x = parse_read_query("");
  REQUIRE(x.has_value());
  CHECK(x->from == position{position::kind::earliest, 0});
  CHECK_FALSE(x->to.has_value());
  CHECK_FALSE(x->limit.has_value());
  CHECK(x->wait_ms == 0);
  CHECK_FALSE(x->epoch.has_value());
}

TEST_CASE("all parameters of a read are understood", "[gateway][read_query]") {
  auto x = parse_read_query(
    "from=42&to=2026-01-02T03:04:05.678Z&limit=10000&wait=60&epoch=3");
  REQUIRE(x.has_value());
  CHECK(x->from == position{position::kind::offset, 42});
  CHECK(x->to == position{position::kind::time, 1'767'323'045'678});
  CHECK(x->limit == 10'000);
  CHECK(x->wait_ms == 60'000);
  CHECK(x->epoch == 3);
  CHECK(parse_read_query("from=latest")->from.what == position::kind::latest);
  // A plus in a zone may come as it is or encoded.
  CHECK(parse_read_query("from=1970-01-01T01:00:01%2B01:00")->from
        == position{position::kind::time, 1'000});
  CHECK(parse_read_query("from=1970-01-01T01:00:01+01:00")->from
        == position{position::kind::time, 1'000});
}

TEST_CASE("a parameter that can not be used is refused by its name",
          "[gateway][read_query]") {
  struct row {
    const char* query;
    const char* field;
  };
  for (auto [query, field] : std::initializer_list<row>{
         {"filter=1", "filter"},
         {"from=", "from"},
         {"from=-1", "from"},
         {"from=yesterday", "from"},
         {"from=0206-03-01T09:00:00Z", "from"},
         {"from=1969-12-31T23:59:59.999Z", "from"},
         {"from=18446744073709551616", "from"},
         {"to=x", "to"},
         {"limit=0", "limit"},
         {"limit=10001", "limit"},
         {"limit=9223372036854775807", "limit"},
         {"limit=1e3", "limit"},
         {"wait=61", "wait"},
         {"wait=-1", "wait"},
         {"epoch=x", "epoch"},
         {"from=1&from=2", "from"},
         {"Limit=1", "Limit"},
         {"from=%zz", "from"},
       }) {
    INFO(query);
    auto x = parse_read_query(query);
    REQUIRE_FALSE(x.has_value());
    CHECK(x.error() == ec::invalid_request);
    CHECK(x.error().field == field);
  }
}

TEST_CASE("a seek takes the parameters to and partition, and nothing else",
          "[gateway][read_query]") {
  CHECK(parse_seek_query("to=5")->to == position{position::kind::offset, 5});
  CHECK(parse_seek_query("to=earliest")->to.what == position::kind::earliest);
  CHECK(parse_seek_query("to=5&partition=2")->partition == 2U);
  CHECK(parse_seek_query("").error().field == "to");
  CHECK(parse_seek_query("to=5&from=1").error().field == "from");
  CHECK(parse_seek_query("to=soon").error().field == "to");
}

TEST_CASE("a position has one text that every version reads",
          "[gateway][read_query]") {
  for (auto [typed, text] :
       std::initializer_list<std::pair<const char*, const char*>>{
         {"Earliest", "earliest"},
         {"latest", "latest"},
         {"42", "42"},
         {"2026-01-02 04:04:05+01:00", "2026-01-02T03:04:05Z"},
         {"@1767323045", "2026-01-02T03:04:05Z"},
         {"2026-01-02T03:04:05.5Z", "2026-01-02T03:04:05.500Z"},
         {"1970-01-01T00:00:00Z", "1970-01-01T00:00:00Z"}}) {
    INFO(typed);
    auto x = parse_position(typed);
    REQUIRE(x.has_value());
    CHECK(to_string(*x) == text);
    CHECK(*parse_position(text) == *x);
  }
  auto day = parse_read_query("from=2026-01-02");
  REQUIRE_FALSE(day.has_value());
  CHECK(day.error().detail.find("write 2026-01-02T00:00:00Z")
        != std::string::npos);
}

TEST_CASE("who asks for an offset that is rather a time learns to write one",
          "[gateway][read_query]") {
  auto why = beyond_the_end(log_offset{1'767'323'045}, log_offset{7});
  CHECK(why == ec::offset_out_of_range);
  CHECK(why.offset == 7);
  CHECK(why.detail.find("a time is written such as") != std::string::npos);
  CHECK(beyond_the_end(log_offset{8}, log_offset{7}).detail
        == "offset 8 is beyond the end of the log, 7");
}

TEST_CASE("an event id is an epoch and an offset", "[gateway][read_query]") {
  auto x = parse_event_id("3:41");
  REQUIRE(x.has_value());
  CHECK(x->epoch == 3);
  CHECK(x->next == 42);
  CHECK(parse_event_id("3:-1")->next == 0);
  for (const char* bad : {"", "3", "3:", ":41", "3:x", "3:4:1", "-3:1", "3:-2",
                          "3:18446744073709551615"})
    CHECK_FALSE(parse_event_id(bad).has_value());
}

TEST_CASE("since is a duration or a time, and never a bare number", "[bus]") {
  for (auto text : {"1h", "-1h", "60 min ago", "PT1H", "@3600"})
    CHECK(parse_since(text, 7'200'000).value()
          == position{position::kind::time, 3'600'000});
  CHECK(parse_since("1w", 5).value().value == 0);
  for (auto text : {"", " ", "-", "0", "60", "-60", "09:30", "1M", "earliest",
                    "0001-01-01T00:00:00Z"})
    CHECK(parse_since(text, 0).has_error());
}

TEST_CASE("an end that reads as a time must be near the log", "[bus]") {
  for (uint64_t to : {20'260'131ULL, 20'260'131'120'000ULL, 1'767'323'045ULL,
                      1'767'323'045'678ULL}) {
    CHECK(check_end(log_offset{to}, log_offset{5}).has_error());
    CHECK(check_end(log_offset{to}, log_offset{to - 1'000}).has_value());
  }
  for (uint64_t to :
       {100ULL, 2'000'000'000ULL, 999'999'999ULL, 2'147'483'647ULL})
    CHECK(check_end(log_offset{to}, log_offset{5}).has_value());
}
