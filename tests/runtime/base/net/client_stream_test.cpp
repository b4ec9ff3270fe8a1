// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/client_stream.hpp"

#include <algorithm>
#include <cstdio>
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

const std::string chunked
  = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nX-Kind: watch\r\n\r\n";

struct stream_fixture : client_fixture {
  using opened = result<std::unique_ptr<client_stream>>;

  opened open(const std::string& url, int64_t timeout_ms = 5'000) {
    return run(
      requests.open_stream(*parse_http_url(url), sent, timeout_ms, trust));
  }

  result<std::string> next(client_stream& x, int64_t timeout_ms = 5'000) {
    return run(x.next(timeout_ms));
  }

  /// Returns the rest of the stream, up to its end or a failure.
  std::string rest_of(client_stream& x) {
    std::string all;
    for (;;) {
      auto piece = next(x);
      if (!piece)
        return all + '<' + piece.error().detail + '>';
      if (piece->empty())
        return all;
      largest = std::max(largest, piece->size());
      all += *piece;
    }
  }

  size_t largest = 0;
};

scripted_server::script says(std::string text) {
  return [text](raw_socket& peer) {
    peer.read_request();
    peer.send(text);
  };
}

} // namespace

TEST_CASE_METHOD(stream_fixture, "a stream gives each piece when it comes",
                 "[runtime][client-stream]") {
  std::promise<void> got_first;
  certificate_authority ours{"ours"};
  tls_side side{ours.issue({"server", "IP:127.0.0.1"})};
  auto script = [&](raw_socket& peer) {
    peer.read_request();
    peer.send(chunked + "3\r\none\r\n");
    got_first.get_future().wait();
    peer.send("5\r\nthree\r\n0\r\n\r\n");
    peer.is_at_end();
  };
  auto is_secret = GENERATE(false, true);
  trust = trust_in(ours.ca());
  scripted_server server{
    {is_secret ? side.runs(script) : scripted_server::script{script}}};
  auto x = open((is_secret ? "https" : "http") + std::string{"://127.0.0.1:"}
                + std::to_string(server.port()));
  REQUIRE(x.has_value());
  CHECK((*x)->status() == 200);
  CHECK((*x)->fields()[1].value == "watch");
  CHECK(*next(**x) == "one");
  auto late = next(**x, 50);
  REQUIRE_FALSE(late.has_value());
  CHECK(late.error() == ec::timeout);
  got_first.set_value();
  CHECK(*next(**x) == "three");
  CHECK(next(**x)->empty());
  CHECK(next(**x)->empty());
  *x = nullptr;
}

TEST_CASE_METHOD(stream_fixture, "a stream ends as its answer says",
                 "[runtime][client-stream]") {
  struct row {
    std::string answer;
    const char* rest;
  };
  for (const auto& [answer, rest] : std::vector<row>{
         {chunked + "3;a=b\r\none\r\n0\r\nX: y\r\n\r\n", "one"},
         {"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\none and more", "one"},
         {"HTTP/1.1 200 OK\r\n\r\none", "one"},
         {"HTTP/1.1 204 No\r\n\r\n", ""},
         {"HTTP/1.1 100 Go on\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 3\r\n"
          "\r\none",
          "one"},
         {chunked + "3\r\none\r\n", "one<the answer was cut off: End of file>"},
         {"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\none",
          "one<the answer was cut off: End of file>"},
       }) {
    INFO(answer);
    scripted_server server{{says(answer)}};
    auto x = open(server.url());
    REQUIRE(x.has_value());
    CHECK(rest_of(**x) == rest);
  }
}

TEST_CASE_METHOD(stream_fixture, "what is no answer opens no stream",
                 "[runtime][client-stream]") {
  const std::string huge(limits::header_bytes_max, 'x');
  for (const auto& [answer, words] :
       std::vector<std::pair<std::string, const char*>>{
         {"", "the answer was cut off"},
         {"HTTP/1.1 200 OK\r\nX: y", "the answer was cut off"},
         {"SSH-2.0-x\r\n", "the answer is not HTTP"},
         {"HTTP/1.1 200 OK\r\nX: " + huge, "the answer"},
       }) {
    scripted_server server{{says(answer)}};
    auto x = open(server.url());
    REQUIRE_FALSE(x.has_value());
    CHECK(x.error() == ec::unreachable);
    CHECK(x.error().detail.find(words) == 0);
  }
}

TEST_CASE_METHOD(stream_fixture, "a large stream comes in bounded pieces",
                 "[runtime][client-stream]") {
  std::string body;
  std::string text = chunked;
  for (size_t i = 1; body.size() < (size_t{4} << 20); ++i) {
    std::string part(i * 997 % 100'000 + 1, static_cast<char>('a' + i % 26));
    char size[32];
    std::snprintf(size, sizeof size, "%zx\r\n", part.size());
    text += size + part + "\r\n";
    body += part;
  }
  scripted_server server{{says(text + "0\r\n\r\n")}};
  auto x = open(server.url());
  REQUIRE(x.has_value());
  CHECK((rest_of(**x) == body));
  CHECK(largest > limits::socket_read_bytes);
  CHECK(largest <= stream_piece_bytes_max);
}

TEST_CASE_METHOD(stream_fixture, "a header that does not come ends the opening",
                 "[runtime][client-stream]") {
  scripted_server server{{[](raw_socket& peer) {
    peer.read_request();
    peer.is_at_end();
  }}};
  auto x = open(server.url(), 50);
  REQUIRE_FALSE(x.has_value());
  CHECK(x.error() == ec::timeout);
}

TEST_CASE_METHOD(stream_fixture,
                 "a stream that is destroyed closes its connection and ends "
                 "who waits",
                 "[runtime][client-stream]") {
  std::promise<bool> closed;
  scripted_server server{{[&](raw_socket& peer) {
    peer.read_request();
    peer.send(chunked);
    closed.set_value(peer.is_at_end());
  }}};
  auto x = open(server.url());
  REQUIRE(x.has_value());
  auto waits = (*x)->next(5'000);
  // After the stream has begun to wait.
  net::post(context, [&] { net::post(context, [&] { *x = nullptr; }); });
  auto out = run(std::move(waits));
  REQUIRE_FALSE(out.has_value());
  CHECK(out.error() == ec::unreachable);
  CHECK(closed.get_future().get());
}
