// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/eventctl/command.hpp"

using namespace eventd;
using tests::answering;
using tests::command_outcome;
using tests::fake_server;
using tools::exit_code;

namespace {

constexpr auto one_node
  = R"({"self":1,"nodes":[{"id":1,"address":"127.0.0.1:7001","self":true,)"
    R"("connected":true,"version":"0.1.0","leads":1}],"shards":[{"shard":0,)"
    R"("leader":1,"term":2,"commit":5,"replicas":[{"node":1,)"
    R"("role":"voter","lag":0}]}]})";

command_outcome run(const fake_server& server,
                    const std::vector<std::string>& words,
                    const std::string& input = {}) {
  return tests::run_command(server, words, input);
}

/// What `eventctl WORDS…` says of a line that it can not understand.
std::string refusal_of(const std::vector<std::string>& words) {
  auto x = run(answering(200, "{}"), words);
  CHECK(x.is_misuse());
  return x.err.substr(0, x.err.find('\n'));
}

using lines = std::vector<std::string>;

} // namespace

TEST_CASE("the cluster is shown as two tables", "[eventctl][cluster]") {
  auto server = answering(200, one_node);
  auto x = run(server, {"cluster", "-o", "table"});
  CHECK(x.code == exit_code::ok);
  CHECK(x.out
        == "ID   ADDRESS          STATE   LEADS   VERSION\n"
           "1    127.0.0.1:7001   self    1       0.1.0\n"
           "\n"
           "SHARD   LEADER   TERM   COMMIT   REPLICAS   LAG\n"
           "0       1        2      5        1          0\n");
  CHECK(server.seen() == lines{"GET /v1/cluster"});
}

TEST_CASE("the cluster is shown as JSON and YAML", "[eventctl][cluster]") {
  auto server = answering(200, R"({"self":1})");
  CHECK(run(server, {"cluster", "-o", "json"}).out == "{\n  \"self\": 1\n}\n");
  CHECK(run(server, {"cluster", "-o", "yaml"}).out == "self: 1\n");
}

TEST_CASE("a cluster that can not be shown ends with an error",
          "[eventctl][cluster]") {
  auto none = answering(
    404, R"({"type":"/errors/not_found","detail":"not part of a cluster"})");
  auto x = run(none, {"cluster"});
  CHECK(x.code == exit_code::not_found);
  CHECK(x.out.empty());
  CHECK(x.err.find("not part of a cluster") != std::string::npos);
  auto broken = answering(200, "<html>");
  CHECK(run(broken, {"cluster"}).code == exit_code::error);
}

TEST_CASE("a node is added by its id and address", "[eventctl][cluster]") {
  auto server = answering(200, "{}");
  auto x = run(server, {"cluster", "add", "4=[0::1]:7004"});
  CHECK(x.code == exit_code::ok);
  CHECK(x.out == "node/4 added\n");
  CHECK(server.seen() == lines{"POST /v1/cluster/nodes"});
  CHECK(server.bodies() == lines{R"({"id":4,"address":"[::1]:7004"})"});
}

TEST_CASE("what names no node is refused before the server is asked",
          "[eventctl][cluster]") {
  auto server = answering(200, "{}");
  for (const lines& words : {lines{"add", "127.0.0.4:7001"},
                             {"add", "0=127.0.0.4:7001"},
                             {"add", "4=127.0.0.4"},
                             {"remove", "none", "--yes"},
                             {"replace", "65536"}}) {
    lines all{"cluster"};
    all.insert(all.end(), words.begin(), words.end());
    INFO(words[0] << ' ' << words[1]);
    CHECK(run(server, all).code == exit_code::usage);
  }
  CHECK(server.seen().empty());
}

TEST_CASE("a node is removed only when that is meant", "[eventctl][cluster]") {
  auto server = answering(200, "{}");
  for (const char* typed : {"", "\n", "no\n", "y\n"}) {
    INFO(typed);
    auto x = run(server, {"cluster", "remove", "4"}, typed);
    CHECK(x.code == exit_code::usage);
    CHECK(x.err.find("--yes") != std::string::npos);
  }
  CHECK(server.seen().empty());
  auto asked = run(server, {"cluster", "remove", "4"}, "yes\n");
  CHECK(asked.code == exit_code::ok);
  CHECK(asked.out == "node/4 removed\n");
  auto told = run(server, {"cluster", "remove", "4", "--yes"});
  CHECK(told.code == exit_code::ok);
  CHECK(told.err.empty());
  CHECK(server.seen()
        == lines{"DELETE /v1/cluster/nodes/4", "DELETE /v1/cluster/nodes/4"});
}

TEST_CASE("a node is replaced by its id", "[eventctl][cluster]") {
  auto server = answering(200, R"({"changed":true})");
  auto x = run(server, {"cluster", "replace", "3"});
  CHECK(x.code == exit_code::ok);
  CHECK(x.out == "node/3 replaced\n");
  CHECK(server.seen() == lines{"POST /v1/cluster/nodes/3/replace"});
}

TEST_CASE("a node that needs no replacing is left in its place, which is told",
          "[eventctl][cluster]") {
  auto server = answering(200, R"({"changed":false})");
  auto x = run(server, {"cluster", "replace", "3"});
  CHECK(x.code == exit_code::ok);
  CHECK(x.out == "node/3 is in its place: there is nothing to replace\n");
  // The node that asked for it can not tell.
  auto silent = answering(200, "{}");
  CHECK(run(silent, {"cluster", "replace", "3"}).out
        == "node/3 is in its place\n");
}

TEST_CASE("a change that the cluster refuses is told and is an exit code",
          "[eventctl][cluster]") {
  auto server = answering(
    409, R"({"type":"/errors/conflict","detail":"node 3 is still there"})");
  auto x = run(server, {"cluster", "replace", "3"});
  CHECK(x.code == exit_code::refused);
  CHECK(x.out.empty());
  CHECK(x.err.find("node 3 is still there") != std::string::npos);
}

TEST_CASE("a command line that is not understood is told in the user's words",
          "[eventctl][commands]") {
  CHECK(
    refusal_of({"aply", "-f", "x"})
    == "eventctl: 'aply' is not a command; there are create, update, "
       "apply, get, describe, delete, logs, publish, read, watch, "
       "scheduled, erase, failed, trace, subscription, trigger, members, "
       "call, work, drain, connections, consumers, messages, purge, "
       "cluster, move, backup, reclaim, audit, log-level, kubeconfig, help, "
       "version, completion");
  CHECK(refusal_of({"sub", "stop", "billing"})
        == "eventctl: 'stop' is not a command; there are pause, resume, seek");
  CHECK(refusal_of({"publish", "default/orders", "--typ", "a"})
        == "eventctl: not expected: --typ a");
  CHECK(refusal_of({}) == "eventctl: A subcommand is required");
}

TEST_CASE("a whole event is not sent as the data of another",
          "[eventctl][publish]") {
  auto server = answering(202, "");
  auto x = run(server, {"publish", "default/orders", "--data", "{}",
                        "--content-type", "application/cloudevents+json"});
  CHECK(x.code == exit_code::usage);
  CHECK(x.err.find("--ndjson FILE") != std::string::npos);
  CHECK(server.seen().empty());
}

TEST_CASE("what a file of events does not need is told, and no reason to stop",
          "[eventctl][publish]") {
  // The import looks for stored events on a second connection, which this
  // server takes only when the first has ended.
  fake_server server{[](const auto& request) {
    auto is_read = request.method_string() == "GET";
    return fake_server::reply{fake_server::answer(is_read ? 404 : 202, ""),
                              is_read};
  }};
  auto x = run(server,
               {"publish", "a/b", "--ndjson", "-", "--type", "t",
                "--content-type", "application/cloudevents+json"},
               R"({"specversion":"1.0","id":"1","source":"/s","type":"t"})");
  CHECK(x.code == exit_code::ok);
  CHECK(x.err.find("warning: --type is not used") != std::string::npos);
}

TEST_CASE("a read sends its limit as typed, and no reversed range",
          "[eventctl][read]") {
  auto server = answering(400, "");
  CHECK(run(server, {"read", "a/ch/b", "--limit", "-1"}).code
        == exit_code::refused);
  auto x = run(server, {"read", "a/ch/b", "--from", "5", "--to", "2"});
  CHECK(x.code == exit_code::refused);
  CHECK(x.err.find("the range is reversed") != std::string::npos);
  CHECK(server.seen()
        == lines{"GET /v1/namespaces/a/channels/b/events?limit=-1"});
}

TEST_CASE("following goes on where it stood when the server comes back",
          "[eventctl][read]") {
  int asked = 0;
  fake_server server{[&asked](auto&) {
    switch (++asked) {
    case 1:
      return fake_server::reply{
        fake_server::chunked_head(
          "Eventd-Epoch: 3\r\nEventd-End-Offset: 5\r\n"),
        true};
    case 2:
      return fake_server::reply{fake_server::answer(503, ""), true};
    default:
      return fake_server::reply{fake_server::answer(404, "")};
    }
  }};
  auto x = run(server, {"read", "a/ch/b", "--from", "latest", "--follow"});
  CHECK(x.code == exit_code::not_found);
  auto seen = server.seen();
  REQUIRE(seen.size() == 3);
  CHECK(seen[1].find("?from=5&epoch=3") != std::string::npos);
  CHECK(seen[2] == seen[1]);
}

TEST_CASE("following a server that never answered ends at once",
          "[eventctl][read]") {
  auto server = answering(503, "");
  CHECK(run(server, {"read", "a/ch/b", "--follow"}).code
        == exit_code::unreachable);
  CHECK(server.seen().size() == 1);
}

TEST_CASE("safe-to-stop succeeds only if the cluster says so",
          "[eventctl][cluster]") {
  auto server = answering(200, R"({"nodes":[{"id":1,"safeToStop":true},
    {"id":2,"safeToStop":false,"neededBecause":"node 1 is away"},{"id":3}]})");
  CHECK(run(server, {"cluster", "safe-to-stop", "1"}).code == exit_code::ok);
  auto needed = run(server, {"cluster", "safe-to-stop", "2"});
  CHECK(needed.code == exit_code::error);
  CHECK(needed.err.find("node 1 is away") != std::string::npos);
  CHECK(run(server, {"cluster", "safe-to-stop", "3", "--wait"}).code
        == exit_code::refused);
  CHECK(run(server, {"cluster", "safe-to-stop", "4", "--wait"}).code
        == exit_code::not_found);
}
