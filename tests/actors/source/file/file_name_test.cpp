// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/file_name.hpp"

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE("patterns match as in a shell", "[source][files]") {
  CHECK(matches("*", "a.csv"));
  CHECK(matches("*.csv", "a b.csv"));
  CHECK(matches("app-[0-9]?.log", "app-12.log"));
  CHECK(matches(".*", ".hidden"));
  CHECK_FALSE(matches("*", ".hidden"));
  CHECK_FALSE(matches("*.csv", "a.csv.part"));
  CHECK_FALSE(matches("[", "a"));
}

TEST_CASE("any name becomes text, and comes back", "[source][files]") {
  for (const auto* name :
       {"a.txt", "a b%20.txt", "new\nline", "caf\xe9", "é"}) {
    INFO(name);
    CHECK(from_url_part(to_url_part(name)) == name);
  }
  CHECK(to_url_part("a b\n\xe9.txt") == "a%20b%0A%E9.txt");
  CHECK(from_url_part("%zz") == "%zz");
  CHECK(shown_name("é b.txt") == "é b.txt");
  CHECK(shown_name("a\nb") == "a%0Ab");
  CHECK(shown_name("caf\xe9") == "caf%E9");
  CHECK(file_url("/in/a b") == "file:///in/a%20b");
}

TEST_CASE("a rotated name tells the name of its log", "[source][files]") {
  auto is_of = [](const char* name, const char* log) {
    return std::ranges::count(names_before_rotation(name), log) > 0;
  };
  for (const auto* name : {"app.log.1", "app.log-20260102", "app.log~",
                           "app.1.log", "app-2026-01-02.log"})
    CHECK(is_of(name, "app.log"));
  for (const auto* name : {"app.log", "app1.log", "app-error.log", "app.logs"})
    CHECK_FALSE(is_of(name, "app.log"));
  for (const auto* name : {"app.log.20260102-030405", "app-2026-01-02.log"})
    CHECK(is_numbered(name, "app.log"));
  for (const auto* name : {"app.log", "app.log.1.gz", "app.log~", "app1.log"})
    CHECK_FALSE(is_numbered(name, "app.log"));
}

TEST_CASE("a digest tells texts and their borders apart", "[source][files]") {
  CHECK(short_digest({"a", "b"}).size() == 16);
  CHECK(short_digest({"a", "b"}) == short_digest({"a", "b"}));
  CHECK(short_digest({"a", "b"}) != short_digest({"ab", ""}));
}
