// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/tls_session.hpp"

#include <memory>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "tests/runtime/base/net/client_fixture.hpp"
#include "tests/runtime/base/net/tls_side.hpp"

using namespace eventd;
using namespace eventd::tests;

namespace {

const std::string this_machine = "DNS:localhost,IP:127.0.0.1";

struct tls_fixture : client_fixture {
  tls_fixture() { trust = trust_in(ours.ca()); }

  /// Returns the answer of a server with this certificate, or the error.
  std::string ask(tls_side& shown, const std::string& host = "127.0.0.1") {
    scripted_server server{{shown.runs(answers({ok}))}};
    auto out
      = exchange("https://" + host + ':' + std::to_string(server.port()) + '/');
    requests.close();
    return out ? (*out)->content.body() : out.error().detail;
  }

  certificate_authority ours{"ours"};
};

} // namespace

TEST_CASE_METHOD(tls_fixture,
                 "a server is recognised by its name or its address",
                 "[runtime][tls-client]") {
  tls_side shown{ours.issue({"server", this_machine})};
  SECTION("address") {
    CHECK(ask(shown) == "ok");
    CHECK(shown.asked_name().empty());
  }
  SECTION("name") {
    CHECK(ask(shown, "localhost") == "ok");
    CHECK(shown.asked_name() == "localhost");
  }
  SECTION("TLS 1.2") {
    shown.speak_only(TLS1_2_VERSION);
    CHECK(ask(shown) == "ok");
  }
}

TEST_CASE_METHOD(tls_fixture,
                 "a server that cannot be trusted is refused in the user's "
                 "words",
                 "[runtime][tls-client]") {
  certificate_authority other{"other"};
  struct row {
    tests::identity shown;
    const char* words;
  };
  for (const auto& [shown, words] : std::vector<row>{
         {ours.issue({"x", this_machine, -7'200, -3'600}),
          "the certificate of 127.0.0.1 is expired"},
         {ours.issue({"x", this_machine, 3'600, 7'200}),
          "the certificate of 127.0.0.1 is not valid yet"},
         {ours.issue({"x", "DNS:shop.example,IP:10.0.0.7"}),
          "the certificate of 127.0.0.1 is for DNS:shop.example, IP "
          "Address:10.0.0.7"},
         {ours.issue({"127.0.0.1", {}}),
          "the certificate of 127.0.0.1 is for another name"},
         {other.issue({"x", this_machine}),
          "the certificate of 127.0.0.1 is not signed by one of the given CA "
          "certificates"},
       }) {
    tls_side side{shown};
    client_fixture fresh;
    fresh.trust = trust;
    scripted_server server{{side.runs(answers({ok}))}};
    auto out
      = fresh.exchange("https://127.0.0.1:" + std::to_string(server.port()));
    REQUIRE_FALSE(out.has_value());
    CHECK(out.error() == ec::unreachable);
    CHECK(out.error().detail == words);
    // A client that does not check certificates accepts all of them.
    actors::http_trust any;
    any.is_unchecked = true;
    fresh.trust = std::make_shared<const actors::http_trust>(any);
    scripted_server again{{side.runs(answers({ok}))}};
    CHECK(fresh.exchange("https://127.0.0.1:" + std::to_string(again.port()))
            .has_value());
    fresh.requests.close();
  }
}

TEST_CASE_METHOD(tls_fixture,
                 "without a CA of its own, a server needs one that the system "
                 "knows",
                 "[runtime][tls-client]") {
  trust = nullptr;
  tls_side shown{ours.issue({"server", this_machine})};
  CHECK(ask(shown)
        == "the certificate of 127.0.0.1 is not signed by a known CA; "
           "set CACerts");
}

TEST_CASE_METHOD(tls_fixture, "a certificate can be trusted by itself",
                 "[runtime][tls-client]") {
  auto own = ours.issue({"server", this_machine});
  trust = trust_in(own.certificate);
  tls_side shown{own};
  CHECK(ask(shown) == "ok");
}

TEST_CASE_METHOD(tls_fixture, "a server can ask for a client certificate",
                 "[runtime][tls-client]") {
  tls_side shown{ours.issue({"server", this_machine}), ours.ca()};
  SECTION("given") {
    trust = trust_in(ours.ca(), ours.issue({"eventd", {}}));
    CHECK(ask(shown) == "ok");
  }
  SECTION("missing") {
    CHECK(ask(shown) == "127.0.0.1 asks for a client certificate");
  }
  SECTION("of another authority") {
    certificate_authority other{"other"};
    trust = trust_in(ours.ca(), other.issue({"eventd", {}}));
    CHECK(ask(shown) == "127.0.0.1 refuses the client certificate");
  }
}

TEST_CASE_METHOD(tls_fixture, "a server without TLS is told from a bad one",
                 "[runtime][tls-client]") {
  scripted_server plain{{[](raw_socket& peer) {
    peer.receive();
    peer.send("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
    peer.is_at_end();
  }}};
  auto out = exchange("https://127.0.0.1:" + std::to_string(plain.port()));
  REQUIRE_FALSE(out.has_value());
  CHECK(out.error().detail
        == "127.0.0.1 does not speak TLS; is it an http server?");
}

TEST_CASE_METHOD(tls_fixture, "a handshake ends with the timeout",
                 "[runtime][tls-client]") {
  scripted_server silent{{[](raw_socket& peer) {
    peer.receive();
    peer.receive();
  }}};
  auto out
    = exchange("https://127.0.0.1:" + std::to_string(silent.port()), 100);
  REQUIRE_FALSE(out.has_value());
  CHECK(out.error() == ec::timeout);
}
