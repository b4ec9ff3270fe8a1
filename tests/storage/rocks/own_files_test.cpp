// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/own_files.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>
#include <rocksdb/file_system.h>

#include "storage/rocks/database.hpp"
#include "storage/rocks/manifest.hpp"
#include "storage/rocks/own_file_system.hpp"
#include "storage/rocks/set_aside.hpp"
#include "storage/rocks/synced_mark.hpp"
#include "storage/rocks/wal_segment.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace fs = std::filesystem;

namespace {

struct shared_directory {
  tests::temp_dir dir = tests::temp_dir::in_memory();
  std::vector<std::string> warnings;
  database::options options{dir.path(), 1, false, {}};

  shared_directory() {
    options.warn = [this](const std::string& x) { warnings.push_back(x); };
  }

  void put(const std::string& name, const std::string& text = "mine\n") const {
    std::ofstream{dir / name} << text;
  }

  std::string text_of(const std::string& name) const {
    std::ifstream file{dir / name};
    return file ? std::string{std::istreambuf_iterator<char>{file}, {}}
                : "(missing)";
  }

  /// Opens the database, and makes a new log and a new table.
  void use(const std::function<void()>& meanwhile = [] {}) const {
    auto db = database::open(options);
    REQUIRE(db);
    meanwhile();
    write_batch batch{**db};
    batch.put(state_family, "key", std::string(5'000, 'v'));
    batch.put(log_family(shard_id{0}), "key", std::string(5'000, 'v'));
    REQUIRE((*db)->write(batch, true));
    REQUIRE((*db)->flush());
  }
};

} // namespace

TEST_CASE_METHOD(shared_directory, "a database leaves foreign files alone",
                 "[storage][own_files]") {
  const std::vector<std::string> names{"20270108.log",
                                       "270108.log",
                                       "1.log",
                                       "app.log",
                                       "20270108.sst",
                                       "009000.sst",
                                       "7.ldb",
                                       "7.blob",
                                       "009000.dbtmp",
                                       "MANIFEST-2027",
                                       "MANIFEST-999999",
                                       "OPTIONS-1",
                                       "OPTIONS-20270108",
                                       "OPTIONS-1.dbtmp",
                                       "LOG.old",
                                       "LOG.old.1",
                                       "LOG.old.1799999999999999",
                                       "SPARE-1",
                                       "notes.trash"};
  auto text = GENERATE(std::string{"mine\n"}, std::string(9'000, 'x'));
  auto put_all = [&] {
    for (const auto& name : names)
      put(name, text);
    put("20270109.log", "");
    put("20270110.log", std::string{"\x1f\x8b\x08\0gzip", 8});
  };
  SECTION("from before its first start") {
    put_all();
  }
  SECTION("that appear while it is open") {
    use(put_all);
  }
  for (int i = 0; i < 6; ++i) // It keeps only four of its own `LOG` files.
    use();
  REQUIRE(set_aside(dir.path(), "a test"));
  REQUIRE(remove_set_aside(dir.path()));
  for (const auto& name : names)
    CHECK(name + text_of(name) == name + text);
  CHECK(text_of("20270109.log").empty());
  CHECK(text_of("20270110.log").size() == 8);
  CHECK(list_directory(dir.path())->own.empty());
  CHECK(warnings.empty());
}

TEST_CASE_METHOD(shared_directory, "a start removes what a crash has left",
                 "[storage][own_files]") {
  options.compresses = GENERATE(false, true);
  use();
  auto tables = tests::files_like(dir.path(), "", ".sst");
  REQUIRE(tables.size() == 2);
  std::vector<std::string> torn;
  auto add = [&](const std::string& text) {
    torn.push_back(
      fs::path{numbered_file("", 100 + torn.size(), ".sst")}.filename());
    put(torn.back(), text);
  };
  for (const auto& table : tables)
    add(text_of(fs::path{table}.filename()).substr(0, 40));
  add("");
  add(std::string(4'096, '\0'));
  put("000200.log", "");
  put("000201.dbtmp", "MANIF");
  put("OPTIONS-000202.dbtmp", "# This is a Rock");
  torn.insert(torn.end(), {"000200.log", "000201.dbtmp"});
  CHECK(list_directory(dir.path())->own.contains("OPTIONS-000202.dbtmp"));
  use();
  use();
  for (const auto& name : torn)
    CHECK(name + text_of(name) == name + "(missing)");
}

TEST_CASE_METHOD(shared_directory,
                 "a file is renamed when the database needs its name",
                 "[storage][own_files]") {
  use([&] {
    for (uint64_t n = 1; n < 40; ++n)
      if (auto path = numbered_file(dir.path(), n, ".sst"); !fs::exists(path))
        std::ofstream{path} << "mine\n";
  });
  auto moved = tests::files_like(dir.path(), "", ".sst.foreign-1");
  REQUIRE(moved.size() == 2);
  CHECK(text_of(fs::path{moved[0]}.filename()) == "mine\n");
  CHECK(warnings.size() == 2);
  use();
}

TEST_CASE_METHOD(shared_directory,
                 "a fixed name stops only the first start, and is never lost",
                 "[storage][own_files]") {
  std::string name = GENERATE("LOG", "IDENTITY", "SYNCED", "SCRUBBED",
                              "RECLAIMED", "LAST_BACKUP", "IMPORTED_LOGINS");
  put(name);
  auto refused = database::open(options);
  REQUIRE(refused.error() == ec::invalid_config);
  CHECK(refused.error().detail.contains(name + " is not eventd's"));
  CHECK(text_of(name) == "mine\n");
  put(name, "");
  use();
  put(name);
  use();
  CHECK(text_of(name + ".foreign-1") == "mine\n");
}

TEST_CASE_METHOD(shared_directory,
                 "a start does not guess whether a needed log is foreign",
                 "[storage][own_files]") {
  use();
  auto path
    = numbered_file(dir.path(), read_synced_mark(dir.path()).log, ".log");
  std::ofstream{path} << "mine\n";
  auto refused = hide_foreign_files(real_disk(), dir.path(), false, {});
  REQUIRE(refused.error() == ec::corrupt_store);
  CHECK(refused.error().detail.starts_with(path));
}

TEST_CASE_METHOD(shared_directory, "a temporary folder keeps foreign files",
                 "[storage][own_files]") {
  options.path = dir / "x.partial";
  use();
  put("x.partial/extra");
  put("x.partial/20270108.log");
  CHECK(remove_own_folder(options.path, {"extra"}).error() == ec::conflict);
  CHECK(tests::files_like(options.path, "", "").size() == 1);
  fs::remove(dir / "x.partial/20270108.log");
  CHECK(remove_own_folder(options.path, {}));
  CHECK_FALSE(fs::exists(options.path));
  put("x.partial");
  CHECK(remove_own_folder(options.path, {}).error() == ec::conflict);
  CHECK(text_of("x.partial") == "mine\n");
}

TEST_CASE_METHOD(shared_directory,
                 "a problem with spares is told once, and writes go on",
                 "[storage][own_files]") {
  struct stuck_spares : rocksdb::FileSystemWrapper {
    using FileSystemWrapper::FileSystemWrapper;
    const char* Name() const override { return "stuck_spares"; }
    rocksdb::IOStatus DeleteFile(const std::string& path,
                                 const rocksdb::IOOptions& how,
                                 rocksdb::IODebugContext* debug) override {
      return path.contains("/SPARE-") ? rocksdb::IOStatus::IOError("stuck")
                                      : target()->DeleteFile(path, how, debug);
    }
  };
  options.file_system = std::make_shared<stuck_spares>(real_disk());
  options.forces_spares = true;
  put("SPARE-7", "");
  put("SPARE-8", "");
  use();
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].starts_with("a spare file for the write-ahead log"));
}
