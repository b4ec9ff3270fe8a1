// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/resume_token.hpp"

#include <filesystem>

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::replay;

namespace {

resume_token some_token() {
  return {"http://h", "a/b", "3", 120, "500", "file:x", 4'096, {120, 4'096, 1}};
}

} // namespace

TEST_CASE("a token is read back as it was written", "[replay][resume]") {
  auto x = token_from_json(to_json(some_token()));
  REQUIRE(x.has_value());
  CHECK(*x == some_token());
}

TEST_CASE("a token that is damaged or newer is refused", "[replay][resume]") {
  CHECK(token_from_json("").error() == ec::invalid_config);
  CHECK(token_from_json(R"({"version":2})").error() == ec::invalid_config);
  CHECK(token_from_json(R"({"version":1,"next":-1})").error()
        == ec::invalid_config);
}

TEST_CASE("a token of another target is refused", "[replay][resume]") {
  options now;
  now.server.name = "http://h";
  now.channel = {"a", "b"};
  now.typed.output = "x";
  CHECK(check_matches(some_token(), now).has_value());
  now.typed.output = "y";
  CHECK(check_matches(some_token(), now).error() == ec::invalid_config);
  now.typed.output = "x";
  now.channel.name = "c";
  CHECK(check_matches(some_token(), now).error() == ec::invalid_config);
}

TEST_CASE("a token on disk is replaced whole, and its absence is no error",
          "[replay][resume]") {
  auto path = (std::filesystem::temp_directory_path()
               / ("eventd-token-" + std::to_string(getpid())))
                .string();
  std::filesystem::remove(path);
  CHECK(load_token(path)->has_value() == false);
  REQUIRE(save_token(path, some_token()).has_value());
  CHECK(**load_token(path) == some_token());
  CHECK_FALSE(std::filesystem::exists(path + ".new"));
  std::filesystem::remove(path);
  CHECK(save_token("/nowhere/x", some_token()).error() == ec::io_error);
}

TEST_CASE("older tools refuse a token with missing events",
          "[replay][resume]") {
  auto token = some_token();
  CHECK(to_json(token).starts_with(R"({"version":1,)"));
  token.missing = {{0, 7}, {0, 119}};
  CHECK(to_json(token).starts_with(R"({"version":3,)"));
  CHECK(token_from_json(to_json(token)).value() == token);
  token.spans = {{{tools::sealed_log, "1", 0, 9}, 9},
                 {{0, "2", 0, 200}, 150},
                 {{1, "3", 0, 500}, 120}};
  token.missing.emplace(tools::sealed_log, 7);
  token.missing.emplace(1, 7);
  CHECK(to_json(token).starts_with(R"({"version":4,)"));
  CHECK(token_from_json(to_json(token)).value() == token);
  token.missing.emplace(2, 7);
  CHECK_FALSE(token_from_json(to_json(token)).has_value());
}

TEST_CASE("a token of 0.13 has read its partitions in turn",
          "[replay][resume]") {
  auto token = token_from_json(
    R"({"version":2,"source":"s","channel":"a/b","epoch":"3","next":4,)"
    R"("to":"9","target":"t","output_bytes":0,"events":0,"bytes":0,)"
    R"("failures":0,"partition":1,"spans":[)"
    R"({"epoch":"3","from":"1","first":1,"end":8},)"
    R"({"epoch":"3","from":"2","first":2,"end":9},)"
    R"({"epoch":"3","from":"3","first":3,"end":7}]})");
  CHECK(token.value().spans
        == std::vector<open_span>{
          {{0, "3", 1, 8}, 8}, {{1, "3", 2, 9}, 4}, {{2, "3", 3, 7}, 3}});
  CHECK_FALSE(token->partition);
}

TEST_CASE("a token continues its own range only", "[replay][resume]") {
  options now{.typed = {.since = "1h"}};
  resume_token token;
  name_command(token, now);
  CHECK(check_matches(token, now).has_value());
  now.typed.last = 1;
  CHECK_FALSE(check_matches(token, now).has_value());
  now.typed = {};
  CHECK(check_matches(token, now).has_value());
}
