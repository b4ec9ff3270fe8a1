// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/session/frames.hpp"

#include <algorithm>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;
using namespace std::string_literals;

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
  auto no_text = inflate_message("\x00\x01\x00\xfe\xff\xff\x00"s, 9);
  CHECK(close_code_for(no_text.error()) == close_code::bad_text);
}

TEST_CASE("only the first frame of compressed text is disguised, however the "
          "bytes are split",
          "[session][frames]") {
  auto frames = [](char first, char last) {
    return first + "\xfe\x01\x00"s + std::string(4 + 256, '\xc1') // No FIN.
           + "\x89\x80mask\x80\x80mask"s // A ping, and the end.
           + "\x81\xff\0\0\0\0\0\0\0\x01mask\xc1"s + last + "\x80mask";
  };
  for (size_t step : {1U, 3U, 1'000U}) {
    auto given = frames('\x41', '\xc1');
    std::vector<unsigned char> bytes{given.begin(), given.end()};
    frame_disguise disguise;
    for (size_t i = 0; i < bytes.size(); i += step)
      disguise.apply({&bytes[i], std::min(step, bytes.size() - i)});
    CHECK(std::string(bytes.begin(), bytes.end()) == frames('\x02', '\x82'));
    for (auto expected : {true, false, true, false}) {
      CHECK(disguise.is_disguised() == expected);
      disguise.pop();
    }
  }
}
