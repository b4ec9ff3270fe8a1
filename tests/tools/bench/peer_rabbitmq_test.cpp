// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/bench/peer_rabbitmq.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::bench;

namespace {

/// A frame with basic.ack (80) or basic.nack (120).
std::string confirm_frame(uint64_t method, uint64_t number, bool multiple) {
  std::string out{"\x01\x00\x01\x00\x00\x00\x0d\x00\x3c", 9};
  append_big_endian(out, method, 2);
  append_big_endian(out, number, 8);
  append_big_endian(out, multiple ? 1 : 0, 1);
  return out + "\xce";
}

} // namespace

TEST_CASE("RabbitMQ confirms one message or many, and a nack is an error",
          "[bench][peer]") {
  rabbitmq_dialect rabbit{"bench"};
  auto stored = [&](const std::string& bytes) {
    auto news = rabbit.take(bytes);
    REQUIRE(news.has_value());
    return news->stored;
  };
  auto first = confirm_frame(80, 1, false);
  CHECK(stored(first.substr(0, first.size() - 1)) == 0);
  CHECK(stored(first.substr(first.size() - 1)) == 1);
  CHECK(stored(confirm_frame(80, 5, true)) == 4);
  CHECK_FALSE(rabbit.take(confirm_frame(120, 6, false)).has_value());
}
