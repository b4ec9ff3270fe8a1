// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/base/net/client_fixture.hpp"
#include "tests/runtime/base/net/tls_side.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

/// Names such as shop.example exist for the proxy only.
struct proxy_fixture : client_fixture {
  proxy_fixture() { trust = trust_in(ours.ca()); }

  answer ask(const std::string& url, const scripted_server& proxy) {
    proxy_config through;
    through.host = "127.0.0.1";
    through.port = proxy.port();
    through.authorization = authorization;
    client by{context, budget, 8, {}, through};
    auto out = exchange(url, 5'000, by);
    by.close();
    return out;
  }

  /// Opens a tunnel to `server`, and records the request for it.
  scripted_server::script leads_to(const scripted_server& server) {
    return [this, port = server.port()](raw_socket& peer) {
      asked = peer.read_until("\r\n\r\n");
      auto behind = raw_socket::connect(port);
      peer.send("HTTP/1.1 200 Connection established\r\n\r\n");
      std::thread back{[&] { copy(behind, peer); }};
      copy(peer, behind);
      back.join();
    };
  }

  static void copy(raw_socket& from, raw_socket& to) {
    for (auto x = from.read_some(); !x.empty(); x = from.read_some())
      to.send(x);
    to.end_sending();
  }

  std::string authorization;
  std::string asked;
  certificate_authority ours{"ours"};
  tls_side side{ours.issue({"server", "DNS:shop.example"})};
};

} // namespace

TEST_CASE_METHOD(proxy_fixture,
                 "an https server is reached through a way that the proxy "
                 "opens",
                 "[runtime][client-proxy]") {
  scripted_server shop{{side.runs(answers({ok}))}};
  scripted_server proxy{{leads_to(shop)}};
  SECTION("without a user") {
    auto out = ask("https://shop.example/in", proxy);
    REQUIRE(out.has_value());
    CHECK((*out)->content.body() == "ok");
    CHECK(side.asked_name() == "shop.example");
    CHECK(asked
          == "CONNECT shop.example:443 HTTP/1.1\r\nHost: shop.example:443\r\n"
             "\r\n");
  }
  SECTION("with one") {
    authorization = "Basic bWU6c2VjcmV0";
    CHECK(ask("https://shop.example:8443/in", proxy).has_value());
    CHECK(asked.find("CONNECT shop.example:8443 ") == 0);
    CHECK(asked.find("\r\nProxy-Authorization: Basic bWU6c2VjcmV0\r\n")
          != std::string::npos);
  }
  SECTION("for another server the proxy cannot answer") {
    auto out = ask("https://bank.example/", proxy);
    REQUIRE_FALSE(out.has_value());
    CHECK(out.error().detail
          == "the certificate of bank.example is for DNS:shop.example");
  }
}

TEST_CASE_METHOD(proxy_fixture, "an http server is asked for by its whole URL",
                 "[runtime][client-proxy]") {
  authorization = "Basic bWU6c2VjcmV0";
  scripted_server proxy{{[&](raw_socket& peer) {
    asked = peer.read_request();
    peer.send(ok);
    peer.is_at_end();
  }}};
  REQUIRE(ask("http://shop.example:8080/", proxy).has_value());
  CHECK(asked
        == "POST http://shop.example:8080/ HTTP/1.1\r\n"
           "Proxy-Authorization: Basic bWU6c2VjcmV0\r\n"
           "Host: x\r\nContent-Length: 2\r\n\r\n{}");
}

TEST_CASE_METHOD(proxy_fixture, "this machine is never asked through a proxy",
                 "[runtime][client-proxy]") {
  scripted_server own{{answers({ok})}};
  scripted_server proxy{std::vector<scripted_server::script>{}};
  CHECK(ask(own.url(), proxy).has_value());
}

TEST_CASE_METHOD(proxy_fixture, "a proxy that opens no way says why",
                 "[runtime][client-proxy]") {
  struct row {
    const char* answer = "";
    const char* words = "";
  };
  for (const auto& x : std::vector<row>{
         {"HTTP/1.1 407 Who are you\r\n\r\n",
          "the proxy refuses the connection with status 407: it asks for a "
          "user and a password"},
         {"HTTP/1.1 403 No\r\nContent-Length: 2\r\n\r\nno",
          "the proxy refuses the connection with status 403"},
         {"SSH-2.0-x\r\n\r\n", "the proxy does not answer in HTTP"},
         {"HTTP/1.1 200 OK\r\n\r\nmore",
          "the proxy sent more than it was asked for"},
         {"", "the proxy closed the connection: End of file"},
       }) {
    scripted_server proxy{{[&](raw_socket& peer) {
      peer.read_until("\r\n\r\n");
      peer.send(x.answer);
    }}};
    auto out = ask("https://shop.example/", proxy);
    REQUIRE_FALSE(out.has_value());
    CHECK(out.error() == ec::unreachable);
    CHECK(out.error().detail == x.words);
  }
}
