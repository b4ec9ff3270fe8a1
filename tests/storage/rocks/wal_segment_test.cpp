// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_segment.hpp"

#include <fstream>
#include <string>

#include <array>
#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/rocks/wal_frame.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

TEST_CASE("a segment never changes what it has written, and grows when full",
          "[storage][wal_segment]") {
  tests::temp_dir dir;
  auto path = dir / "segment";
  constexpr size_t size = 43 * wal_frame_bytes;
  std::ofstream{path} << std::string(size, '-');
  wal_segment file;
  REQUIRE(file.open(path).ok());
  std::string written;
  alignas(segment_block_bytes) std::array<char, size> memory{};
  auto misalignment = GENERATE(0, 16);
  for (size_t n : {1, 1, 6, 8, 3, 8, 17, 1, 9, 2}) {
    memory.fill(static_cast<char>('a' + n));
    std::string_view frames{&memory[misalignment], n * wal_frame_bytes};
    REQUIRE(file.Append(frames, {}, nullptr).ok());
    REQUIRE(file.Sync({}, nullptr).ok());
    written += frames;
    auto found = tests::bytes_of(path);
    REQUIRE(found.starts_with(written));
    CHECK(found.size() == std::max(size, (written.size() + 4'095) & ~4'095u));
  }
  CHECK(file.Close({}, nullptr).ok());
}

TEST_CASE("a segment that cannot be opened says which one it is",
          "[storage][wal_segment]") {
  tests::temp_dir dir;
  auto s = wal_segment{}.open(dir / "missing/segment");
  CHECK(s.ToString().find("missing/segment") != std::string::npos);
}
