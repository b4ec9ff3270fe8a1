// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/erasure.hpp"

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include <catch2/catch_test_macros.hpp>

#include "storage/codec/key.hpp"
#include "storage/rocks/table_rows.hpp"
#include "tests/fixtures/damage.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/storage_node.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/fixtures/test_events.hpp"

using namespace eventd;
using namespace eventd::storage;

namespace {

struct erasure_world {
  static constexpr shard_id only{0};
  static constexpr channel_id kept{1};
  static constexpr channel_id doomed{2};

  erasure_world() {
    REQUIRE(node->commit(only, tests::open_payload(kept)));
    REQUIRE(node->commit(only, tests::open_payload(doomed)));
  }

  void commit(const command& x) const {
    REQUIRE(node->commit(only, encode(x)));
  }

  void erase(channel_id channel, uint64_t offset) const {
    commit(
      erase_events{channel, {{log_offset{offset}, log_offset{offset + 1}}}});
  }

  erasure begin() const {
    commit(put_cursors{});
    REQUIRE(node->move_start(only));
    return erasure{db};
  }

  static result<void> finish(erasure work, uint64_t free_bytes = UINT64_MAX) {
    while (!work.is_done())
      work.step(free_bytes);
    return work.outcome();
  }

  /// Repeats the word, because the write-ahead log cuts it at each frame.
  static std::string text(const std::string& word) { return word + word; }

  std::set<std::string> files_with(const std::string& word) const {
    std::set<std::string> found;
    for (const auto& x : std::filesystem::recursive_directory_iterator{path}) {
      std::ostringstream bytes;
      if (x.is_regular_file())
        bytes << std::ifstream{x.path()}.rdbuf();
      auto search = [&](std::string_view part) {
        if (part.find(word) != std::string_view::npos)
          found.insert(x.path());
      };
      search(bytes.view());
      if (x.path().extension() == ".sst") // Its blocks may be compressed.
        each_table_row(bytes.view(), true,
                       [&](const table_row& row) { search(row.value); });
    }
    return found;
  }

  std::set<std::string> tables_with(const std::string& word) const {
    auto found = files_with(word);
    std::erase_if(found, [](const auto& x) { return !x.ends_with(".sst"); });
    return found;
  }

  tests::temp_dir dir;
  std::string path = dir / "data";
  std::unique_ptr<tests::storage_node> node
    = tests::storage_node::open({path, 1, false, {}}).value();
  database& db = node->db();

  static const std::string& large() {
    static const auto letters = tests::random_letters(size_t{3} << 20);
    return letters;
  }
};

} // namespace

TEST_CASE_METHOD(erasure_world, "an erasure leaves removed data in no file",
                 "[storage][erasure]") {
  REQUIRE(node->append(only, kept, {text("STAYS")}));
  SECTION("a deleted channel") {
    REQUIRE(node->append(only, doomed, {text("PRIVATE")}));
    commit(close_channel{doomed});
  }
  SECTION("one expired event in a large file") {
    REQUIRE(node->append(only, doomed, {text("PRIVATE")}));
    auto bytes = node->state(only).channel(doomed)->bytes_end;
    REQUIRE(node->append(only, doomed, {large()}));
    REQUIRE(finish(begin()));
    commit(trim_channel{doomed, log_offset{1}, bytes});
  }
  SECTION("an erased event") {
    REQUIRE(node->append(only, doomed, {"a", text("PRIVATE"), "b"}));
    erase(doomed, 1);
  }
  SECTION("an erased event in an entry that has blanks already") {
    REQUIRE(node->append(only, doomed, {"a", text("PRIVATE"), large()}));
    erase(doomed, 0);
    REQUIRE(finish(begin()));
    erase(doomed, 1);
  }
  SECTION("an object that was overwritten") {
    commit(put_resource{"s", text("PRIVATE"), 3});
    REQUIRE(finish(begin()));
    commit(put_resource{"s", "new", 3});
  }
  SECTION("the position of a deleted source") {
    commit(put_cursors{{{"uid", no_channel, text("PRIVATE")}}});
    REQUIRE(db.flush());
    commit(put_cursors{{{"uid", no_channel, ""}}});
  }
  SECTION("waiting events that were removed as a range") {
    using kind = row_change::kind;
    REQUIRE(
      write_changes(db, {{kind::put, schedule_family, "T1", text("PRIVATE")}}));
    REQUIRE(finish(begin()));
    REQUIRE(
      write_changes(db, {{kind::remove_range, schedule_family, "T", "U"}}));
  }
  SECTION("the old end of a write-ahead log that is reused") {
    for (const auto& data : {large(), large(), text("PRIVATE")})
      REQUIRE(node->append(only, doomed, {data}));
    REQUIRE(db.flush());
    commit(close_channel{doomed});
    REQUIRE(db.flush());
  }
  CHECK_FALSE(files_with("PRIVATE").empty());
  REQUIRE(finish(begin()));
  CHECK(files_with("PRIVATE").empty());
  CHECK(node->read_all(only, kept).value() == std::vector{text("STAYS")});
}

TEST_CASE_METHOD(erasure_world,
                 "an erasure rewrites no file without removed data",
                 "[storage][erasure]") {
  REQUIRE(node->append(only, doomed, {text("PRIVATE")}));
  REQUIRE(db.flush());
  REQUIRE(node->append(only, kept, {large() + text("STAYS")}));
  commit(close_channel{doomed});
  REQUIRE(db.flush());
  auto before = tables_with("STAYS");
  REQUIRE(before.size() == 1);
  REQUIRE_FALSE(files_with("PRIVATE").empty());
  REQUIRE(finish(begin()));
  CHECK(files_with("STAYS") == before);
  CHECK(files_with("PRIVATE").empty());
}

TEST_CASE_METHOD(erasure_world,
                 "an erased event costs one rewrite of its own file",
                 "[storage][erasure]") {
  for (const auto* word : {"BEFORE", "BESIDE", "BEHIND"}) {
    REQUIRE(node->append(only, kept, {large() + text(word), "x"}));
    REQUIRE(finish(begin()));
  }
  auto tables = [this] {
    return std::array{tables_with("BEFORE"), tables_with("BESIDE"),
                      tables_with("BEHIND")};
  };
  auto before = tables();
  erase(kept, 3);
  REQUIRE(finish(begin()));
  auto after = tables();
  CHECK(after[0] == before[0]);
  CHECK(after[1] != before[1]);
  CHECK(after[2] == before[2]);
  REQUIRE(finish(begin()));
  CHECK(tables() == after);
}

TEST_CASE_METHOD(erasure_world, "an erasure waits for those who hold old data",
                 "[storage][erasure]") {
  commit(put_resource{"s", text("PRIVATE"), 3});
  REQUIRE(db.flush());
  auto links = path + '/' + checkpoint_folder;
  std::optional<storage::cursor> walk;
  SECTION("a copy of the state") {
    walk.emplace(db.walk_now().state);
  }
  SECTION("a reader") {
    walk.emplace(db.walk(log_family(only)));
  }
  SECTION("a backup") {
    std::filesystem::create_directory(links);
    REQUIRE(db.checkpoint(links));
  }
  commit(remove_resource{"s"});
  auto work = begin();
  for (int i = 0; i < 50; ++i) {
    work.step(UINT64_MAX);
    REQUIRE_FALSE(work.is_done());
  }
  CHECK_FALSE(work.waits_for().empty());
  CHECK_FALSE(files_with("PRIVATE").empty());
  walk.reset();
  std::filesystem::remove_all(links);
  REQUIRE(finish(work));
  CHECK(files_with("PRIVATE").empty());
}

TEST_CASE_METHOD(erasure_world,
                 "an erasure does not write what the disk has no room for",
                 "[storage][erasure]") {
  commit(put_resource{"s", text("PRIVATE"), 3});
  commit(remove_resource{"s"});
  for (auto free_bytes : {uint64_t{0}, left_free_bytes}) {
    CHECK(finish(begin(), free_bytes).error() == ec::no_space);
    CHECK_FALSE(files_with("PRIVATE").empty());
  }
  REQUIRE(finish(begin(), 2 * left_free_bytes));
  CHECK(files_with("PRIVATE").empty());
}

TEST_CASE_METHOD(
  erasure_world,
  "files from before a salvage stay, and keep an erasure incomplete",
  "[storage][erasure]") {
  for (const auto* name : {"/damaged-1", "/before-salvage-2"}) {
    std::filesystem::create_directory(path + name);
    std::ofstream{path + name + "/000001.sst"} << '\0' << "PRIVATE";
  }
  CHECK(last_erasure_ms(path, 100) == 100);
  CHECK(erasure::complete(db, 200).error() == ec::conflict);
  CHECK(files_with("PRIVATE")
        == std::set{path + "/before-salvage-2/000001.sst"});
  CHECK(last_erasure_ms(path, 300) == 100);
  std::filesystem::remove_all(path + "/before-salvage-2");
  REQUIRE(erasure::complete(db, 200));
  CHECK(files_with("PRIVATE").empty());
  CHECK(last_erasure_ms(path, 300) == 200);
  CHECK(last_erasure_ms(path, 150) == 0);
}

TEST_CASE_METHOD(erasure_world, "an erasure reaches into compressed blocks",
                 "[storage][erasure][slow]") {
  SECTION("an event that only decompression shows") {
    REQUIRE(node->append(only, doomed,
                         {"-PRIVA.IVATE+ -PRIVATE+" + std::string(900, 'x')}));
    REQUIRE(finish(begin()));
    auto files = files_with("PRIVATE");
    REQUIRE(files.size() == 1);
    REQUIRE(tests::bytes_of(*files.begin()).find("PRIVATE")
            == std::string::npos);
    commit(close_channel{doomed});
  }
  SECTION("an event in a damaged compressed block") {
    REQUIRE(node->append(only, doomed, {"PRIVATE" + std::string(30'000, 'x')}));
    REQUIRE(db.flush());
    auto table = tests::tables_of(path, "log-0").at(0);
    tests::flip_bit(table, tests::bytes_of(table).find("PRIVATE") + 7);
    commit(close_channel{doomed});
  }
  SECTION("events in more damaged blocks than an erasure has attempts") {
    auto word = [](int i) { return "PRIVATE" + std::to_string(i); };
    for (int i = 0; i < 5; ++i)
      REQUIRE(node->append(only, doomed, {word(i) + std::string(30'000, 'x')}));
    REQUIRE(node->append(only, kept, {text("STAYS")}));
    REQUIRE(db.flush());
    auto table = tests::tables_of(path, "log-0").at(0);
    for (int i = 0; i < 5; ++i)
      tests::flip_bit(table, tests::bytes_of(table).find(word(i)) + 7);
    commit(close_channel{doomed});
  }
  CHECK_FALSE(files_with("PRIVATE").empty());
  REQUIRE(finish(begin()));
  CHECK(files_with("PRIVATE").empty());
}
