// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>

#include <boost/json/parse.hpp>
#include <caf/send.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/objects/registry/registry.hpp"
#include "tests/runtime/node/gateway_fixture.hpp"

using namespace eventd;
using tests::gateway_fixture;
using tests::raw_socket;

namespace {

const std::string watched
  = "/apis/messaging.knative.dev/v1/namespaces/prod/channels?watch=1";

struct watch_fixture : gateway_fixture {
  raw_socket watch(const std::string& query = {}) {
    auto client = connect();
    client.send("GET " + watched + query + " HTTP/1.1\r\nHost: x\r\n\r\n");
    return client;
  }

  /// Changes an object, and tells the watchers.
  void change(const std::string& name) {
    objects->put(actors::kind_of(actors::kind_role::log), "prod", name);
    wake();
  }

  /// Answers all watches that wait at the CONTROLLER.
  void wake() { caf::anon_send(object_store, actors::atom::tick_v); }

  /// Reads one event: its type, and the name or version of its object.
  static std::string next(raw_socket& client) {
    auto line = client.read_until("}\n");
    auto begin = line.find("{\"type\"");
    if (begin == std::string::npos)
      return "nothing";
    auto event = boost::json::parse(line.substr(begin)).as_object();
    std::string text{event.at("type").as_string()};
    const auto& object = event.at("object").as_object();
    const auto& meta = object.at("metadata").as_object();
    for (const char* key : {"name", "resourceVersion"})
      if (const auto* x = meta.if_contains(key))
        return text + ' ' + std::string{x->as_string()};
    return text + ' ' + std::string{object.at("reason").as_string()};
  }

  static int status(raw_socket& client) { return client.read_head().status; }
};

} // namespace

TEST_CASE_METHOD(watch_fixture,
                 "a watch tells what is there, and then every change",
                 "[gateway][watch]") {
  change("a");
  auto client = watch();
  CHECK(status(client) == 200);
  CHECK(next(client) == "ADDED a");
  change("b");
  CHECK(next(client) == "ADDED b");
  change("a");
  CHECK(next(client) == "MODIFIED a");
}

TEST_CASE_METHOD(watch_fixture, "a watch goes on after a version",
                 "[gateway][watch]") {
  change("a"); // 101
  change("b"); // 102
  auto client = watch("&resourceVersion=101");
  CHECK(status(client) == 200);
  CHECK(next(client) == "ADDED b");
}

TEST_CASE_METHOD(watch_fixture,
                 "a version that is forgotten is expired, not an empty stream",
                 "[gateway][watch]") {
  change("a");
  objects->forgotten = 101;
  auto out = get(watched + "&resourceVersion=100");
  CHECK(out.status == 410);
  CHECK(out.body.find("\"reason\":\"Expired\"") != std::string::npos);
  // Once the watch runs, the error can only be sent in the stream.
  auto client = watch("&resourceVersion=101");
  CHECK(status(client) == 200);
  {
    std::lock_guard hold{objects->mutex};
    objects->forgotten = 1'000;
  }
  wake();
  CHECK(next(client) == "ERROR Expired");
}

TEST_CASE_METHOD(watch_fixture,
                 "initial events end with a bookmark, if they are asked for",
                 "[gateway][watch]") {
  change("a"); // 101
  auto client = watch("&sendInitialEvents=true&resourceVersionMatch="
                      "NotOlderThan&allowWatchBookmarks=true");
  CHECK(status(client) == 200);
  CHECK(next(client) == "ADDED a");
  auto bookmark = client.read_until("}\n");
  CHECK(bookmark.find("\"resourceVersion\":\"101\"") != std::string::npos);
  CHECK(bookmark.find("k8s.io/initial-events-end") != std::string::npos);
}

TEST_CASE_METHOD(
  watch_fixture,
  "silence is broken by a bookmark a minute, for who can read it",
  "[gateway][watch]") {
  auto client = watch("&allowWatchBookmarks=true");
  auto other = watch();
  CHECK(status(client) == 200);
  CHECK(status(other) == 200);
  settle();
  wake();
  CHECK(next(client) == "BOOKMARK 100");
  settle();
  CHECK(other.is_silent());
}

TEST_CASE_METHOD(watch_fixture, "a watch ends after its time",
                 "[gateway][watch]") {
  auto client = watch("&timeoutSeconds=1");
  CHECK(status(client) == 200);
  std::this_thread::sleep_for(std::chrono::milliseconds{1'100});
  wake();
  CHECK(client.read_until("0\r\n\r\n") != "");
}

TEST_CASE_METHOD(watch_fixture, "what is there is sent in pieces",
                 "[gateway][watch]") {
  for (int i = 0; i < 1'000; ++i)
    objects->put(actors::kind_of(actors::kind_role::log), "prod",
                 "c" + std::to_string(i));
  auto client = watch();
  CHECK(status(client) == 200);
  size_t events = 0;
  size_t chunks = 0;
  while (events < 1'000) {
    auto chunk = client.read_chunk();
    REQUIRE_FALSE(chunk.empty());
    CHECK(chunk.size() < 100'000);
    events += static_cast<size_t>(std::ranges::count(chunk, '\n'));
    ++chunks;
  }
  CHECK(events == 1'000);
  CHECK(chunks > 1);
}

TEST_CASE_METHOD(watch_fixture, "a watch whose client has left ends",
                 "[gateway][watch]") {
  {
    auto client = watch();
    CHECK(status(client) == 200);
  }
  settle();
  wake();
  CHECK(gate->drain(std::chrono::seconds{5}));
}

TEST_CASE_METHOD(watch_fixture, "a node that stops ends its watches cleanly",
                 "[gateway][watch]") {
  auto client = watch();
  CHECK(status(client) == 200);
  settle();
  CHECK(gate->drain(std::chrono::seconds{5}));
  CHECK(client.read_until("0\r\n\r\n") != "");
}
