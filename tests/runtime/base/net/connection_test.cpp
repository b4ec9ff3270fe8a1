// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/connection.hpp"

#include <future>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/runtime/base/net/client_fixture.hpp"
#include "tests/runtime/base/net/tls_side.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// A server that the client trusts.
struct secret_fixture : client_fixture {
  secret_fixture() { trust = trust_in(ours.ca()); }

  answer ask(const scripted_server& server) {
    return exchange("https://127.0.0.1:" + std::to_string(server.port()) + '/');
  }

  certificate_authority ours{"ours"};
  tls_side side{ours.issue({"server", "IP:127.0.0.1"})};
};

} // namespace

TEST_CASE_METHOD(secret_fixture,
                 "TLS is agreed on once for as long as a connection is kept",
                 "[runtime][tls-client]") {
  scripted_server server{{side.runs(answers({ok, ok, ok}))}};
  for (int i = 0; i < 3; ++i) {
    auto out = ask(server);
    REQUIRE(out.has_value());
    CHECK((*out)->content.body() == "ok");
    CHECK(requests.idle_connections() == 1);
  }
  CHECK(side.handshakes() == 1);
  requests.close();
}

TEST_CASE_METHOD(secret_fixture,
                 "a kept connection is not used for other certificates",
                 "[runtime][tls-client]") {
  scripted_server server{{side.runs(answers({ok})), side.runs(answers({ok}))}};
  CHECK(ask(server).has_value());
  trust = nullptr;
  auto out = ask(server);
  REQUIRE_FALSE(out.has_value());
  CHECK(out.error().detail.find("known CA") != std::string::npos);
  requests.close();
}

TEST_CASE_METHOD(secret_fixture,
                 "a kept connection that has ended, or brings what nobody "
                 "asked for, is replaced",
                 "[runtime][tls-client]") {
  std::promise<void> all_sent;
  scripted_server server{{
    side.runs([&](raw_socket& peer) {
      peer.read_request();
      peer.send(ok);
    }),
    side.runs([&](raw_socket& peer) {
      peer.send_at_once(); // Otherwise the second answer may wait for an ACK.
      peer.read_request();
      peer.send(ok);
      peer.send("HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n");
      all_sent.set_value();
      peer.is_at_end();
    }),
    side.runs(answers({ok})),
  }};
  CHECK((*ask(server))->status == 200);
  CHECK((*ask(server))->status == 200);
  all_sent.get_future().wait();
  CHECK((*ask(server))->status == 200);
  CHECK(side.handshakes() == 3);
  requests.close();
}

TEST_CASE_METHOD(secret_fixture,
                 "a large request and a large answer pass through TLS",
                 "[runtime][tls-client]") {
  const std::string large(size_t{5} << 20, 'x');
  const std::string part(size_t{1} << 20, 'y');
  sent = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: "
         + std::to_string(large.size()) + "\r\n\r\n" + large;
  std::string got;
  scripted_server server{{side.runs([&](raw_socket& peer) {
    got = peer.read_request();
    peer.send("HTTP/1.1 200 OK\r\nContent-Length: "
              + std::to_string(part.size()) + "\r\n\r\n" + part);
    peer.is_at_end();
  })}};
  auto out = ask(server);
  REQUIRE(out.has_value());
  CHECK(((*out)->content.body() == part));
  requests.close();
  CHECK((got == sent));
}

TEST_CASE_METHOD(secret_fixture,
                 "an answer that is cut off in the middle is no answer",
                 "[runtime][tls-client]") {
  auto begun
    = GENERATE(std::string{}, std::string{"HTTP/1.1 200 OK\r\nContent-Le"},
               std::string{"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n"
                           "\r\nhalf"});
  scripted_server server{{side.runs([&](raw_socket& peer) {
    peer.read_request();
    peer.send(begun);
  })}};
  auto out = ask(server);
  REQUIRE_FALSE(out.has_value());
  CHECK(out.error() == ec::unreachable);
  CHECK(out.error().detail.find("the answer was cut off") == 0);
}

TEST_CASE_METHOD(secret_fixture,
                 "an answer without a length ends only with the farewell of "
                 "TLS",
                 "[runtime][tls-client]") {
  const std::string open_end = "HTTP/1.1 200 OK\r\n\r\nall of it";
  SECTION("said") {
    scripted_server server{{side.runs([&](raw_socket& peer) {
      peer.read_request();
      peer.send(open_end);
    })}};
    auto out = ask(server);
    REQUIRE(out.has_value());
    CHECK((*out)->content.body() == "all of it");
  }
  SECTION("not said: somebody else may have cut a body, but no status") {
    struct row {
      const char* answer;
      bool counts;
    };
    for (const auto& [answer, counts] : std::vector<row>{
           {"HTTP/1.1 200 OK\r\n\r\nall of it", false},
           {"HTTP/1.0 200 OK\r\nce-specversion: 1.0\r\n\r\n", false},
           {"HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\n", false},
           {"HTTP/1.0 200 OK\r\n", false},
           {"HTTP/1.0 200 OK\r\nServer: x\r\n\r\n", true},
         }) {
      INFO(answer);
      scripted_server server{{side.runs([text = answer](raw_socket& peer) {
        peer.read_request();
        peer.send(text);
        peer.end_sending();
        peer.speak(nullptr);
        peer.receive();
      })}};
      auto out = ask(server);
      CHECK(out.has_value() == counts);
      if (out)
        CHECK((*out)->status == 200);
    }
  }
}
