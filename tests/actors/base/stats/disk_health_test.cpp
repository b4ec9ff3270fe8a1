// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/stats/disk_health.hpp"

#include <catch2/catch_test_macros.hpp>

using eventd::actors::disk_health, eventd::actors::disk_state;

TEST_CASE("a disk is stalled from a long write until a quick sync",
          "[actors][disk_health]") {
  disk_health disk;
  disk.begin_write(1'000);
  CHECK(disk_health::state_of(disk.delay_ms(1'199), 400) == disk_state::ok);
  CHECK(disk_health::state_of(disk.delay_ms(5'999), 400) == disk_state::slow);
  CHECK(disk_health::state_of(disk.delay_ms(6'000), 400)
        == disk_state::stalled);
  CHECK_FALSE(disk.needs_probe(6'000));
  disk.note_sync(1'000, 7'000);
  disk.end_write();
  CHECK(disk.is_stalled(9'000));
  CHECK_FALSE(disk.needs_probe(8'999));
  CHECK(disk.needs_probe(9'000));
  disk.note_sync(9'000, 9'001);
  CHECK(disk.delay_ms(60'000) == 1);
}

TEST_CASE("a probe that hangs counts only while no sync succeeds",
          "[actors][disk_health]") {
  disk_health disk;
  disk.begin_probe(1'000);
  CHECK(disk.is_stalled(6'000));
  disk.note_sync(6'000, 6'001);
  CHECK_FALSE(disk.is_stalled(7'000));
}
