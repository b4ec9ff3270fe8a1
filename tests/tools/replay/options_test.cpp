// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/options.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tools/replay/headers.hpp"

using namespace eventd;
using namespace eventd::replay;

namespace {

/// Checks the flags at two hours after 1970.
result<options> checked_flags(raw_options x) {
  if (x.data_dir.empty())
    x.server.url = "http://127.0.0.1:1";
  if (x.through.empty())
    x.channel = "orders";
  return check(x, 7'200'000);
}

} // namespace

TEST_CASE("a replay begins where its flags say", "[replay][options]") {
  auto start = [](const char* from, const char* since = "") {
    auto x = checked_flags({.from = from, .since = since, .output = "-"});
    return x ? x->epoch + '|' + x->from + '|' + x->to : "refused";
  };
  CHECK(start("") == "|earliest|");
  CHECK(start("3:120") == "3|120|");
  CHECK(start("10:030") == "10|30|");
  CHECK(start("2026-01-31T12:00:00Z") == "|2026-01-31T12:00:00Z|");
  CHECK(start("", "1h") == "|1970-01-01T01:00:00Z|");
  for (const auto* unclear : {"yesterday", "09:30", "04:00", "10:30", " "}) {
    CHECK(start(unclear) == "refused");
    CHECK(start("", unclear) == "refused");
  }
}

TEST_CASE("a flag that cannot apply is refused with the reason",
          "[replay][options]") {
  const std::vector<std::pair<raw_options, std::string>> cases{
    {{}, "exactly one"},
    {{.is_dry_run = true}, ""},
    {{.into = "a", .output = "-"}, "exactly one"},
    {{.from = "1h", .output = "-"}, "write --since 1h"},
    {{.from = "1", .since = "1h", .output = "-"}, "not both"},
    {{.since = "1h", .to = "1970-01-01T00:01:00Z", .output = "-"}, "reversed"},
    {{.output = "-", .parallel = 2}, "makes none"},
    {{.output = "a", .resume = "a"}, "different files"},
    {{.output = "-", .detaches = true}, "need --through"},
    {{.into = "a", .parallel = 2, .headers = {"A: b"}}, ""},
    {{.into = "a", .headers = {"Authorization: b"}}, "your own token"},
    {{.data_dir = "d", .output = "-"}, ""},
    {{.data_dir = "d", .into = "a"}, "running server"},
    {{.server = {"s"}, .data_dir = "d", .output = "-"}, "together"},
    {{.through = "s"}, "where the replay begins"},
    {{.last = 1, .through = "s", .speed = "5/s"}, ""},
    {{.last = 1, .through = "s", .speed = "2x"}, "whole number"},
    {{.last = 1, .through = "s", .speed = "0.5/s"}, "whole number"},
    {{.last = 1, .through = "s", .headers = {"A: b"}}, "no --header"},
    {{.last = 1, .through = "s", .resume = "r"}, "no --resume"},
    {{.data_dir = "d", .last = 1, .through = "s"}, "running server"},
    {{.through = "s", .cancel = "r"}, ""},
    {{.through = "s", .is_dry_run = true, .cancel = "r"}, "start no replay"},
    {{.through = "s", .lists = true, .cancel = "r"}, "only one"},
  };
  for (const auto& [flags, reason] : cases) {
    auto x = checked_flags(flags);
    auto detail = x ? "" : x.error().detail;
    INFO(reason << " / " << detail);
    CHECK((reason.empty() ? x.has_value() : x.error() == ec::invalid_config));
    CHECK(detail.find(reason) != detail.npos);
  }
}

TEST_CASE("an extra header cannot change the request or the event's identity",
          "[replay][options]") {
  CHECK(with_headers({{"a", "0"}, {"c", "3"}},
                     read_headers({"A: 1", "B:x: y"}).value())
        == tools::header_list{{"c", "3"}, {"A", "1"}, {"B", "x: y"}});
  for (const auto* bad :
       {"secret", ": secret", "A b: secret", "A: ", "Host: a",
        "A: secret\r\nB: c", "Content-Length: 0", "Ce-Id: 1"}) {
    auto x = read_headers({bad});
    REQUIRE_FALSE(x.has_value());
    CHECK(x.error().detail.find("secret") == std::string::npos);
  }
}
