// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Connections that are kept from one exchange to the next.

#include <chrono>
#include <thread>

#include "tests/runtime/base/net/client_fixture.hpp"

using namespace eventd;
using namespace eventd::tests;

TEST_CASE_METHOD(client_fixture,
                 "each exchange of a kept connection has a timeout of its own",
                 "[gateway][client]") {
  using namespace std::chrono_literals;
  auto answer_after = [](raw_socket& peer, std::chrono::milliseconds pause) {
    peer.read_request();
    std::this_thread::sleep_for(pause);
    peer.send(ok);
  };
  scripted_server server{{[&](raw_socket& peer) {
    answer_after(peer, 0ms);
    answer_after(peer, 1'200ms);
    answer_after(peer, 0ms);
    peer.read_request();
    peer.is_at_end();
  }}};
  CHECK(exchange(server.url(), 1'000).has_value());
  // The deadline of the first exchange passes during this one.
  CHECK(exchange(server.url(), 10'000).has_value());
  CHECK(exchange(server.url(), 10'000).has_value());
  auto begin = std::chrono::steady_clock::now();
  CHECK(exchange(server.url(), 200).error() == ec::timeout);
  CHECK(std::chrono::steady_clock::now() - begin < 5s);
}

TEST_CASE("no more idle connections are kept than a client may",
          "[gateway][client]") {
  net::io_context context{1};
  byte_budget budget{actors::share_of(actors::memory_pool::delivery_answers)};
  client none{context, budget, 0};
  scripted_server server{{answers({ok})}};
  auto url = *parse_http_url(server.url());
  bool done = false;
  net::co_spawn(
    context,
    [&]() -> task<> {
      auto out = co_await none.exchange(url, request, 5'000, budget);
      CHECK(out.has_value());
      done = true;
    },
    net::detached);
  while (!done && context.run_one() > 0) {
  }
  CHECK(done);
  CHECK(none.idle_connections() == 0);
}

TEST_CASE_METHOD(client_fixture,
                 "an answer that comes while a large request is being sent "
                 "counts",
                 "[gateway][client]") {
  // More than a socket takes at once.
  constexpr size_t bytes = size_t{64} << 20;
  sent = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: "
         + std::to_string(bytes) + "\r\n\r\n" + std::string(bytes, 'x');
  auto say = [](raw_socket& peer, const std::string& status) {
    peer.read_until("\r\n\r\n");
    peer.send("HTTP/1.1 " + status + " X\r\nContent-Length: 0\r\n\r\n");
  };
  SECTION("a refusal ends the sending") {
    scripted_server server{{[&](raw_socket& peer) {
      say(peer, "413");
      peer.end_sending();
      peer.read_exactly(2 * bytes); // Until the client's end.
    }}};
    auto out = exchange(server.url());
    REQUIRE(out.has_value());
    CHECK((*out)->status == 413);
  }
  SECTION("a refusal by a server that then closes, too") {
    scripted_server server{{[&](raw_socket& peer) { say(peer, "401"); }}};
    auto out = exchange(server.url());
    REQUIRE(out.has_value());
    CHECK((*out)->status == 401);
  }
  SECTION("who says yes gets the rest") {
    std::promise<size_t> got;
    scripted_server server{{[&](raw_socket& peer) {
      say(peer, "200");
      got.set_value(peer.read_exactly(bytes).size());
    }}};
    auto out = exchange(server.url());
    REQUIRE(out.has_value());
    CHECK((*out)->status == 200);
    CHECK(got.get_future().get() == bytes);
  }
  SECTION("who says yes and takes no more is waited for") {
    std::promise<void> over;
    scripted_server server{{[&](raw_socket& peer) {
      say(peer, "200");
      over.get_future().wait_for(std::chrono::seconds{wait_s});
    }}};
    CHECK(exchange(server.url(), 200).error() == ec::timeout);
    over.set_value();
  }
  requests.close();
}
