// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/index/index_files.hpp"

#include <filesystem>
#include <fstream>
#include <random>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/crc32c.hpp"
#include "storage/index/fingerprint_block.hpp"
#include "storage/index/node_index.hpp"
#include "storage/state/removal_record.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

constexpr channel_id indexed{7};

offset_range offsets(uint64_t first, uint64_t end) {
  return {log_offset{first}, log_offset{end}};
}

/// The event at an offset was stored at that second, and has the same row in
/// every run.
index_run run_of(uint64_t first, uint64_t end) {
  index_run run{log_offset{first}, {}, 100 * (end - first)};
  for (auto at = first; at < end; ++at) {
    auto& row = run.rows.emplace_back();
    std::minstd_rand dice{at + 1};
    for (auto which : {column::key_low, column::key_middle, column::key_high,
                       column::id, column::subject, column::type})
      row[which] = dice();
    row.set_times(log_time{1'000 * at}, log_time{1'000 * at});
  }
  return run;
}

struct index_folder {
  void open(uint64_t end = 1'000'000, const std::string& owner = "a") {
    files.emplace(
      index_files::options{dir / "index", owner, {{indexed, log_offset{end}}}});
    REQUIRE(files->sweep());
  }

  size_t file_count() const {
    return std::distance(std::filesystem::directory_iterator{dir / "index"},
                         {});
  }

  tests::temp_dir dir;
  std::optional<index_files> files;
};

} // namespace

TEST_CASE("a run has a fixed format, with 28 bytes an event",
          "[storage][index]") {
  auto bytes = encode_run(run_of(0, 1'000), 1);
  CHECK(bytes.size() == 72 + 28 * 1'000 + 7 * 2 * 4);
  CHECK(bytes.substr(0, 8) == std::string{"\1\0\0\0\x47\x0e\0\0", 8});
  CHECK(crc32c(bytes) == 0xebe7a5f2);
}

TEST_CASE_METHOD(index_folder, "any part of a run reads as it was written",
                 "[storage][index]") {
  open();
  REQUIRE(files->write(indexed, run_of(100, 1'700)));
  open();
  for (uint64_t first : {100, 101, 611, 612, 1'636, 1'699})
    for (uint64_t end : {first + 1, std::max<uint64_t>(first, 1'124), 1'700UL})
      CHECK(files->read(indexed, log_offset{first}, [&](const run_file& file) {
        auto part = file.read(columns_through(), offsets(first, end));
        CHECK(part.value().rows == run_of(first, end).rows);
        return result<void>{};
      }));
  CHECK_FALSE(files->read_run(indexed, log_offset{99}));
  CHECK_FALSE(files->read_run(indexed, log_offset{1'700}));
}

TEST_CASE_METHOD(index_folder, "a flipped bit anywhere drops its run",
                 "[storage][index]") {
  open();
  auto size = encode_run(run_of(0, 3), 0).size();
  for (size_t at = 0; at < size; ++at) {
    REQUIRE(files->write(indexed, run_of(0, 3)));
    std::fstream file{dir / "index/7-0-3", std::ios::in | std::ios::out};
    auto byte = file.seekg(static_cast<int>(at)).get();
    file.seekp(static_cast<int>(at)).put(static_cast<char>(byte ^ 4)).flush();
    CHECK_FALSE(files->read_run(indexed, log_offset{0}));
    CHECK(files->sweep().value() == std::vector{indexed});
    CHECK(files->bytes() == 0);
  }
  CHECK(files->damaged_files() == size);
}

TEST_CASE_METHOD(index_folder, "a start trusts only the runs of its own log",
                 "[storage][index]") {
  open();
  auto secret = files->secret();
  REQUIRE(files->write(indexed, run_of(0, 10)));
  REQUIRE(files->write(indexed, run_of(10, 20)));
  std::vector<offset_range> expected;
  SECTION("a crash has left a merged run beside its parts") {
    REQUIRE(files->write(indexed, run_of(0, 20)));
    open();
    expected = {offsets(0, 20)};
  }
  SECTION("the log ends earlier") {
    open(19);
    expected = {offsets(0, 10)};
  }
  SECTION("a file has the name of another run") {
    std::filesystem::rename(dir / "index/7-10-20", dir / "index/7-20-30");
    open();
    CHECK_FALSE(files->read_run(indexed, log_offset{20}));
    REQUIRE(files->sweep());
    expected = {offsets(0, 10)};
  }
  SECTION("the database is another one") {
    open(20, "b");
  }
  CHECK(files->runs(indexed) == expected);
  CHECK(file_count() == 1 + expected.size());
  CHECK((files->secret() == secret) == !expected.empty());
}

TEST_CASE_METHOD(index_folder, "a start deletes only files that eventd wrote",
                 "[storage][index]") {
  open();
  REQUIRE(files->write(indexed, run_of(0, 10)));
  REQUIRE(files->write(channel_id{8}, run_of(0, 10)));
  std::filesystem::resize_file(dir / "index/8-0-10", 30); // A power failure.
  std::vector<std::string> names{"notes.txt", "partial",
                                 "7-20-30",   "2024-10-15",
                                 "SECRET",    "2024-10-15.subjects"};
  for (const auto& name : names)
    std::ofstream{dir / "index/" + name} << "mine";
  std::ofstream{dir / "index/2024-11-30"} << "";
  open();
  REQUIRE(files->write(indexed, run_of(0, 5)));
  REQUIRE(files->sweep());
  size_t kept = 0;
  for (const auto& file : std::filesystem::directory_iterator{dir / "index"})
    kept += file.file_size() == 4 ? 1 : 0;
  CHECK(kept == names.size());
  CHECK(file_count() == names.size() + 3);
}

TEST_CASE_METHOD(index_folder, "an emptied folder gets its secret again",
                 "[storage][index]") {
  open();
  REQUIRE(files->write(indexed, run_of(0, 10)));
  std::filesystem::remove(dir / "index/SECRET");
  REQUIRE(files->write(indexed, run_of(10, 20)));
  open();
  CHECK(files->runs(indexed).size() == 2);
}

TEST_CASE_METHOD(index_folder, "a file that cannot be read is a gap",
                 "[storage][index]") {
  open();
  REQUIRE(files->write(indexed, run_of(0, 10)));
  std::filesystem::remove(dir / "index/7-0-10");
  std::filesystem::create_symlink("7-0-10", dir / "index/7-0-10");
  CHECK_FALSE(files->read_run(indexed, log_offset{0}));
  CHECK(files->runs(indexed).empty());
}

TEST_CASE("a run keeps only the unrecorded fingerprints of removed events",
          "[storage][index]") {
  auto whole = run_of(0, 10);
  auto run = whole;
  CHECK_FALSE(run.forget(log_offset{0}, log_offset{0}));
  CHECK(run.forget(log_offset{3}, log_offset{6}));
  CHECK_FALSE(run.forget(log_offset{3}, log_offset{6}));
  REQUIRE(run.first == log_offset{3});
  REQUIRE(run.end() == log_offset{10});
  for (size_t at = 3; at < 10; ++at) {
    const auto& row = run.rows[at - 3];
    CHECK(row.logged_at() == log_time{1'000 * at});
    CHECK(row[column::key_high] == whole.rows[at][column::key_high]);
    for (auto which : {column::id, column::subject, column::type})
      CHECK(row[which] == (at >= 6 ? whole.rows[at][which] : 0));
  }
}

TEST_CASE("a block has a fixed format, and any part reads as it was written",
          "[storage][index]") {
  auto whole = run_of(100, 1'100);
  whole.secret = {1, 2};
  whole.rows[5][column::alias_low] = 9;
  whole.rows[7].set_times(log_time{107'000}, log_time{9'000'000});
  whole.forget(log_offset{0}, whole.end());
  auto batch = tests::open_events(fingerprint_block::record_of(whole), 1);
  CHECK(batch[0].data().size() == 20 + 14 * 1'000 + 1 + 12 + 8);
  CHECK(crc32c(batch.records()) == 0xdcb4a99b);
  auto block = fingerprint_block::open(batch[0].data()).value();
  CHECK(block.range() == offsets(100, 1'100));
  CHECK(block.secret() == whole.secret);
  for (auto [first, end] : {std::pair{0, 1'000}, {5, 8}, {999, 5'000}}) {
    index_run part{whole.first + first};
    block.read(part, whole.first + end);
    CHECK(part.rows
          == std::vector(whole.rows.begin() + first,
                         whole.rows.begin() + std::min(end, 1'000)));
  }
  CHECK_FALSE(fingerprint_block::open(batch[0].data().substr(0, 10)));
}

TEST_CASE("a removal record has a fixed format, and keeps its latest loss",
          "[storage][index]") {
  removal_record record{log_offset{5}, log_time{300}, dedup_loss::quota};
  record.note_loss(log_time{200}, dedup_loss::disk);
  CHECK(record.encode() == "\x05\xac\x02\x05");
  CHECK(removal_record::decode(record.encode()) == record);
  CHECK(removal_record::decode("\x05") == removal_record{});
}

TEST_CASE("a full feed drops events, and names their shard",
          "[storage][index]") {
  index_feed feed{4'000};
  auto wakes = 0;
  feed.on_filling([&wakes] { ++wakes; });
  auto events = tests::one_event("a", std::string(1'000, 'x'));
  for (uint64_t shard = 0; shard < 6; ++shard)
    feed.add(shard_id{shard}, indexed, events);
  auto fed = feed.take();
  CHECK(wakes == 1);
  CHECK(fed.entries.size() == 4);
  CHECK(fed.incomplete == std::set{shard_id{4}, shard_id{5}});
  feed.add(shard_id{0}, indexed, events);
  CHECK(feed.take().entries.size() == 1);
}
