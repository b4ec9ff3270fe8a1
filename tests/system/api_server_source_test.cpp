// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <fstream>
#include <map>
#include <mutex>
#include <string>
#include <type_traits>
#include <vector>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/system/cluster.hpp"
#include "tests/system/sink.hpp"

/// Sources that watch a Kubernetes API: eventd's own, and a recorded one.
namespace eventd::tests {

namespace {

namespace json = boost::json;

const std::string changes_channel = "test/changes";

/// Sends whole ConfigMaps of its namespace to the channel.
tools::http_request map_source() {
  json::object body{
    {"apiVersion", "sources.knative.dev/v1"},
    {"kind", "ApiServerSource"},
    // The end of a wait would restart it, which a recorded server cannot
    // follow.
    {"metadata",
     {{"name", "maps"},
      {"namespace", "test"},
      {"annotations",
       json::object{{"eventd.dev/wait-for-subscriptions", "false"}}}}},
    {"spec",
     {{"mode", "Resource"},
      {"resources", {{{"apiVersion", "v1"}, {"kind", "ConfigMap"}}}},
      {"sink",
       {{"ref",
         {{"apiVersion", "messaging.knative.dev/v1"},
          {"kind", "Channel"},
          {"name", "changes"}}}}}}}};
  return {"POST",
          "/apis/sources.knative.dev/v1/namespaces/test/apiserversources",
          {{"Content-Type", "application/json"}},
          json::serialize(body)};
}

tools::http_request new_map(const std::string& name) {
  return {"POST",
          "/api/v1/namespaces/test/configmaps",
          {{"Content-Type", "application/json"}},
          R"({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": ")"
            + name + "\"}}"};
}

tools::http_request no_map(const std::string& name) {
  return {"DELETE", "/api/v1/namespaces/test/configmaps/" + name, {}, {}};
}

/// Creates or deletes an object. A cluster is asked again if the outcome is
/// unknown, and may then find that it is done already.
template <class Nodes>
void make_change(const Nodes& nodes, const tools::http_request& what) {
  auto given = nodes.send(what);
  auto creates = what.method == "POST";
  INFO(given.body);
  if (!std::is_same_v<Nodes, cluster> || given.status != (creates ? 409 : 404))
    REQUIRE(given.status == (creates ? 201 : 200));
}

/// Counts how often each change was stored, by names such as "add a".
std::map<std::string, int> changes_in(const std::vector<stored_event>& events) {
  std::map<std::string, int> found;
  for (const auto& x : events) {
    auto type = text_at(x.line, "/type");
    ++found[type.substr(type.rfind('.') + 1) + ' ' + text_at(x.line, "/name")];
  }
  return found;
}

template <class Nodes>
void await_change(const Nodes& nodes, const std::string& change) {
  INFO("waits for: " << change);
  REQUIRE(eventually([&] {
    return changes_in(nodes.read_all(changes_channel)).contains(change);
  }));
}

/// Creates and deletes objects, and disturbs the source in between. The source
/// must report each change once.
template <class Nodes, class Disturb>
void check_all_told(Nodes& nodes, Disturb disturb) {
  constexpr int rounds = 3;
  constexpr int maps = 8;
  nodes.create_channel(changes_channel);
  make_change(nodes, map_source());
  auto name = [](int round, int i) {
    return "map-" + std::to_string(round) + '-' + std::to_string(i);
  };
  // From here on, the source watches.
  REQUIRE(eventually([&] {
    static int tries = 0;
    make_change(nodes, new_map("try-" + std::to_string(++tries)));
    return !nodes.read_all(changes_channel).empty();
  }));
  std::map<std::string, int> wanted;
  for (int round = 0; round < rounds; ++round) {
    for (int i = 0; i < maps; ++i) {
      make_change(nodes, new_map(name(round, i)));
      wanted["add " + name(round, i)] = 1;
    }
    if (round > 0)
      for (int i = 0; i < maps; i += 2) {
        make_change(nodes, no_map(name(round - 1, i)));
        wanted["delete " + name(round - 1, i)] = 1;
      }
    disturb();
    await_change(nodes, "add " + name(round, maps - 1));
  }
  await_change(nodes, "delete " + name(rounds - 2, maps - 2));
  auto told = changes_in(nodes.read_all(changes_channel));
  // Before an object is removed, it gets a deletionTimestamp.
  std::erase_if(told, [](const auto& x) {
    return x.first.find("try-") != x.first.npos
           || x.first.starts_with("update ");
  });
  CHECK(told == wanted);
}

/// A Kubernetes API that gives a fixed list of answers, in their order.
class recorded_api {
public:
  struct line {
    std::string target; ///< What the request's path and query begin with.
    reply answer;
  };

  explicit recorded_api(std::vector<line> lines)
    : lines_(std::move(lines)),
      server_(
        [this](const delivery& what, size_t nth) { return next(what, nth); }) {}

  std::string url() const { return server_.url(); }
  bool is_done() const { return server_.wait_count(lines_.size()); }
  /// Returns the requests that differ from the expected ones.
  std::string surprises() const {
    std::lock_guard hold{lock_};
    return surprises_;
  }

private:
  reply next(const delivery& what, size_t nth) {
    std::lock_guard hold{lock_};
    if (nth >= lines_.size())
      return {"", reply::then::hang};
    if (!what.target.starts_with(lines_[nth].target)
        || what.header("authorization") != "Bearer secret")
      surprises_ += std::to_string(nth) + ": " + what.target + '\n';
    return lines_[nth].answer;
  }

  std::vector<line> lines_;
  mutable std::mutex lock_;
  std::string surprises_;
  http_sink server_;
};

std::string map_json(const std::string& name, int version) {
  return R"({"metadata":{"name":")" + name + R"(","namespace":"test","uid":")"
         + name + R"(-uid","resourceVersion":")" + std::to_string(version)
         + "\"}}";
}

std::string list_json(int version, const std::string& items,
                      const std::string& next = "") {
  return R"({"metadata":{"resourceVersion":")" + std::to_string(version)
         + R"(","continue":")" + next + R"("},"items":[)" + items + "]}";
}

/// Returns a watch response whose chunks end in the middle of its lines.
reply broken_stream(const std::string& text) {
  std::string wire = "HTTP/1.1 200 x\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (size_t i = 0; i < text.size(); i += 9) {
    auto piece = text.substr(i, 9);
    wire += std::to_string(piece.size()) + "\r\n" + piece + "\r\n";
  }
  return {wire + "0\r\n\r\n"};
}

} // namespace

TEST_CASE("an ApiServerSource tells each change once while its node dies",
          "[system][source][apiserver]") {
  eventd_node node;
  check_all_told(node, [&] {
    node.kill();
    node.start();
  });
}

TEST_CASE("an ApiServerSource tells each change once when the leader dies",
          "[system][cluster][source][apiserver][alone]") {
  cluster nodes;
  check_all_told(nodes, [&] {
    auto leader = nodes.leader_of_channel(changes_channel);
    nodes.kill(leader);
    nodes.start(leader);
    nodes.wait_ready(leader);
    nodes.wait_healthy();
  });
}

TEST_CASE("an ApiServerSource follows a server that pages, ends watches, and "
          "forgets",
          "[system][source][apiserver]") {
  const std::string maps = "/api/v1/namespaces/test/configmaps?";
  auto changed = [](const std::string& type, const std::string& object) {
    return R"({"type":")" + type + R"(","object":)" + object + "}\n";
  };
  recorded_api api{{
    {"/api/v1",
     answer(200,
            R"({"resources":[{"name":"configmaps","kind":"ConfigMap"}]})")},
    {maps + "limit=", answer(200, list_json(10, map_json("a", 5), "two"))},
    {maps + "limit=500&continue=two",
     answer(200, list_json(10, map_json("b", 6)))},
    {maps + "watch=true&allowWatchBookmarks=true&resourceVersion=10&",
     broken_stream(changed("ADDED", map_json("c", 11)))},
    {maps + "limit=1&resourceVersionMatch=NotOlderThan&resourceVersion=11",
     answer(200, list_json(20, ""))},
    {maps + "watch=true&allowWatchBookmarks=true&resourceVersion=11&",
     answer(410, R"({"code":410,"reason":"Expired"})")},
    {maps + "limit=",
     answer(200, list_json(20, map_json("a", 15) + ',' + map_json("c", 11)))},
    {maps + "watch=true&allowWatchBookmarks=true&resourceVersion=20&",
     broken_stream(changed("DELETED", map_json("c", 21)))},
  }};
  temp_dir dir;
  std::ofstream{dir / "kubeconfig"}
    << "current-context: c\n"
       "contexts: [{name: c, context: {cluster: c, user: u}}]\n"
       "clusters: [{name: c, cluster: {server: '"
    << api.url() << "'}}]\nusers: [{name: u, user: {token: secret}}]\n";
  eventd_node node{{"--kubeconfig", dir / "kubeconfig"}};
  node.create_channel(changes_channel);
  REQUIRE(node.send(map_source()).status == 201);
  CHECK(api.is_done());
  CHECK(api.surprises() == "");
  await_change(node, "delete c");
  CHECK(changes_in(node.read_all(changes_channel))
        == std::map<std::string, int>{
          {"add c", 1}, {"update a", 1}, {"delete b", 1}, {"delete c", 1}});
}

} // namespace eventd::tests
