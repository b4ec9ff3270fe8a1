// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/backup_slot.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("only a client that has fallen behind loses the backup's slot",
          "[backup]") {
  runtime::backup_slot slot;
  int64_t now_ms = 0;
  int evictions = 0;
  auto claim = [&](const char* name) {
    return slot.claim({name, 25'000, [&] { ++evictions; }}, now_ms);
  };
  auto write = [&](int pieces, int64_t each_ms) {
    for (int i = 0; i < pieces; ++i) {
      slot.begin_write(now_ms);
      now_ms += each_ms;
      slot.end_write(runtime::backup_bytes_per_s_min, now_ms);
    }
  };
  REQUIRE(claim("first").has_value());
  write(1'000, 1'000);
  write(1'000, 0);     // This earns no credit.
  now_ms += 3'600'000; // The disk is slow.
  write(25, 2'000);
  CHECK(claim("second").error().detail.ends_with("for first"));
  CHECK_FALSE(slot.is_free_soon());

  slot.begin_write(now_ms++);
  CHECK(evictions == 0); // Nobody has asked since.
  CHECK_FALSE(claim("second").has_value());
  CHECK_FALSE(claim("second").has_value());
  CHECK(slot.is_free_soon());
  slot.end_write(0, now_ms);
  slot.release();
  CHECK(claim("second").has_value());
  CHECK_FALSE(claim("third").has_value());
  CHECK(evictions == 1);
}
