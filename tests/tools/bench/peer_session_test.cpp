// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_session.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::bench;

namespace {

std::string server_frame(const std::string& text) {
  std::string out = "\x81";
  if (text.size() >= 126)
    out += '\x7e';
  append_big_endian(out, text.size(), text.size() < 126 ? 1 : 2);
  return out + text;
}

/// The text of a client's frame of less than 126 bytes.
std::string unmasked(const std::string& frame) {
  auto text = frame.substr(6);
  for (size_t i = 0; i < text.size(); ++i)
    text[i] = static_cast<char>(text[i] ^ frame[2 + i % 4]);
  return text;
}

constexpr auto upgraded = "HTTP/1.1 101 Switching Protocols\r\n\r\n";

} // namespace

TEST_CASE("a session counts what is stored, however the bytes are cut",
          "[bench][peer]") {
  session_dialect session{"bench", traffic::events};
  auto bytes
    = upgraded + server_frame(R"({"op":"hello"})")
      + server_frame(R"({"op":"published","duplicates":0})")
      + server_frame(R"({"op":"event","x":")" + std::string(200, 'x') + "\"}");
  std::string seen;
  for (auto byte : bytes) {
    auto news = session.take({&byte, 1});
    REQUIRE(news.has_value());
    seen.append(news->ready, 'r').append(news->stored, 's');
    seen.append(news->events.size(), 'e');
  }
  CHECK(seen == "rse");
}

TEST_CASE("a member repeats a call's data, and only that counts as an answer",
          "[bench][peer]") {
  session_dialect session{"bench", traffic::calls};
  std::string sent;
  session.append_publish(sent, R"({"a":1})");
  auto news = session.take(
    upgraded + server_frame(R"({"op":"call","call":"7b","data":{"a":1}})")
    + server_frame(R"({"op":"result","status":200,"data":{"a":1}})"));
  REQUIRE(news.has_value());
  CHECK(unmasked(news->reply)
        == R"({"op":"answer","sid":1,"call":"7b","data":{"a":1}})");
  CHECK(news->stored == 1);
  CHECK_FALSE(
    session.take(server_frame(R"({"op":"result","status":200,"data":{}})"))
      .has_value());
}

TEST_CASE("a refusal, a duplicate and the end of a session are errors",
          "[bench][peer]") {
  for (const auto& bytes :
       {std::string{"HTTP/1.1 401 Unauthorized\r\n\r\n"},
        upgraded + server_frame(R"({"op":"error"})"),
        upgraded + server_frame(R"({"op":"published","duplicates":1})"),
        upgraded + std::string{"\x88\x02\x03\xe9"}})
    CHECK_FALSE(
      session_dialect{"bench", traffic::events}.take(bytes).has_value());
}
