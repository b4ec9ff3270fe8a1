// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/eventctl/command.hpp"

using namespace eventd;
using tests::fake_server;
using tools::exit_code;

TEST_CASE("read fixes the end of all partitions before it reads the first",
          "[eventctl][partitions]") {
  fake_server server{[](const fake_server::request& x) -> fake_server::reply {
    if (x.target().find("partition=sealed") != std::string::npos)
      return {fake_server::answer(400, R"({"field":"partition"})")};
    if (x.target().find("partition=") == std::string::npos)
      return {
        fake_server::answer(400, R"({"field":"partition","partitions":2})")};
    return {fake_server::answer(
      200, "",
      "Eventd-Epoch: 3\r\nEventd-Next-Offset: 1\r\nEventd-End-Offset: 5\r\n")};
  }};
  CHECK(tests::run_command(server, {"read", "a/channel/b"}).code
        == exit_code::ok);
  auto seen = server.seen();
  REQUIRE(seen.size() == 6);
  CHECK(seen[4].ends_with("?from=earliest&to=5&epoch=3&partition=0"));
  CHECK(seen[5].ends_with("?from=earliest&to=5&epoch=3&partition=1"));
  for (const auto* verb : {"read", "watch"}) {
    auto refused = tests::run_command(server, {verb, "a/b", "--from", "2"});
    CHECK(refused.code == exit_code::refused);
    CHECK(refused.err.find("--partition") != std::string::npos);
  }
}

TEST_CASE("publish prints only the offsets that it knows",
          "[eventctl][partitions]") {
  for (auto [headers, printed] :
       {std::pair{"Eventd-Offset: 7\r\nEventd-Count: 2\r\n", "7\n8\n"},
        {"Eventd-Offset: 7\r\nEventd-Count: 2\r\nEventd-Partition: 1\r\n",
         "7\n"},
        {"Eventd-Count: 2\r\n", ""}}) {
    fake_server server{[wire = fake_server::answer(202, "", headers)](auto&) {
      return fake_server::reply{wire};
    }};
    auto done = tests::run_command(server, {"publish", "a/kafkasinks/b"});
    CHECK(done.code == exit_code::ok);
    CHECK(done.out == printed);
  }
}
