// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/origin_reply.hpp"

#include <map>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("the reason of a refusal is quoted in whatever form it comes",
          "[source][origin]") {
  const std::map<std::string, std::string> table{
    {R"({"kind":"Status","message":"no\nright"})", ": no right"},
    {R"({"error":{"message":"Not today"}})", ": Not today"},
    {R"({"error":"invalid_grant","error_description":"Old key"})", ": Old key"},
    {R"({"error":"invalid_grant"})", ": invalid_grant"},
    {R"({"message":"Validation Failed","errors":[{"message":"No URL"}]})",
     ": Validation Failed: No URL"},
    {"Too many requests.\r\n", ": Too many requests."},
    {"<html><h1>502 Bad Gateway</h1></html>", ": 502 Bad Gateway"},
    {std::string(199, 'a') + "éé", ": " + std::string(199, 'a') + "é"},
    {"{}", ""},
    {"", ""},
  };
  for (const auto& [body, reason] : table)
    CHECK(quoted_reason(body) == reason);
}

TEST_CASE("an origin can ask for a pause of up to an hour",
          "[source][origin]") {
  auto pause_ms = [](const char* value) {
    return retry_after_in({429, {{"retry-after", value}}, "", true});
  };
  CHECK(pause_ms("7") == 7'000);
  CHECK(pause_ms("18446744073709551615") == 3'600'000);
  CHECK(pause_ms("soon") == 0);
}

} // namespace eventd::actors
