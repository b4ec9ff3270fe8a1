// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/tools/eventctl/command.hpp"

using namespace eventd;
using tests::answering;
using tests::api_server;
using tests::fake_server;
using tests::run_command;
using tools::exit_code;

namespace {

constexpr auto channel_path
  = "GET /apis/messaging.knative.dev/v1/namespaces/default/channels";
constexpr auto imc_path
  = "GET /apis/messaging.knative.dev/v1/namespaces/default/inmemorychannels";

constexpr auto channel_list
  = R"({"kind":"ChannelList","metadata":{"resourceVersion":"7"},"items":)"
    R"([{"metadata":{"name":"orders","resourceVersion":"5"}}]})";

constexpr auto imc_table
  = R"({"kind":"Table","metadata":{"resourceVersion":"7"},)"
    R"("columnDefinitions":[{"name":"Name"},{"name":"Age"},)"
    R"({"name":"Size","priority":1}],"rows":[{"cells":["fast","5m",3]}]})";

} // namespace

TEST_CASE("an empty list names its namespace", "[eventctl][get]") {
  auto server = answering(200, R"({"items":[]})");
  CHECK(run_command(server, {"get", "channels", "-o", "table"}).err
        == "no channels found in namespace default; -A shows those of all "
           "namespaces\n");
  CHECK(run_command(server, {"get", "channels", "-A", "-o", "table"}).err
        == "no channels found\n");
}

TEST_CASE("channels keep their columns, other kinds have the server's",
          "[eventctl][get]") {
  auto server
    = api_server({{channel_path, channel_list}, {imc_path, imc_table}});
  CHECK(run_command(server, {"get", "ch", "-o", "table"}).out
        == "NAME     URL   AGE         READY     REASON   STORAGE   RETENTION  "
           " EVENTS   SIZE\n"
           "orders         <unknown>   Unknown\n");
  CHECK(run_command(server, {"get", "ch", "-o", "wide"}).out
        == run_command(server, {"get", "ch", "-o", "table"}).out);
  CHECK(run_command(server, {"get", "imc", "-o", "table"}).out
        == "NAME   AGE\nfast   5m\n");
  CHECK(run_command(server, {"get", "imc", "-o", "wide"}).out
        == "NAME   AGE   SIZE\nfast   5m    3\n");
  CHECK(run_command(server, {"get", "imc,ch", "-o", "table"}).out
        == "NAME                                         AGE\n"
           "inmemorychannel.messaging.knative.dev/fast   5m\n"
           "\n"
           "NAME                                   URL   AGE         READY     "
           "REASON   STORAGE   RETENTION   EVENTS   SIZE\n"
           "channel.messaging.knative.dev/orders         <unknown>   "
           "Unknown\n");
}

TEST_CASE("names and JSON can be given to other commands", "[eventctl][get]") {
  auto server = api_server({{channel_path, channel_list},
                            {"GET /api/v1/namespaces/default/secrets",
                             R"({"kind":"SecretList","items":[]})"}});
  CHECK(run_command(server, {"get", "ch,secrets", "-o", "name"}).out
        == "channel.messaging.knative.dev/orders\n");
  CHECK(run_command(server, {"get", "ch,secrets", "-o", "yaml"}).out
        == "apiVersion: v1\nkind: List\nitems:\n"
           "  - metadata:\n      name: orders\n      resourceVersion: \"5\"\n"
           "    apiVersion: messaging.knative.dev/v1\n    kind: Channel\n");
}

TEST_CASE("an export has only what its author decides", "[eventctl][get]") {
  auto server = api_server(
    {{channel_path,
      R"({"kind":"ChannelList","apiVersion":"v1","metadata":)"
      R"({"resourceVersion":"7"},"items":[{"metadata":{"name":"orders",)"
      R"("uid":"1","resourceVersion":"5","labels":{"a":"b"},"generation":2},)"
      R"("spec":{"x":1},"status":{"y":2}}]})"}});
  CHECK(run_command(server, {"get", "ch", "-o", "yaml", "--export"}).out
        == "kind: ChannelList\napiVersion: v1\nmetadata: {}\nitems:\n"
           "  - metadata:\n      name: orders\n      labels:\n"
           "        a: b\n    spec:\n      x: 1\n"
           "    apiVersion: messaging.knative.dev/v1\n    kind: Channel\n");
  CHECK(run_command(server, {"get", "ch", "--export"}).is_misuse());
}

TEST_CASE("a long list comes in pages and is shown as one", "[eventctl][get]") {
  auto page = [](const std::string& name, const std::string& next) {
    return R"({"kind":"ChannelList","metadata":{"continue":")" + next
           + R"("},"items":[{"metadata":{"name":")" + name + R"("}}]})";
  };
  fake_server server{[&](auto& asked) {
    std::string target{asked.target()};
    auto body = target == "/apis"         ? tests::discovery_answers::groups
                : target == "/api/v1"     ? tests::discovery_answers::core
                : target.ends_with("/v1") ? tests::discovery_answers::messaging
                : target.ends_with("continue=b%2F1") ? page("b", "")
                                                     : page("a", "b/1");
    return fake_server::reply{fake_server::answer(200, body)};
  }};
  CHECK(
    run_command(server, {"get", "ch", "-o", "name", "-l", "a=b"}).out
    == "channel.messaging.knative.dev/a\nchannel.messaging.knative.dev/b\n");
  CHECK(server.seen().back()
        == std::string{channel_path}
             + "?labelSelector=a%3Db&limit=500&continue=b%2F1");
}

TEST_CASE("contradictory arguments are refused before the server is asked",
          "[eventctl][get]") {
  auto server = api_server({});
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"get", "ch", "a", "-A"},
        {"get", "ch/a", "-A"},
        {"get", "ch", "a", "-l", "x=y"},
        {"describe", "ch"},
        {"delete", "ch"},
        {"delete", "ch", "a", "-f", "x"},
        {"delete"}})
    CHECK(run_command(server, words).is_misuse());
  CHECK(server.seen().empty());
}

TEST_CASE("one missing object does not hide the others", "[eventctl][get]") {
  auto server = api_server({{std::string{channel_path} + "/a",
                             R"({"kind":"Channel","metadata":{"name":"a"}})"}});
  auto x = run_command(server, {"get", "ch", "b", "a", "-o", "name"});
  CHECK(x.code == exit_code::partial);
  CHECK(x.out == "channel.messaging.knative.dev/a\n");
  CHECK(x.err == "error: there is nothing here (not_found)\n");
  CHECK(run_command(server, {"get", "ch", "b"}).code == exit_code::not_found);
}

TEST_CASE("a watch prints the list, then each change, and lists again when "
          "the server has forgotten",
          "[eventctl][watch]") {
  auto change = [](const std::string& type, const std::string& name,
                   const std::string& version) {
    return R"({"type":")" + type + R"(","object":{"metadata":{"name":")" + name
           + R"(","resourceVersion":")" + version + "\"}}}\n";
  };
  int watches = 0;
  fake_server server{[&](auto& asked) {
    std::string target{asked.target()};
    if (target.find("watch=true") == target.npos)
      return fake_server::reply{fake_server::answer(
        200, target == "/apis"         ? tests::discovery_answers::groups
             : target == "/api/v1"     ? tests::discovery_answers::core
             : target.ends_with("/v1") ? tests::discovery_answers::messaging
                                       : channel_list)};
    switch (++watches) {
    case 1:
      return fake_server::reply{
        fake_server::chunked_head()
        + fake_server::chunk(change("ADDED", "new", "8")
                             + change("BOOKMARK", "", "9"))
        + fake_server::chunk("")};
    case 2:
      return fake_server::reply{fake_server::answer(
        410, R"({"kind":"Status","reason":"Expired","message":"too old"})")};
    case 3:
      return fake_server::reply{
        fake_server::chunked_head()
        + fake_server::chunk(change("DELETED", "orders", "10"))
        + fake_server::chunk("")};
    default:
      return fake_server::reply{fake_server::answer(403, "")};
    }
  }};
  auto x = run_command(
    server, {"get", "ch", "-w", "-o", "name", "--output-watch-events"});
  CHECK(x.code == exit_code::refused);
  const std::string kind = "channel.messaging.knative.dev/";
  CHECK(x.out
        == "ADDED " + kind + "orders\nADDED " + kind + "new\nDELETED " + kind
             + "new\nADDED " + kind + "orders\nDELETED " + kind + "orders\n");
  auto seen = server.seen();
  REQUIRE(seen.size() == 9);
  auto is_after = [&](size_t i, const std::string& version) {
    return seen[i].find("&resourceVersion=" + version + "&")
           != std::string::npos;
  };
  CHECK(is_after(4, "7"));
  CHECK(is_after(5, "9"));
  CHECK(is_after(7, "7"));
  CHECK(is_after(8, "10"));
}

TEST_CASE("a watch of a table repeats no header", "[eventctl][watch]") {
  int asked_imc = 0;
  fake_server server{[&](auto& asked) {
    std::string target{asked.target()};
    if (target.find("watch=true") != target.npos && asked_imc++ > 0)
      return fake_server::reply{fake_server::answer(403, "")};
    if (asked_imc > 0)
      return fake_server::reply{fake_server::answer(
        200, R"({"type":"MODIFIED","object":{"kind":"Table","rows":[{"cells":)"
             R"(["a","6m",3],"object":{"metadata":{"resourceVersion":"8"}}}]}})"
             "\n")};
    return fake_server::reply{fake_server::answer(
      200, target == "/apis"         ? tests::discovery_answers::groups
           : target == "/api/v1"     ? tests::discovery_answers::core
           : target.ends_with("/v1") ? tests::discovery_answers::messaging
                                     : imc_table)};
  }};
  CHECK(run_command(server, {"get", "imc", "-w", "-o", "table"}).out
        == "NAME   AGE\nfast   5m\na      6m\n");
  CHECK(server.seen().back().find("resourceVersion=8") != std::string::npos);
}
