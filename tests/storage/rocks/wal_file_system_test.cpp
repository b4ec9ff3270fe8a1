// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_file_system.hpp"

#include <filesystem>
#include <fstream>
#include <future>
#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "storage/rocks/database.hpp"
#include "storage/rocks/wal_segment.hpp"
#include "tests/fixtures/crash_file_system.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;
namespace fs = std::filesystem;

namespace {

enum class log_kind : uint8_t { growing, prepared, reused };

/// Log 9 with a few synced writes, in a file of the given kind.
struct written_log {
  /// The tests look at this much of the file.
  static constexpr size_t head_bytes = 64 * wal_frame_bytes;

  explicit written_log(log_kind kind) {
    std::promise<void> prepared;
    logs.spares().start({dir.path(), [&] { prepared.set_value(); },
                         [](const rocksdb::Status&) {},
                         [](const std::string&) { return UINT64_MAX; }});
    if (kind == log_kind::prepared) {
      logs.spares().want(true, 0);
      prepared.get_future().wait();
    }
    if (kind == log_kind::reused) {
      REQUIRE(logs.NewWritableFile(dir / "8.log", {}, &file, nullptr).ok());
      for (size_t bytes : {100, 700, 3'000, 9'000, 4 << 20})
        write(bytes, true);
      REQUIRE(file->Close({}, nullptr).ok());
      REQUIRE(logs.DeleteFile(dir / "8.log", {}, nullptr).ok());
      text.clear();
    }
    REQUIRE(logs.NewWritableFile(path, {}, &file, nullptr).ok());
    REQUIRE((fs::file_size(path) == 0) == (kind == log_kind::growing));
    for (size_t bytes : {1, 496, 497, 5'000, 30})
      write(bytes, true);
  }

  void write(size_t bytes, bool sync) {
    std::string data(bytes, static_cast<char>('a' + bytes % 26));
    REQUIRE(file->Append(data, {}, nullptr).ok());
    if (sync)
      REQUIRE(file->Sync({}, nullptr).ok());
    text += data;
  }

  std::string head() const {
    return tests::bytes_of(path).substr(0, head_bytes);
  }
  size_t stored() const { return logs.stored_bytes(path).value(); }

  /// Returns what a new process reads from these bytes, or none if it refuses.
  std::optional<std::string> read(const std::string& bytes) const {
    auto copy = dir / "009.log";
    std::ofstream{copy, std::ios::binary} << bytes;
    wal_file_system again{rocksdb::FileSystem::Default()};
    std::string out;
    if (rocksdb::ReadFileToString(&again, copy, &out).IsCorruption())
      return std::nullopt;
    uint64_t size = 0;
    REQUIRE(again.GetFileSize(copy, {}, &size, nullptr).ok());
    REQUIRE(size == out.size());
    return out;
  }

  tests::temp_dir dir = tests::temp_dir::in_memory();
  std::string path = dir / "9.log";
  wal_file_system logs{real_disk()};
  std::unique_ptr<rocksdb::FSWritableFile> file;
  std::string text; ///< All that was written.
};

void put_small_row(database& db, int number) {
  write_batch batch{db};
  batch.put(state_family, std::to_string(number), "x");
  REQUIRE(db.write(batch, true));
}

} // namespace

TEST_CASE("a log that is cut at any sector has the writes before it",
          "[storage][wal_file_system]") {
  written_log log{
    GENERATE(log_kind::growing, log_kind::prepared, log_kind::reused)};
  auto bytes = log.head();
  CHECK(log.read(bytes) == log.text);
  size_t last = 0;
  for (size_t n = 256; n <= log.stored(); n += 256) {
    auto found = log.read(bytes.substr(0, n));
    REQUIRE(found);
    REQUIRE(log.text.starts_with(*found));
    REQUIRE((found->size() > last) == (n % wal_frame_bytes == 0));
    last = found->size();
  }
  CHECK(last == log.text.size());
}

TEST_CASE("whichever sectors of the last writes survive, all synced ones do",
          "[storage][wal_file_system][slow]") {
  written_log log{GENERATE(log_kind::prepared, log_kind::reused)};
  auto before = log.head();
  auto synced = log.text;
  auto begin = log.stored();
  log.write(900, false);
  log.write(3'000, true);
  auto after = log.head();
  auto sectors = (log.stored() - begin) / wal_frame_bytes;
  REQUIRE(sectors == 9);
  REQUIRE(after.starts_with(before.substr(0, begin)));
  for (unsigned kept = 0; kept < 1u << sectors; ++kept) {
    CAPTURE(kept);
    auto torn = after;
    for (size_t i = 0, at = begin; i < sectors; ++i, at += wal_frame_bytes)
      if ((kept >> i & 1) == 0)
        torn.replace(at, wal_frame_bytes, before, at, wal_frame_bytes);
    auto found = log.read(torn);
    REQUIRE(found);
    REQUIRE(found->starts_with(synced));
    REQUIRE(log.text.starts_with(*found));
  }

  // A later write shows that they were synced, so now it is damage.
  log.write(1, false);
  for (size_t i = 0, at = begin; i < sectors; ++i, at += wal_frame_bytes)
    CHECK_FALSE(log.read(
      log.head().replace(at, wal_frame_bytes, before, at, wal_frame_bytes)));
}

TEST_CASE("a flipped bit in any frame is damage, also in the last write",
          "[storage][wal_file_system]") {
  written_log log{
    GENERATE(log_kind::growing, log_kind::prepared, log_kind::reused)};
  auto good = log.head();
  for (size_t at = 0; at < log.stored(); at += wal_frame_bytes)
    for (size_t byte : {0, 4, 7, 8, 12, 16, 511}) {
      CAPTURE(at, byte);
      auto bad = good;
      tests::flip(bad[at + byte]);
      REQUIRE_FALSE(log.read(bad));
    }
}

TEST_CASE("zeros in place of the last write in a segment are damage",
          "[storage][wal_file_system]") {
  written_log log{GENERATE(log_kind::prepared, log_kind::reused)};
  CHECK_FALSE(log.read(log.head().replace(
    log.stored() - wal_frame_bytes, wal_frame_bytes, wal_frame_bytes, '\0')));
}

TEST_CASE("a log is synced before the next begins, so that no gap can remain",
          "[storage][wal_file_system]") {
  written_log log{GENERATE(log_kind::growing, log_kind::prepared)};
  log.write(10, false);
  auto end = log.stored();
  std::unique_ptr<rocksdb::FSWritableFile> next;
  auto next_path = log.dir / "10.log";
  REQUIRE(log.logs.NewWritableFile(next_path, {}, &next, nullptr).ok());
  // Its next frame says how many were synced.
  log.write(1, false);
  CHECK(static_cast<size_t>(log.head()[end + 12]) == end / wal_frame_bytes);
}

TEST_CASE("a closed database leaves nothing that holds its file system",
          "[storage][wal_file_system]") {
  auto dir = tests::temp_dir::in_memory();
  auto real = rocksdb::FileSystem::Default();
  REQUIRE(database::open({dir.path(), 1, false, {}}));
  auto holders = real.use_count();
  REQUIRE(database::open({dir.path(), 1, false, {}}));
  CHECK(real.use_count() <= holders);
}

TEST_CASE("a segment that was closed without a write is an empty file",
          "[storage][wal_file_system]") {
  written_log log{log_kind::reused};
  REQUIRE(log.file->Close({}, nullptr).ok());
  REQUIRE(log.logs.DeleteFile(log.path, {}, nullptr).ok());
  auto next = log.dir / "10.log";
  REQUIRE(log.logs.NewWritableFile(next, {}, &log.file, nullptr).ok());
  CHECK(fs::file_size(next) > 0);
  REQUIRE(log.file->Close({}, nullptr).ok());
  CHECK(fs::file_size(next) == 0);
}

TEST_CASE("RocksDB counts a tiny write as a whole frame, so its limit holds",
          "[storage][wal_file_system]") {
  auto dir = tests::temp_dir::in_memory();
  auto db = std::move(database::open({dir.path(), 1, false, {}}).value());
  for (int i = 0; i < 100; ++i)
    put_small_row(*db, i);
  wal_file_system logs{rocksdb::FileSystem::Default()};
  auto path = tests::files_like(dir.path(), "", ".log").back();
  uint64_t counted = 0;
  REQUIRE(logs.GetFileSize(path, {}, &counted, nullptr).ok());
  CHECK(counted > fs::file_size(path) * 9 / 10);
  CHECK(fs::file_size(path) < 105 * wal_frame_bytes);
}

TEST_CASE("a closed log that has lost its last frame is refused",
          "[storage][wal_file_system]") {
  auto dir = tests::temp_dir::in_memory();
  auto open = [&] { return database::open({dir.path(), 1, false, {}}); };
  {
    auto db = std::move(open().value());
    write_batch batch{*db};
    batch.put(idx_family, "keeps the log alive", "x");
    REQUIRE(db->write(batch, true));
    put_small_row(*db, 1);
    REQUIRE(db->flush(state_family));
    put_small_row(*db, 2);
  }
  auto files = tests::files_like(dir.path(), "", ".log");
  REQUIRE(files.size() == 2);
  fs::resize_file(files[0], fs::file_size(files[0]) - wal_frame_bytes);
  auto refused = open();
  REQUIRE_FALSE(refused);
  CHECK(refused.error() == ec::corrupt_store);
}

TEST_CASE("a damaged frame after the end of a log is no reason to refuse it",
          "[storage][wal_file_system][slow]") {
  written_log log{GENERATE(log_kind::prepared, log_kind::reused)};
  // With the block full, the next frame is as the spare had it.
  while (log.stored() % 4'096 != 0)
    log.write(1, true);
  for (size_t byte : {0, 4, 6, 8, 11, 16, 511}) {
    CAPTURE(byte);
    auto bad = log.head();
    tests::flip(bad[log.stored() + byte]);
    CHECK(log.read(bad) == log.text);
  }
}

TEST_CASE("a power cut in a prepared or reused log loses no synced write",
          "[storage][wal_file_system]") {
  auto dir = tests::temp_dir::in_memory();
  if (fs::space(dir.path()).available < 2 * wal_spares::free_bytes_min)
    SKIP("NOT RUN: too little room for spares in " << dir.path());
  auto disk = std::make_shared<tests::crash_file_system>(dir / "attic");
  database::options options{dir / "data", 1, false, disk};
  options.forces_spares = true;
  auto db = std::move(database::open(options).value());
  auto is_in_spare = [&] {
    auto log = tests::files_like(options.path, "", ".log").back();
    std::error_code gone;
    return fs::file_size(log, gone) % (4 << 20) == 0
           && fs::file_size(log, gone) > 0;
  };
  auto rows = 0;
  for (int round = 0; round < 3; ++round) {
    do
      put_small_row(*db, rows++);
    while (!is_in_spare() && rows < 1'000'000);
    REQUIRE(is_in_spare());
    put_small_row(*db, rows++);
    write_batch torn{*db};
    torn.put(state_family, "torn", std::string(3'000, 'x'));
    REQUIRE(db->write(torn, false));
    for (uint64_t kept : {0, 512, 2'048}) {
      disk->power_cut(options.path, dir / "image", kept);
      auto again = database::open({dir / "image", 1, false, {}});
      REQUIRE(again);
      for (auto i : {0, rows / 2, rows - 1})
        CHECK((*again)->get(state_family, std::to_string(i)).value() == "x");
    }
    // The first makes a spare of this log, and the second takes it.
    for (int i = 0; i < 2; ++i) {
      put_small_row(*db, rows++);
      REQUIRE(db->flush());
    }
  }
}
