// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/wal_spares.hpp"

#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>

#include <catch2/catch_test_macros.hpp>
#include <rocksdb/file_system.h>

#include "storage/rocks/wal_segment.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;
namespace fs = std::filesystem;

namespace {

/// Overlooks links, so that a test can lead the next spare to a device.
struct disk_without_links : rocksdb::FileSystemWrapper {
  using FileSystemWrapper::FileSystemWrapper;
  const char* Name() const override { return "disk_without_links"; }
  rocksdb::IOStatus FileExists(const std::string& path,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override {
    return fs::is_symlink(path) ? rocksdb::IOStatus::NotFound()
                                : target()->FileExists(path, options, debug);
  }
};

struct spares_fixture {
  static constexpr uint64_t size = uint64_t{4} << 20;

  spares_fixture() {
    std::ofstream{dir / "SPARE-9"} << "of an earlier process";
    spares.start({dir.path(), [this] { switched.set_value(); },
                  [this](const rocksdb::Status& why) { warned.set_value(why); },
                  [this](const std::string&) { return free.load(); }});
  }

  std::string old_log(uint64_t bytes = size) const {
    auto path = dir / "000001.log";
    std::ofstream{path} << "frames";
    fs::resize_file(path, bytes);
    return path;
  }

  size_t files() const {
    return tests::files_like(dir.path(), "SPARE", "").size();
  }

  tests::temp_dir dir;
  std::atomic<uint64_t> free = wal_spares::free_bytes_min;
  std::promise<void> switched;
  std::promise<rocksdb::Status> warned;
  wal_spares spares{std::make_shared<disk_without_links>(real_disk())};
};

} // namespace

TEST_CASE_METHOD(spares_fixture, "a spare is prepared only when it is wanted",
                 "[storage][wal_spares]") {
  CHECK(files() == 0);
  CHECK(spares.take(dir / "000002.log") == 0);
  std::ofstream{dir / "SPARE-1"} << "mine";
  spares.want(true, 0);
  switched.get_future().wait();
  CHECK(spares.take(dir / "000002.log") == size);
  CHECK(fs::file_size(dir / "000002.log") == size);
  CHECK(fs::file_size(dir / "SPARE-1") == 4);
  CHECK(files() == 1);
}

TEST_CASE_METHOD(spares_fixture,
                 "a disk that fills up while a spare is prepared leaves none",
                 "[storage][wal_spares]") {
  fs::create_symlink("/dev/full", dir / "SPARE-1");
  spares.want(false, 0);
  CHECK(warned.get_future().get().IsNoSpace());
  CHECK(files() == 0);
  CHECK(spares.take(dir / "000002.log") == 0);
}

TEST_CASE_METHOD(spares_fixture,
                 "an old log is kept unless it is small, linked or too much",
                 "[storage][wal_spares]") {
  CHECK_FALSE(spares.keep(old_log(size - 512), 0));
  CHECK_FALSE(spares.keep(old_log(), wal_spares::total_bytes_max - size + 1));
  fs::create_hard_link(old_log(), dir / "backup");
  CHECK_FALSE(spares.keep(old_log(), 0));
  fs::remove(dir / "backup");

  CHECK(spares.keep(old_log(2 * size), 0));
  CHECK(spares.keep(old_log(), 0));
  CHECK_FALSE(spares.keep(old_log(), wal_spares::total_bytes_max - 3 * size));
  CHECK(spares.take(dir / "000002.log") == 2 * size);
  spares.stop();
  CHECK(files() == 0);
  CHECK_FALSE(spares.keep(old_log(), 0));
}

TEST_CASE_METHOD(spares_fixture, "a rest has no spares, and a write ends it",
                 "[storage][wal_spares]") {
  REQUIRE(spares.keep(old_log(), 0));
  spares.rest();
  CHECK(files() == 0);
  CHECK_FALSE(spares.keep(old_log(), 0));
  spares.note_write();
  CHECK(spares.keep(old_log(), 0));
}

TEST_CASE_METHOD(spares_fixture,
                 "spares give way when the disk has little room",
                 "[storage][wal_spares]") {
  REQUIRE(spares.keep(old_log(), 0));
  spares.yield_space();
  CHECK(spares.bytes() == size);
  --free;
  spares.yield_space();
  CHECK(spares.bytes() == 0);
  CHECK_FALSE(spares.keep(old_log(), 0));
  CHECK(files() == 0);
}
