// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_frame.hpp"

#include <fstream>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/model/bytes.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

/// Makes the sectors of log 7 from letters: a digit is a frame with that many
/// synced before it, `+` a full one, `o` one of an older log, `b`
/// a blank one, `m` one from another place, `z` zeros and `x` rubbish.
std::string sectors_like(std::string_view letters) {
  std::string out;
  uint32_t position = 0;
  for (auto x : letters) {
    std::string sector(wal_frame_bytes, x == 'x' ? 'x' : '\0');
    wal_place place{7, position++, 0};
    if (x >= '0' && x <= '9')
      place.synced = static_cast<uint32_t>(x - '0');
    if (x == 'o' || x == 'b')
      place = {x == 'o' ? 5u : 0u, place.position, place.position};
    if (x == 'm')
      ++place.position;
    if (x != 'z' && x != 'x')
      put_wal_frame(sector.data(), place,
                    std::string(x == '+' ? 1'000 : 10, 'd'));
    out += sector;
  }
  return out;
}

} // namespace

TEST_CASE("a frame of the write-ahead log has these bytes",
          "[storage][wal_frame]") {
  std::string frame(wal_frame_bytes, '?');
  CHECK(put_wal_frame(frame.data(), {0x0102, 9, 8}, "abc").empty());
  std::string body{"\3\0\xfa\0\2\1\0\0\x08\0\0\0abc", 15};
  body.resize(508);
  std::string wanted;
  put_fixed(wanted, crc32c(body, 9));
  CHECK(frame == wanted + body);
  CHECK(wal_payload(frame) == "abc");

  std::string more(500, 'x');
  CHECK(put_wal_frame(frame.data(), {}, more).size() == 4);
  CHECK(frame.substr(4, 4) == std::string_view("\xf0\1\xfa\0", 4));
}

TEST_CASE("only the name of a write-ahead log has a number",
          "[storage][wal_frame]") {
  CHECK(wal_number("/a.b/000012.log") == 12);
  CHECK(wal_number("4294967296.log") == 1);
  for (const auto* x : {"/a/000012.sst", "/audit/changes.log", "/1.log/LOG"})
    CHECK(wal_number(x) == 0);
}

TEST_CASE("a log ends only where a loss of power can explain the rest",
          "[storage][wal_frame]") {
  struct row {
    const char* sectors;
    uint64_t frames;
    bool is_damaged;
  };
  const std::vector<row> rows{
    {"012", 3, false},    {"012bb", 3, false},  {"012oo", 3, false},
    {"ooo", 0, false},    {"01o2o", 2, false},  {"01b22", 2, false},
    {"012zz", 3, false},  {"01+", 3, false},    {"01+b", 3, false},
    {"012oxo", 3, false}, {"01o3o", 2, true},   {"b1bb", 0, true},
    {"01xb", 2, true},    {"01x", 2, true},     {"01zb", 2, true},
    {"01z2", 2, true},    {"01+z", 3, false},   {"01mb", 2, true},
    {"01zzx", 2, true},   {"01ooo5o", 2, true},
  };
  tests::temp_dir dir;
  auto path = dir / "000007.log";
  for (const auto& x : rows) {
    INFO(x.sectors);
    std::ofstream{path, std::ios::binary} << sectors_like(x.sectors);
    std::optional<wal_extent> end;
    auto s = scan_wal(*rocksdb::FileSystem::Default(), path, end);
    if (x.is_damaged) {
      CHECK(s.ToString()
            == "Corruption: damaged at byte " + std::to_string(x.frames * 512));
      continue;
    }
    REQUIRE(end);
    CHECK(end->frames == x.frames);
  }
}

TEST_CASE("a scan with a size does not look at what is being written after it",
          "[storage][wal_frame]") {
  tests::temp_dir dir;
  auto path = dir / "000007.log";
  std::ofstream{path, std::ios::binary} << sectors_like("01x3");
  auto& files = *rocksdb::FileSystem::Default();
  std::optional<wal_extent> end;
  CHECK(scan_wal(files, path, end, 2 * wal_frame_bytes).ok());
  CHECK(scan_wal(files, path, end, 3 * wal_frame_bytes).IsCorruption());
}
