// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/websocket/frames.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;
using namespace std::string_literals;

namespace {

/// Returns a client's frame with a payload of less than 126 bytes.
std::string masked_frame(char bits, std::string payload) {
  auto mask = "\x37\xfa\x21\x3d"s;
  for (size_t i = 0; i < payload.size(); ++i)
    payload[i] = static_cast<char>(payload[i] ^ mask[i % 4]);
  return std::string{bits, static_cast<char>(0x80 | payload.size())} + mask
         + payload;
}

void feed_reader(message_reader& reader, std::string_view bytes) {
  reader.commit(bytes.copy(
    static_cast<char*>(reader.prepare(bytes.size()).data()), bytes.size()));
}

} // namespace

TEST_CASE("a compressed message may have final blocks anywhere",
          "[session][frames]") {
  // The examples of RFC 7692 7.2.3.
  auto open = "\xf2\x48\xcd\xc9\xc9\x07\x00"s;
  auto closed = "\xf3\x48\xcd\xc9\xc9\x07\x00"s;
  auto stored = "\x00\x05\x00\xfa\xffHello\x00"s;
  for (const auto& payload : {open, closed + '\0', closed, stored})
    CHECK(inflate_message(payload, 5).value() == "Hello");
  CHECK(inflate_message(closed + closed + open, 15).value()
        == "HelloHelloHello");
  CHECK(inflate_message("\x00"s, 0).value().empty());
  CHECK(inflate_message(closed + open, 9).error() == ec::payload_too_large);
  CHECK(inflate_message(closed + "\xff", 9).error() == ec::invalid_request);
}

TEST_CASE("a reader finds the same messages, however the bytes are split",
          "[session][frames]") {
  auto bytes = masked_frame('\x81', "more than one word")
               + masked_frame('\x01', "5 \xe2") + masked_frame('\x89', "ping")
               + masked_frame('\x80', "\x82\xac") + masked_frame('\x81', "")
               + masked_frame('\x41', "\xf2\x48\xcd")
               + masked_frame('\x80', "\xc9\xc9\x07\x00"s)
               + masked_frame('\x81', "end");
  for (size_t step : {1U, 3U, 1'000U}) {
    message_reader reader{18, true};
    std::string seen;
    for (size_t i = 0; i < bytes.size(); i += step) {
      feed_reader(reader, bytes.substr(i, step));
      for (auto x = reader.next(); x.what != incoming::nothing;
           x = reader.next()) {
        REQUIRE(x.what != incoming::broken);
        seen.append(x.payload).append("|");
      }
    }
    CHECK(seen == "more than one word|ping|5 €||Hello|end|");
    CHECK(reader.held_bytes() == 0);
  }
}

TEST_CASE("a reader refuses a large message before its payload has come",
          "[session][frames]") {
  message_reader reader{17, false};
  feed_reader(reader, "\x81\x92");
  auto got = reader.next();
  CHECK(got.what == incoming::broken);
  CHECK(got.code == close_code::too_big);
}

TEST_CASE("a compressed frame does not depend on earlier ones",
          "[session][frames]") {
  std::string text(1'024, 'x');
  for (auto window_bits : {11, 11, 9}) {
    std::string frame;
    append_data_frame(frame, text, window_bits);
    CHECK(frame[0] == '\xc1');
    CHECK(inflate_message(frame.substr(2), text.size()).value() == text);
  }
}

TEST_CASE("text must be UTF-8, and a connection takes only its own form",
          "[session][frames]") {
  auto read = [](message_form form, char bits, const std::string& payload) {
    message_reader reader{18, true, form};
    feed_reader(reader, masked_frame(bits, payload));
    auto x = reader.next();
    return x.what == incoming::data ? std::string{x.payload}
                                    : std::to_string(static_cast<int>(x.code));
  };
  auto packed = "\x00\x01\x00\xfe\xff\xff\x00"s;
  CHECK(read(message_form::binary, '\x82', "\xff") == "\xff");
  CHECK(read(message_form::binary, '\xc2', packed) == "\xff");
  CHECK(read(message_form::binary, '\x81', "a") == "1003");
  CHECK(read(message_form::text, '\x81', "\xff") == "1007");
  CHECK(read(message_form::text, '\xc1', packed) == "1007");
  CHECK(read(message_form::text, '\x82', "a") == "1003");
  std::string frame;
  append_data_frame(frame, "\xff", 0, message_form::binary);
  CHECK(frame == "\x82\x01\xff");
}
