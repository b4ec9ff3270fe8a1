// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/disk_probe.hpp"

#include <filesystem>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/net/clock.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace eventd::tests {

TEST_CASE("the probe notices that an idle disk is full, and quick again",
          "[runtime][disk_probe]") {
  temp_dir dir;
  uint64_t free_bytes = 100;
  storage::disk_reserve reserve{dir.path(), 100,
                                [&](const std::string&) { return free_bytes; }};
  actors::disk_health health;
  health.note_sync(-600'000, 0);
  free_bytes = 99;
  REQUIRE_FALSE(reserve.low());
  // It looks at least once before it ends.
  {
    runtime::disk_probe probe{dir.path(), reserve, health};
  }
  CHECK(reserve.low());
  CHECK(health.delay_ms(runtime::steady_us() / 1'000) < 600'000);
  CHECK(std::filesystem::is_empty(dir.path()));
}

} // namespace eventd::tests
